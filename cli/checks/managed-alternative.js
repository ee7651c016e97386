'use strict';

// If doctor cannot use a single Redis, it cannot see whether that server hides its settings, so `managed.js` does not
// apply. Advice that needs the server's host or its settings then has to address both kinds of operator.

/**
 * @param {string} advice for a server that one runs oneself
 * @param {import('../connection/types').ConfigurationFacts} configuration
 */
const withManagedAlternative = (advice, { mode, isProxy }) =>
  mode === 'standalone' && !isProxy
    ? `${advice} For a managed service, use its own tools, or ask its provider.`
    : advice;

module.exports = { withManagedAlternative };
