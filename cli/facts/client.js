'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { coreOf } = require('../../lib/client/handle');
const { createClient } = require('../connection/create-client');
const { secondsUntil } = require('../../lib/metrics/stats');
const { connectNow } = require('../connection/dial');

/** @import { AppOptions } from '../connection/types' */

/**
 * Connects as an app would with these options, and reports the result.
 * @param {AppOptions} options of the app
 * @param {number} timeoutMs
 * @returns {Promise<import('./types').ClientFacts>}
 */
async function collectClient(options, timeoutMs) {
  const client = createClient({ ...options, lazyConnect: true });
  client.on('error', () => {});

  /** @type {string[]} */
  const needless = [];
  /** @type {string[]} */
  const servers = [];
  client.on(
    'warning',
    (/** @type {import('../..').Warning & {server?: string}} */ { code, message, server }) => {
      if (code !== 'REDIS_PASSWORD_NOT_NEEDED') return;
      needless.push(message);
      servers.push(String(server));
    }
  );
  /** @type {string | undefined} */
  let node;
  client.on('node', (/** @type {string} */ address) => {
    node = address;
  });

  const start = performance.now();
  const timeoutError = { code: 'ETIMEDOUT', message: `the client was not ready within ${timeoutMs} ms` };
  try {
    const first = await Promise.race([connectNow(client), sleep(timeoutMs, timeoutError, { ref: false })]);
    if (first === timeoutError) return { error: timeoutError };
    const readyAfter = performance.now() - start;
    const { certificateExpiry } = client.stats();
    const certificatesToRenew = secondsUntil(coreOf(client).router.main.native.certificatesToRenew());
    return { readyAfter, node, needless, servers, certificateExpiry, certificatesToRenew };
  } catch (error) {
    const { code, message } = /** @type {any} */ (error);
    return { error: { code, message } };
  } finally {
    client.disconnect();
  }
}

module.exports = { collectClient };
