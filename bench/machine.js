'use strict';

const os = require('node:os');
const { setTimeout: sleep } = require('node:timers/promises');
const { measuredVersion } = require('../scripts/generate/published-figures');
const { findRedis } = require('../scripts/servers/redis-binary');
const { CLIENTS, versionOf } = require('./clients');
const { reportHost } = require('./host');
const { quantile } = require('./stats');

const PROBE_MS = 200;
/** Results are unreliable if other processes use more than this percentage of the CPU. */
const QUIET = 10;

function describeMachine() {
  const cpus = os.cpus();
  const memory = Math.round(os.totalmem() / 2 ** 30);
  return `${cpus.length} cores (${cpus[0]?.model.trim()}), ${memory} GB, ${os.type()} ${os.release()} ${os.arch()}`;
}

/** The total and idle time of all CPUs. */
function processorTimes() {
  const times = os.cpus().map((cpu) => cpu.times);
  const idle = times.reduce((sum, each) => sum + each.idle, 0);
  return { idle, all: times.flatMap((each) => Object.values(each)).reduce((sum, part) => sum + part, 0) };
}

/**
 * The CPU percentage that other processes use. Call it between measurements.
 */
async function busyPercentage() {
  const before = processorTimes();
  await sleep(PROBE_MS);
  const after = processorTimes();
  return Math.round(100 * (1 - (after.idle - before.idle) / (after.all - before.all)));
}

/**
 * Describes how much other processes disturbed the run.
 * @param {number[]} busy percentages
 */
function describeLoad(busy) {
  const sentences = [];
  const usual = quantile(busy, 0.5);
  if (busy.length > 0)
    sentences.push(
      `Before the cases, other processes used a median of ${usual} % of the CPU (at most ${Math.max(...busy)} %)`
    );
  const { withheld, most, repeated } = reportHost();
  sentences.push(
    `The median CPU steal, which is the time that the host withholds from a virtual machine, was ${withheld} % (at most ${most} %)`
  );
  return { sentences: `${sentences.join('. ')}.`, repeated, isQuiet: usual <= QUIET && withheld <= QUIET };
}

async function describeVersions() {
  const { flavour, version } = await findRedis();
  const modules = new Map(CLIENTS.map(({ module, label }) => [module, label]));
  modules.delete('.');
  const peers = [...modules.keys()].map((name) => `${name} ${versionOf(name)}`);
  const server = `${flavour}-server ${version}`;
  const own = `@jambonz/redis-native ${measuredVersion()}`;
  const original = `@jambonz/realtimedb-helpers ${versionOf('@jambonz/realtimedb-helpers')}`;
  return [`Node ${process.versions.node}`, server, own, ...peers, original].join(', ');
}

module.exports = { QUIET, busyPercentage, describeLoad, describeMachine, describeVersions };
