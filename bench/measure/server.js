'use strict';

/** Other clients wait as long as the longest command takes; the server is to be free again after this. */
const SLOW_MICROSECONDS = 2000;
/** A command that is over the bound even so often, on its own, needs the time itself. */
const REPETITIONS = 5;
/** In place of what is too long for the log. */
const CUT = /\.\.\. \(\d+ more (bytes|arguments)\)$/;

/** @typedef {import('ioredis').Redis} Seeder */
/** Its number, when it was, for how many microseconds, and the command. @typedef {[number, number, number, string[]]} Entry */

/**
 * Commands that blocked the server for longer than 2 ms while `action` ran, from Redis' own log of them. That log goes by
 * the clock, and has those, too, in which the server had to wait for a processor: counted are those that do not become
 * faster when they are sent once more.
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
 * What cannot be sent once more has no excuse.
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

/** Its only thread that executes commands, in seconds. @param {Seeder} seeder */
async function busySeconds(seeder) {
  const times = (await seeder.info('cpu')).matchAll(/^used_cpu_(?:user|sys)_main_thread:([\d.]+)/gm);
  return [...times].reduce((sum, [, seconds]) => sum + Number(seconds), 0);
}

/**
 * Also measures for which part of the time the server was busy: a client that works for the rest of it cannot be faster,
 * unless both work at once.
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
