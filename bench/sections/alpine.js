'use strict';

// The same cases on musl, as in Alpine, and on glibc. All clients on both C libraries take turns in each round.

const { CLIENTS, LIBRARIES, LIMIT, OWN } = require('../clients');
const { SETUPS } = require('../deployments');
const { decimal, times } = require('../report/format');
const { IDLE, KEEP_HEAP, SLICES, TYPICAL, cpuOfCall, roundsOfCalls, settle } = require('./calls');
const { PROMPT, PROMPT_ID } = require('./prompts');

/** @import { Run } from '../run' */
/** @import { Samples } from '../stats' */
/** @import { Contender, Named, Systems, Target } from '../types' */
/** @typedef {(libc: string, client: string) => number} Cost microseconds of process CPU */

/** These cases run in a process like the feature server. */
const IN_APP = [
  {
    id: `call-sentinel@${TYPICAL.perSecond}-${TYPICAL.kilobytes}k`,
    title: `phone call through Sentinels, prompt of ${TYPICAL.kilobytes} kB`,
    setup: SETUPS.sentinel,
    isPhoneCall: true,
    load: { workload: 'call', ...TYPICAL, slices: SLICES }
  },
  {
    id: PROMPT_ID,
    title: `prompt of ${PROMPT.kilobytes} kB, parsed and decoded`,
    setup: SETUPS.standalone,
    isPhoneCall: false,
    load: PROMPT
  }
];
/** @type {Array<[id: string, label: string, operation: object, inFlight: number]>} */
const COMMANDS = [
  ['get64', 'GET 64 B', { command: 'get', bytes: 64 }, 100],
  ['get30k', 'GET 30 kB', { command: 'get', bytes: 30_000 }, 10],
  ['get200k', 'GET 200 kB', { command: 'get', bytes: 200_000 }, 10],
  ['set200k', 'SET 200 kB', { command: 'set', bytes: 200_000 }, 10]
];
const EXTRA_ROUNDS = 4;

/**
 * Starts each client on each C library.
 * @param {Run} run
 * @param {Systems} systems
 * @param {Named[]} clients
 * @param {{target: Target, [more: string]: unknown}} details
 * @param {{file?: string, env?: NodeJS.ProcessEnv, execArgv?: string[]}} [how]
 * @returns {Promise<Contender[]>}
 */
async function openOnEach(run, systems, clients, details, { file, env = process.env, ...options } = {}) {
  const all = [];
  for (const [libc, { execPath, variables }] of Object.entries(systems)) {
    const named = clients.map(({ id, label }) => ({ id, label: `${label} on ${libc}` }));
    const how = { ...options, execPath, env: { ...env, ...variables } };
    const opened = await run.open(named, details, file, how);
    all.push(...opened.map((one) => ({ ...one, id: `${libc} ${one.id}` })));
  }
  return all;
}

/** @param {Samples} seen @returns {Cost} */
const costIn = (seen) => (libc, client) => seen.of(`${libc} ${client}`, 'processCpu');

/**
 * This package beside the other client that needs the least CPU time on musl.
 * @param {string} title
 * @param {Named[]} clients
 * @param {Cost} cost
 */
function rowOf(title, clients, cost) {
  const others = clients.filter(({ id }) => id !== OWN && Number.isFinite(cost('musl', id)));
  const [best = { id: '', label: '-' }] = others.sort((a, b) => cost('musl', a.id) - cost('musl', b.id));
  return [
    ['case', title],
    ['glibc µs', decimal(cost('glibc', OWN))],
    ['musl µs', decimal(cost('musl', OWN))],
    ['musl vs glibc', times(cost('musl', OWN) / cost('glibc', OWN))],
    ['best other client on musl', best.label],
    ['its glibc µs', decimal(cost('glibc', best.id))],
    ['its musl µs', decimal(cost('musl', best.id))],
    ['musl vs best other', times(cost('musl', OWN) / cost('musl', best.id))]
  ];
}

/** @param {Run} run @param {Systems} systems @param {number} rounds @param {typeof IN_APP[0]} appCase */
async function inApp(run, systems, rounds, { id, title, setup, isPhoneCall, load }) {
  const { workload, perSecond, kilobytes, slices } = load;
  const { target, env } = await run.deploy(setup);
  const clients = isPhoneCall ? [...LIBRARIES, IDLE] : LIBRARIES;
  const how = { file: 'calls/worker.js', env, execArgv: KEEP_HEAP };
  const contenders = await openOnEach(run, systems, clients, { target, workload, kilobytes }, how);
  if (isPhoneCall) await settle(run, contenders, perSecond);

  const round = { perSecond, ms: slices * run.flags.slice };
  const seen = await run.compare(id, contenders, ({ ask }) => ask('measure', round), {
    rounds: isPhoneCall ? roundsOfCalls(run) : rounds,
    warmUp: false
  });
  await run.clear();

  /** @type {Cost} */
  const costOfCall = (libc, client) => cpuOfCall(seen, libc, client, 'processCpu');
  return rowOf(title, LIBRARIES, isPhoneCall ? costOfCall : costIn(seen));
}

/** @param {Run} run @param {Systems} systems @param {number} rounds */
async function commands(run, systems, rounds) {
  const wanted = COMMANDS.filter(([name, , , inFlight]) => run.wants(`${name}@${inFlight}`));
  if (wanted.length === 0) return [];

  const clients = CLIENTS.filter(({ id }) => id !== LIMIT && (run.flags.clients?.includes(id) ?? true));
  const contenders = await openOnEach(run, systems, clients, { target: await run.server() });
  const rows = [];
  for (const [name, label, operation, inFlight] of wanted) {
    const measure = (/** @type {Contender} */ { ask }, /** @type {number} */ ms) =>
      ask('slice', { operation, inFlight, ms });
    const seen = await run.compare(`${name}@${inFlight}`, contenders, measure, { rounds });
    rows.push(rowOf(`${label}, ${inFlight} in flight`, clients, costIn(seen)));
  }
  return rows;
}

/** @param {Run} run @param {Systems} systems */
async function alpine(run, systems) {
  const rounds = run.flags.rounds + (run.flags.quick ? 0 : EXTRA_ROUNDS);
  const rows = [];
  for (const appCase of IN_APP)
    if (run.wants(appCase.id)) rows.push(await inApp(run, systems, rounds, appCase));
  rows.push(...(await commands(run, systems, rounds)));

  run.show(
    'Process CPU on musl and on glibc',
    rows,
    'The times are for one phone call, one prompt or one command, and that of a phone call is a mean. ' +
      'Phone calls and prompts run in an app like the feature server, and commands in an empty process.'
  );
}

module.exports = { alpine };
