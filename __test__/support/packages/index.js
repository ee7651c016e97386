'use strict';

/**
 * Packages that accept a client. Each module is a function that receives `connect(options)`, which creates a
 * client, and `keep(client)`, which has another client closed with these. It returns `work(round)`, which
 * makes the assertions, and optionally `init()` and `stop()`.
 */
const NAMES = [
  'mw-registrar',
  'rate-limiter-flexible',
  'redlock',
  'redis-semaphore',
  'async-cache-dedupe',
  'connect-redis',
  'bottleneck',
  'bullmq',
  'socket.io-redis-adapter',
  'socket.io-redis-streams-adapter',
  'graphql-redis-subscriptions'
];

exports.packages = NAMES.map((name) => ({ name, play: require(`./${name}`) }));
