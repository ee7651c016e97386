'use strict';

const { clearTimeout, setTimeout } = require('../clock');

/** A healthy server on a local network replies well within this time. */
const MAX_WAIT_MS = 100;

/**
 * Waits briefly for a write that removes expired entries after a read. The result of the read does not depend
 * on it, because a server may refuse writes, or the client may hold them. The next read tries again.
 * @param {import('./types').Logger} logger
 * @param {string} helper
 * @param {Promise<unknown>} removal
 * @returns {Promise<void>}
 */
const cleanUp = (logger, helper, removal) =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, MAX_WAIT_MS);
    removal
      .catch((err) => logger.info({ err }, `${helper}: expired entries were not removed`))
      .finally(() => {
        clearTimeout(timer);
        resolve();
      });
  });

module.exports = { cleanUp };
