'use strict';

const { createAdapter } = require('@socket.io/redis-streams-adapter');
const { pollUntil } = require('../poll-until');
const { servers } = require('./socket.io');
const { unrefTimers } = require('./unref-timers');

/** The block time is short, because the adapter stops only after its current XREAD. */
const OPTIONS = { heartbeatInterval: 50, blockTimeInMs: 20, channelPrefix: 'by-streams' };

/** A blocking XREAD that runs concurrently with XADD on the same client. */
module.exports = (connect) => {
  const restore = unrefTimers();
  const clients = [connect(), connect()];
  const pair = servers((i) => createAdapter(clients[i], OPTIONS));
  return {
    ...pair,
    async stop() {
      await pair.stop();
      // The adapter publishes a final message, and restarts its timer after that message.
      await Promise.all(clients.map((client) => client.ping()));
      await pollUntil(async () => !(await clients[0].client('LIST')).includes('cmd=xread'));
      restore();
    }
  };
};
