'use strict';

const { createAdapter } = require('@socket.io/redis-adapter');
const { servers } = require('./socket.io');

/** Records the promises of a client's unsubscribe calls. */
function unsubscriptions(client) {
  const asked = [];
  for (const name of ['unsubscribe', 'punsubscribe']) {
    const end = client[name].bind(client);
    client[name] = (...args) => {
      const answer = end(...args);
      asked.push(answer);
      return answer;
    };
  }
  return asked;
}

/** Subscriptions to patterns and channels, with `messageBuffer`, on a duplicate. */
module.exports = (connect, keep) => {
  const publisher = connect();
  const subscribers = [0, 1].map(() => keep(publisher.duplicate().on('error', () => {})));
  const asked = subscribers.map(unsubscriptions);
  const pair = servers((i) => createAdapter(publisher, subscribers[i]));
  return {
    ...pair,
    async stop() {
      // The adapter does not await these replies, and closing the client would turn them into unhandled
      // errors.
      await pair.stop();
      await Promise.all(asked.flat());
    }
  };
};
