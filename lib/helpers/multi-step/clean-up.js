'use strict';

const { deriveHandle } = require('../../client/handle');
const { clearTimeout, setTimeout } = require('../../clock');

/** A healthy server on a local network replies well within this time. */
const MAX_WAIT_MS = 100;
/**
 * While the client holds the write, the next read of its key waits too. The write does not outlast a failover either,
 * because it could then remove an entry that another app has renewed.
 */
const DEADLINE_MS = 500;

/**
 * Waits briefly for a write that removes expired entries after a read. The result of the read does not depend
 * on it, because a server may refuse writes, or the client may hold them. A refused write ends at once, and
 * the next read tries again.
 * @param {import('../types').Client} client
 * @param {import('../types').Logger} logger
 * @param {string} helper
 * @param {(client: import('../types').Client) => Promise<unknown>} remove
 * @returns {Promise<void>}
 */
const cleanUp = (client, logger, helper, remove) =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, MAX_WAIT_MS);
    const optional = deriveHandle(/** @type {any} */ (client), { deadline: DEADLINE_MS, isOptional: true });
    // A stub in an app's test may return no promise.
    Promise.resolve(remove(optional))
      .catch((err) => logger.info({ err }, `${helper}: expired entries were not removed`))
      .finally(() => {
        clearTimeout(timer);
        resolve();
      });
  });

module.exports = { cleanUp };
