'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { freePort } = require('../../scripts/servers/free-ports');
const { pollUntil } = require('./poll-until');

/** Each function makes the server refuse writes with this error. MISCONF needs a server with `save`. */
const REFUSALS = {
  OOM: (server) => server.cli('CONFIG', 'SET', 'maxmemory', '1'),
  async MISCONF(server) {
    fs.mkdirSync(path.join(server.dir, 'dump.rdb', 'inside'), { recursive: true });
    await server.cli('BGSAVE');
    await pollUntil(async () => (await server.cli('INFO')).includes('rdb_last_bgsave_status:err'));
  },
  READONLY: async (server) => server.cli('REPLICAOF', '127.0.0.1', String(await freePort()))
};

module.exports = { REFUSALS };
