'use strict';

// On SIGTERM, accepts no new requests, finishes the open ones, and then closes the connection to Redis.
//   REDIS_URL=redis://localhost:6379 PORT=3000 node examples/graceful-shutdown.js

const http = require('node:http');
const { Redis } = require('@jambonz/redis-native');

// In an outage, open requests delay the shutdown until their commands reach this deadline.
const client = new Redis(process.env.REDIS_URL ?? 'redis://localhost:6379', { commandDeadline: 10_000 });
client.on('error', ({ code, message }) => console.error(code, message));
client.on('warning', ({ code, message }) => console.warn(code, message));

const server = http.createServer(async (_request, response) => {
  // Node.js does not await this listener, so an error that it does not catch would end the process.
  try {
    response.end(`visit ${await client.incr('visits')}`);
  } catch (/** @type {any} */ error) {
    console.error(error.code, error.message);
    response.writeHead(503).end('please try again');
  }
});
server.listen(process.env.PORT ?? 3000, () => {
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  console.log(`port ${port}`);
});

process.once('SIGTERM', () => {
  server.close(async () => {
    // While Redis replies, this waits for all commands. Afterwards the process exits by itself.
    await client.quit();
    console.log('closed');
  });
  server.closeIdleConnections();
});
