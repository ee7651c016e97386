'use strict';

// Writes and reads as a jambonz app does, until the client has reached another server or the wait is ended.

const { WAITS_FOR_ANSWER } = require('../../../lib/options/deadlines');
const { createClient } = require('../../connection/create-client');
const { TIMEOUT_MS, ask, connectNow } = require('../../connection/dial');
const { toText } = require('../../shared/address');
const { until } = require('../../shared/until');
const { CommandLineError } = require('../../terminal/command-line-error');
const { TestWriter } = require('../test-writer');
const { Changes } = require('./changes');
const { countAtAddress, countOn, runIdOf, withDeadline } = require('./final-count');

/** @import { AppOptions, Client } from '../../connection/types' */
/** @import { DrillFacts } from '../../checks/types' */
/** @import { Address } from '../../shared/types' */

const WRITE_INTERVAL_MS = 20;
const POLL_INTERVAL_MS = 100;

/**
 * @typedef {object} Context
 * @property {AbortSignal} signal ends the wait
 * @property {number} limitMs the longest wait
 * @property {(hasRunId: boolean) => void} onStart is called once the writes are running
 * @property {(text: string) => void} onChange
 * @property {(progress: {elapsedMs: number, written: number, waitMs: number}) => void} onProgress
 * @property {() => void} onEnd is called before the writes are counted, which can take some seconds
 */

/**
 * @param {Client} client
 * @param {TestWriter} writer
 * @returns {Promise<string | undefined>} the server's run id
 */
async function start(client, writer) {
  try {
    await connectNow(client);
    const runId = await runIdOf(client);
    await writer.start(WRITE_INTERVAL_MS, TIMEOUT_MS);
    return runId;
  } catch (error) {
    throw new CommandLineError(`The drill cannot start: ${/** @type {Error} */ (error).message}`);
  }
}

/**
 * @param {Changes} changes
 * @param {TestWriter} writer
 * @param {Context} context
 * @returns {Promise<DrillFacts['endedBy']>}
 */
async function waitForEnd(changes, writer, { signal, limitMs, onProgress }) {
  const reasonToEnd = () => {
    changes.poll();
    onProgress({ elapsedMs: changes.elapsedMs, written: writer.written, waitMs: writer.currentWait });
    if (changes.isOver) return 'failover';
    return signal.aborted ? 'signal' : undefined;
  };
  return (await until(reasonToEnd, limitMs, POLL_INTERVAL_MS)) ?? 'time-limit';
}

/**
 * Reads the list back, and deletes it on each server that still answers.
 * @param {AppOptions & Address} options of the app
 * @param {{client: Client, writer: TestWriter, changes: Changes, firstRunId?: string, isWorking: boolean}} drill
 * @returns {Promise<import('./final-count').FinalCount & {stayedBehind?: boolean}>}
 */
async function finish(options, { client, writer, changes, firstRunId, isWorking }) {
  if (isWorking && changes.hasReachedOtherServer) return countOn(client, writer);

  // Otherwise the waiting writes could create the list again.
  if (!isWorking) client.disconnect();
  const [count, ownRunId] = await Promise.all([
    countAtAddress(options, writer),
    isWorking ? runIdOf(client) : undefined
  ]);
  if (isWorking) await ask(withDeadline(client), [], 'del', writer.key);
  if (changes.hasReachedOtherServer) return count;

  if (firstRunId === undefined)
    return { ...count, stayedBehind: !isWorking && changes.isSilent && count.items !== undefined };
  const isReplica = count.unchecked?.startsWith('READONLY');
  if (count.runId === undefined || count.runId === firstRunId || isReplica) return count;
  if (ownRunId !== count.runId) return { ...count, stayedBehind: true };
  // A proxy has changed the server, and has kept the connection.
  changes.noteOtherServer();
  return count;
}

/**
 * @param {AppOptions & Address} options of the app
 * @param {Context} context
 * @returns {Promise<DrillFacts>}
 */
async function measure(options, context) {
  const helpersRules = { [WAITS_FOR_ANSWER]: true };
  const client = createClient({ ...options, ...helpersRules, lazyConnect: true });
  const writer = new TestWriter(client);
  try {
    const firstRunId = await start(client, writer);
    const hasRunId = firstRunId !== undefined;
    const changes = new Changes(client, writer, {
      hasRunId,
      socketTimeout: options.socketTimeout,
      show: context.onChange
    });
    context.onStart(hasRunId);

    const endedBy = await waitForEnd(changes, writer, context);
    context.onEnd();
    const isWorking = (await writer.stop(TIMEOUT_MS)) && !writer.lastSettled?.code;
    const drill = { client, writer, changes, firstRunId, isWorking };
    const { items, unchecked, stayedBehind } = await finish(options, drill);

    const address = toText(options);
    return {
      way: 'external',
      from: address,
      to: changes.hasReachedOtherServer ? address : undefined,
      early: false,
      moments: changes.steps.map((step) => ({ ...step, by: address })),
      endedBy,
      isWorking,
      hasRunId,
      silence: changes.longestSilence,
      stayedBehind,
      unchecked,
      lostAll: items && !items.includes('0'),
      ...writer.summarize(items)
    };
  } finally {
    await writer.stop(0);
    client.disconnect();
  }
}

module.exports = { measure };
