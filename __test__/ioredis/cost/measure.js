'use strict';

// Runs a program on one library, and returns what a round of it costs. Nothing is timed. The traffic that does not
// come from the program's calls is treated like this:
//
// - **Handshakes** and the first load of a script happen in the first rounds, whose traffic is not counted. Their
//   connections are counted, and so is every later handshake. One program connects in each round.
// - **Heartbeats and the check of a silent connection** are postponed with their options. A client without Sentinels
//   then sends nothing that depends on time, and its cost is the mean of all rounds.
// - **With Sentinels,** some rounds also have a periodic probe or a poll of the Sentinel, which no option controls. So
//   the cheapest round counts there, as in a program with `hasTimedTraffic`. That round still has everything that the
//   client sends for each call.

const assert = require('node:assert/strict');
const Ioredis = require('ioredis');
const { Redis } = require('../../..');
const { clientGroup, proxiesFor } = require('../../support/fixtures');
const { ours, rdh } = require('../../support/implementations');
const { pollUntil } = require('../../support/poll-until');
const { RecordingLogger } = require('../../support/recording-logger');
const { Meter, TRAFFIC } = require('./meter');

const WARM_UP_ROUNDS = 3;
const ROUNDS = 10;
/** Even on a busy machine, one of these rounds has no traffic that depends on time. */
const ROUNDS_WITH_TIMED_TRAFFIC = 20;
/** Rounds begin at this number, so that the keys and values of each round have the same length. */
const FIRST_ROUND = 100;
const POSTPONED = { heartbeatInterval: 600_000, suspectAfter: 600_000 };

const OURS = { Client: Redis, createHelpers: ours, passesBlockedCommands: true };
const THEIRS = { Client: Ioredis, createHelpers: rdh, passesBlockedCommands: false };

/**
 * @typedef {object} Context
 * @property {(options?: object) => any} connect creates a client whose traffic is counted
 * @property {() => any} helpers creates the helper functions, whose traffic is counted
 * @property {any} other a client whose traffic is not counted
 * @property {(count?: number) => Promise<void>} blocked resolves when this many connections are blocked on the server
 * @property {boolean} passesBlockedCommands whether the client answers a command while an earlier one blocks
 */
/**
 * A round asserts its results, so both libraries must do the same work.
 * @typedef {(n: number) => Promise<unknown>} Round
 * @typedef {{round: Round, rounds?: number, hasTimedTraffic?: boolean, stop?: () => Promise<unknown>}} Steps
 * @typedef {(context: Context) => Round | Steps | Promise<Round | Steps>} Program
 */

const mean = (values) => values.reduce((sum, value) => sum + value) / values.length;
const rounded = (value) => Number(value.toFixed(1));
const least = (values) => Math.min(...values);

/** @param {Steps} steps @param {Meter} meter @returns the traffic of each round after the warm-up */
async function play({ round, rounds, stop }, meter) {
  const traffic = [];
  try {
    for (let n = 0; n < WARM_UP_ROUNDS + rounds; n++) {
      await round(FIRST_ROUND + n);
      traffic.push(meter.take());
    }
    return traffic.slice(WARM_UP_ROUNDS);
  } finally {
    await stop?.();
  }
}

/** @returns {string} the commands of an average round, such as `50 XREVRANGE, 1 XREAD` */
function listCommands(traffic) {
  const counts = new Map();
  for (const name of traffic.flatMap(({ names }) => names)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return Array.from(counts, ([name, count]) => `${rounded(count / traffic.length)} ${name}`).join(', ');
}

/** Polls without a pause at first, because each round of a blocking program waits here. */
function untilBlocked(other, count) {
  return pollUntil(async () => {
    for (let attempt = 0; attempt < 5; attempt++)
      if ((await other.info('clients')).includes(`\nblocked_clients:${count}\r`)) return true;
  });
}

/**
 * @param {import('node:test').TestContext} t
 * @param {Program} program
 * @param {typeof OURS} library
 * @param {{deployment: any, other: any, usesSentinels: boolean}} servers `other` is connected to the master
 */
async function measure(t, program, library, { deployment, other, usesSentinels }) {
  const blocked = (count = 1) => untilBlocked(other, count);
  await Promise.all([other.flushall(), other.script('FLUSH'), blocked(0)]);

  const { master, name, sentinels } = deployment;
  const { proxies, natMap } = await proxiesFor(t, usesSentinels ? [master, ...sentinels] : [master]);
  const meter = new Meter(proxies);
  const [node, ...sentinelAddresses] = proxies.map(({ host, port }) => ({ host, port }));
  const address = usesSentinels ? { sentinels: sentinelAddresses, name, natMap } : node;
  const options = { ...address, ...POSTPONED };

  const logger = new RecordingLogger();
  const { keep, disconnectAll } = clientGroup();
  /** @type {Context} */
  const context = {
    connect: (more) => keep(new library.Client({ ...options, ...more }).on('error', logger.error)),
    helpers() {
      const helpers = library.createHelpers(options, logger);
      keep(helpers.client);
      return helpers;
    },
    other,
    blocked,
    passesBlockedCommands: library.passesBlockedCommands
  };

  try {
    const given = await program(context);
    const steps = typeof given === 'function' ? { round: given } : given;
    const isTimed = usesSentinels || steps.hasTimedTraffic;
    const traffic = await play({ rounds: isTimed ? ROUNDS_WITH_TIMED_TRAFFIC : ROUNDS, ...steps }, meter);
    assert.deepEqual(logger.lines.error, []);

    const summarize = isTimed ? least : mean;
    const perRound = TRAFFIC.map((what) => [what, rounded(summarize(traffic.map((round) => round[what])))]);
    const cost = { ...Object.fromEntries(perRound), connections: meter.connections };
    return { cost, commands: listCommands(traffic) };
  } finally {
    disconnectAll();
    await Promise.all(proxies.map((proxy) => proxy.stop()));
  }
}

module.exports = { OURS, THEIRS, measure };
