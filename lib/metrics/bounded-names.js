'use strict';

// Names for metrics and traces, from a limited set. Names that a caller or a script invents would each create a
// time series, and may contain a key or a password.

const table = require('../commands/command-table');

/** The name for all others by OpenTelemetry's conventions. */
const OTHER = '_OTHER';

/** First words of the server's own errors. Scripts and modules may use any others. */
const SERVER_CODES = new Set(
  (
    'ASK BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT DENIED ERR EXECABORT INPROG INVALIDOBJ IOERR LOADING ' +
    'MASTERDOWN MISCONF MOVED NOAUTH NOGOODPRIMARY NOGOODSLAVE NOGROUP NOMASTERLINK NOPERM NOPROTO NOQUORUM ' +
    'NOREPLICAS NOSCRIPT NOTBUSY OOM READONLY REDIRECT TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE'
  ).split(' ')
);

/** Commands of modules: `JSON.GET`, `FT.SEARCH`. */
const MODULES = /^(?:bf|cf|cms|ft|json|tdigest|topk|ts)\.[a-z_]{1,20}$/;

/** @param {string} name as it was sent, lower case @returns {string} */
const commandName = (name) => (Object.hasOwn(table, name) || MODULES.test(name) ? name : OTHER);

/** @param {Error & {code?: string}} error of a command @returns {string} */
function errorCode({ name, code }) {
  if (name === 'ReplyError' && !SERVER_CODES.has(code ?? '')) return OTHER;
  return code ?? name;
}

module.exports = { commandName, errorCode };
