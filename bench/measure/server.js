'use strict';

// Measures the server. If SLOWLOG has recorded a slow read with all of its arguments, the benchmark repeats the read,
// and counts it only if it is slow again.

/** A command that takes longer than this counts as slow, because it blocks all other clients. */
const SLOW_MICROSECONDS = 2000;
/** A command counts as slow only if it is slow this many more times. */
const REPETITIONS = 5;
/** SLOWLOG truncates long arguments like this. */
const CUT = /\.\.\. \(\d+ more (bytes|arguments)\)$/;

/** @typedef {import('ioredis').Redis} Seeder */
/** A SLOWLOG entry: id, timestamp, microseconds and command. @typedef {[number, number, number, string[]]} Entry */

/**
 * Counts the commands that blocked the server for more than 2 ms while `action` ran. SLOWLOG measures wall time,
 * which includes waiting for a CPU, so each entry is checked by sending the command again.
 *
 * @param {Seeder} seeder
 * @param {() => Promise<import('../types').Sample>} action
 * @returns {Promise<import('../types').Sample>}
 */
async function withSlowLog(seeder, action) {
  await seeder.config('SET', 'slowlog-log-slower-than', SLOW_MICROSECONDS);
  await seeder.config('SET', 'slowlog-max-len', 10_000);
  await seeder.slowlog('RESET');
  const sample = await action();
  const entries = /** @type {Entry[]} */ (await seeder.slowlog('GET', -1));
  let slowAgain = 0;
  for (const [, , , command] of entries) if (await isSlowAgain(seeder, command)) slowAgain++;
  return { ...sample, slowAgain };
}

/**
 * A command that cannot be sent again counts as slow.
 * @param {Seeder} seeder
 * @param {string[]} command
 */
async function isSlowAgain(seeder, [name, ...args]) {
  const [info] = /** @type {[string, number, string[]][]} */ (await seeder.command('INFO', name));
  if (args.some((arg) => CUT.test(arg)) || !info?.[2].includes('readonly')) return true;
  for (let i = 0; i < REPETITIONS; i++) {
    await seeder.slowlog('RESET');
    await seeder.call(name, args);
    if ((await seeder.slowlog('LEN')) === 0) return false;
  }
  return true;
}

/** The CPU time of the server's main thread, in seconds. @param {Seeder} seeder */
async function busySeconds(seeder) {
  const times = (await seeder.info('cpu')).matchAll(/^used_cpu_(?:user|sys)_main_thread:([\d.]+)/gm);
  return [...times].reduce((sum, [, seconds]) => sum + Number(seconds), 0);
}

/**
 * Adds `serverBusy`: the percentage of the time in which the server's main thread was running.
 *
 * @param {Seeder} seeder
 * @param {() => Promise<import('../types').Sample>} action
 * @returns {Promise<import('../types').Sample>}
 */
async function withServerLoad(seeder, action) {
  const [begin, before] = [performance.now(), await busySeconds(seeder)];
  const sample = await action();
  const serverBusy = ((await busySeconds(seeder)) - before) / ((performance.now() - begin) / 1000);
  return { ...sample, serverBusy: serverBusy * 100 };
}

/** @param {import('../../scripts/servers/redis-server').RedisServer} master @returns {Promise<number>} microseconds */
async function cpuTime(master) {
  const times = String(await master.cli('INFO', 'cpu')).matchAll(/^used_cpu_(?:user|sys):([\d.]+)/gm);
  return [...times].reduce((sum, [, seconds]) => sum + Number(seconds) * 1e6, 0);
}

/**
 * Adds `masterCpu`: the CPU time of the master's process, in microseconds for each of the sample's `operations`.
 * @param {import('../../scripts/servers/redis-server').RedisServer} master
 * @param {() => Promise<import('../types').Sample>} action
 * @returns {Promise<import('../types').Sample>}
 */
async function withMasterCpu(master, action) {
  const before = await cpuTime(master);
  const sample = await action();
  return { ...sample, masterCpu: ((await cpuTime(master)) - before) / sample.operations };
}

module.exports = { withMasterCpu, withServerLoad, withSlowLog };
