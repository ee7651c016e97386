'use strict';

const { assertThat } = require('./shared/assertion');

/** The monitored sets change only when a server starts or stops, so faster polling is not needed. */
const MIN_INTERVAL_SECONDS = 10;

/** @param {number} seconds */
const periodInMs = (seconds) =>
  1000 * (process.env.NODE_ENV === 'test' ? seconds : Math.max(MIN_INTERVAL_SECONDS, seconds));

/**
 * @param {string[]} a
 * @param {string[]} b
 */
function haveSameMembers(a, b) {
  const members = new Set(b);
  return a.length === b.length && a.every((member) => members.has(member));
}

/**
 * Calls back with the members of the set, at once and after each change. An error does not stop the
 * monitoring.
 * @param {import('./types').Context} context
 * @param {string} setName
 * @param {number} interval in seconds
 * @param {(members: string[]) => void} callback
 * @returns {Promise<(() => void) & { [Symbol.dispose](): void }>} a function that stops the monitoring
 */
async function monitorSet({ client, logger }, setName, interval, callback) {
  assertThat(Number.isInteger(interval), `monitorSet: interval is not an integer: ${interval}`);
  assertThat(typeof callback === 'function', 'monitorSet: callback is not a function');

  /** @type {string[] | undefined} */
  let members;
  let isReading = false;
  let isStopped = false;
  const check = async () => {
    if (isReading) return;
    isReading = true;
    try {
      const latest = await client.smembers(setName);
      if (isStopped || (members && haveSameMembers(members, latest))) return;
      members = latest;
      callback(latest);
    } catch (err) {
      if (!isStopped) logger.error(err, `monitorSet: error monitoring set ${setName}`);
    } finally {
      isReading = false;
    }
  };

  await check();
  const timer = setInterval(check, periodInMs(interval));
  const stop = () => {
    isStopped = true;
    clearInterval(timer);
  };
  return Object.assign(stop, { [Symbol.dispose]: stop });
}

module.exports = { monitorSet };
