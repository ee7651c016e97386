'use strict';

// Restricts the names in metrics and traces to a fixed set. Each name that a caller or a script invents would
// create a time series, and it might contain a key or a password.

const table = require('../commands/command-table');

/** OpenTelemetry's conventions use this value for unknown names. */
const OTHER = '_OTHER';

/** These are the server's own error codes. Scripts and modules may use any others. */
const SERVER_CODES = new Set(
  (
    'ASK BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT DENIED ERR EXECABORT INPROG INVALIDOBJ IOERR LOADING ' +
    'MASTERDOWN MISCONF MOVED NOAUTH NOGOODPRIMARY NOGOODSLAVE NOGROUP NOMASTERLINK NOPERM NOPROTO NOQUORUM ' +
    'NOREPLICAS NOSCRIPT NOTBUSY OOM READONLY REDIRECT TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE'
  ).split(' ')
);

/** Matches module commands, such as `JSON.GET` and `FT.SEARCH`. */
const MODULES = /^(?:bf|cf|cms|ft|json|tdigest|topk|ts)\.[a-z_]{1,20}$/;

/**
 * @param {string} name the command name in lower case
 * @returns {string}
 */
const commandName = (name) => (Object.hasOwn(table, name) || MODULES.test(name) ? name : OTHER);

/**
 * @param {Error & {code?: string}} error the error of a command
 * @returns {string}
 */
function errorCode({ name, code }) {
  if (name === 'ReplyError' && !SERVER_CODES.has(code ?? '')) return OTHER;
  return code ?? name;
}

module.exports = { OTHER, commandName, errorCode };
