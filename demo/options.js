'use strict';
const { readArguments, refuse } = require('../scripts/common/flags');

/** @typedef {'kill' | 'stop' | 'failover'} Fault */
/** @typedef {'native' | 'rdh'} Client */
/** @typedef {{seconds: number, rate: number, fault: Fault, client: Client, compare: boolean, json: boolean}} Options */

const USAGE = `usage: npm run demo -- [options]

Runs three simulated jambonz apps. Their Redis master fails halfway through.

  --compare       also run @jambonz/realtimedb-helpers (ioredis), side by side
  --seconds N     length of the run (default 20, with --compare 12)
  --fault FAULT   kill      SIGKILL the master (default)
                  stop      SIGSTOP the master: it hangs with its connections
                            open (default with --compare)
                  failover  a planned SENTINEL FAILOVER
  --client NAME   native    this package (default)
                  rdh       @jambonz/realtimedb-helpers
  --rate N        phone calls per second (default 40)
  --json          print the result as JSON; progress goes to stderr

If JAMBONES_REDIS_HOST or JAMBONES_REDIS_SENTINELS is set, the demo uses that
Redis, injects no fault, and removes its keys afterwards.
Exits with 0 if no write was lost or duplicated and every command got a reply
or an error. Writes that the failed master acknowledged and never replicated are
shown as lost, but do not change the exit code.`;

/**
 * @param {string} name
 * @param {string} value
 * @param {readonly string[]} allowed
 */
function oneOf(name, value, allowed) {
  if (allowed.includes(value)) return value;
  return refuse(USAGE, `--${name} must be one of ${allowed.join(', ')}, not "${value}"`);
}

/**
 * @param {string} name
 * @param {string} value
 * @param {number} least
 */
function numberFrom(name, value, least) {
  const number = Number(value);
  if (number >= least) return number;
  return refuse(USAGE, `--${name} must be a number of at least ${least}, not "${value}"`);
}

/** @returns {Options} */
function readOptions() {
  const { values } = readArguments(USAGE, {
    options: {
      seconds: { type: 'string' },
      rate: { type: 'string', default: '40' },
      fault: { type: 'string' },
      client: { type: 'string', default: 'native' },
      compare: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false }
    }
  });
  const { compare, fault = compare ? 'stop' : 'kill', seconds = compare ? '12' : '20' } = values;
  return {
    compare,
    seconds: numberFrom('seconds', seconds, 2),
    rate: numberFrom('rate', values.rate, 1),
    fault: /** @type {Fault} */ (oneOf('fault', fault, ['kill', 'stop', 'failover'])),
    client: /** @type {Client} */ (oneOf('client', values.client, ['native', 'rdh'])),
    json: values.json
  };
}

exports.readOptions = readOptions;
