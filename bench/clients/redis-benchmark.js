'use strict';

// Redis' own load generator, with one connection. It is written in C and creates no JavaScript values, so it is the
// nearest limit for a client's throughput.

const { execFile } = require('node:child_process');
const { promisify } = require('node:util');
const { say } = require('../../scripts/common/output');
const { callFields } = require('../data');

/** @import { Contender, Target } from '../types' */
/** @typedef {{command: string, bytes?: number}} Command */

const REDIS_BENCHMARK = 'redis-benchmark';
const HASH = 'bench:redis-benchmark:hash';
const TIMEOUT_MS = 60_000;
/** The program needs a number of commands instead of a time. A first run of this many pipelines estimates the rate. */
const FIRST_PIPELINES = 20;

/**
 * @param {Command} operation
 * @returns {{store: string[], measure: string[]}} the arguments that store the data, and those that send the command
 */
function argumentsFor({ command, bytes }) {
  if (command === 'hgetall')
    return { store: ['HSET', HASH, ...Object.entries(callFields(0)).flat()], measure: ['HGETALL', HASH] };
  const builtIn = (/** @type {string} */ test) => ['-t', test, '-d', String(bytes)];
  return { store: builtIn('set'), measure: builtIn(command) };
}

/**
 * @param {Target} target
 * @param {{inFlight: number, pipelines: number}} load
 * @param {string[]} command
 * @returns {Promise<number>} commands per second
 */
async function send({ host, port, ca }, { inFlight, pipelines }, command) {
  const connection = ['-h', host, '-p', port, '-c', 1, ...(ca ? ['--tls', '--insecure'] : [])];
  const args = [...connection, '-P', inFlight, '-n', inFlight * pipelines, '--csv', ...command].map(String);
  const { stdout } = await promisify(execFile)(REDIS_BENCHMARK, args, { timeout: TIMEOUT_MS });

  const [, perSecond] = /^"[^"]*","([\d.]+|inf)"/m.exec(stdout) ?? [];
  if (perSecond === undefined) throw new Error(`unexpected output: ${stdout}`);
  // The program counts whole milliseconds, and divides by zero after a shorter run.
  return perSecond === 'inf' ? inFlight * pipelines * 1000 : Number(perSecond);
}

/**
 * @param {Target} target
 * @param {{operation: Command, inFlight: number}} load
 * @returns {Promise<Contender[]>} one contender, or none if the program is missing or cannot run this case
 */
async function openRedisBenchmark(target, { operation, inFlight }) {
  const { store, measure } = argumentsFor(operation);
  let opsPerSecond = 0;
  try {
    await send(target, { inFlight: 1, pipelines: 1 }, store);
    opsPerSecond = await send(target, { inFlight, pipelines: FIRST_PIPELINES }, measure);
  } catch (error) {
    const { code, message } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code !== 'ENOENT') say(`${REDIS_BENCHMARK} is left out: ${message.split('\n', 2).join(' ')}`);
    return [];
  }

  /** @type {Contender['ask']} */
  const ask = async (_type, request) => {
    const { ms } = /** @type {{ms: number}} */ (request);
    const pipelines = Math.ceil((opsPerSecond * ms) / 1000 / inFlight);
    opsPerSecond = await send(target, { inFlight, pipelines }, measure);
    return { opsPerSecond };
  };
  return [{ id: REDIS_BENCHMARK, label: REDIS_BENCHMARK, ask }];
}

module.exports = { REDIS_BENCHMARK, openRedisBenchmark };
