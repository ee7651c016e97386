'use strict';

// Sends requests and records their outcomes. The oracle is Redis itself: it runs the executed requests again
// in call order, and must give the same replies and end with the same data.

const { AsyncLocalStorage } = require('node:async_hooks');
const { isDeepStrictEqual } = require('node:util');
const { isRecordKey } = require('../support/record-key');
const { DATABASES } = require('./requests');

/** @typedef {import('./requests').Request} Request */
/** @typedef {Record<string, any>} Helpers the helper functions and `client` */
/** @typedef {{reply?: unknown, error?: any}} Outcome */
/** @typedef {{request: Request, outcome: Outcome}} Step a command, a transaction or a helper call */

/**
 * Helpers log their errors instead of rejecting, so the logger assigns an error to the call that caused it.
 * @type {AsyncLocalStorage<Outcome>}
 */
const currentCall = new AsyncLocalStorage();
const logger = {
  error(/** @type {unknown} */ error) {
    const outcome = currentCall.getStore();
    if (outcome) outcome.error ??= error;
  }
};

/** @type {(promise: Promise<unknown>) => Promise<Outcome>} */
const outcomeOf = (promise) =>
  promise.then(
    (reply) => ({ reply }),
    (error) => ({ error })
  );

/**
 * Sends a request without waiting for earlier ones.
 * @param {Helpers} helpers
 * @param {Request} request
 * @returns {Promise<Step[]>} one step, or one for each command of a pipeline
 */
async function send(helpers, request) {
  const { kind, calls } = request;
  const [[name, ...args]] = calls;
  if (kind === 'command') return [{ request, outcome: await outcomeOf(helpers.client[name](...args)) }];
  if (kind === 'helper') {
    /** @type {Outcome} */
    const logged = {};
    const outcome = await currentCall.run(logged, () => outcomeOf(helpers[name](...args)));
    return [{ request, outcome: { ...outcome, ...logged } }];
  }
  const batch = kind === 'pipeline' ? helpers.client.pipeline() : helpers.client.multi();
  for (const [method, ...rest] of calls) batch[method](...rest);
  if (kind === 'transaction') return [{ request, outcome: await outcomeOf(batch.exec()) }];
  /** @type {Array<[unknown, unknown]>} */
  const results = await batch.exec();
  return results.map(([error, reply], i) => ({
    request: { kind: 'command', calls: [calls[i]] },
    outcome: error ? { error } : { reply }
  }));
}

/** @param {Request} request */
const endsWatch = ({ kind, calls: [[name, , expiry]] }) =>
  kind === 'transaction' || name === 'unwatch' || name === 'createSet' || (name === 'incrKey' && expiry > 0);

/** @param {Step} step */
function wasExecuted({ request, outcome: { reply, error } }) {
  if (error) return error.executed === 'yes';
  // A transaction may always end as a conflict.
  return !endsWatch(request) || (reply !== null && reply !== undefined);
}

/** @param {Step} step */
const describeStep = ({ request: { kind, calls }, outcome: { reply, error } }) =>
  `${kind} ${JSON.stringify(calls)} -> ${error ? error.message : JSON.stringify(reply)}`;

/** @type {Record<string, [string, ...number[]]>} */
const READS = { hash: ['hgetall'], list: ['lrange', 0, -1], set: ['smembers'], string: ['get'] };

/**
 * Creates the key with the helpers' records in each database, so that DBSIZE does not depend on when they need it.
 * @param {Helpers} helpers
 */
async function createRecordKeys(helpers) {
  for (const database of DATABASES.toReversed()) {
    await helpers.client.select(database);
    await helpers.decrKeyIfExists('missing');
  }
}

/**
 * @param {any} client
 * @returns {Promise<Record<string, unknown>>} all keys and their values
 */
async function readData(client) {
  /** @type {Record<string, unknown>} */
  const data = {};
  for (const database of DATABASES) {
    await client.select(database);
    for (const key of await client.keys('*')) {
      if (isRecordKey(key)) continue;
      const [command, ...args] = READS[await client.type(key)];
      data[`${database} ${key}`] = await client.call(command, key, ...args);
    }
  }
  await client.select(0);
  return data;
}

/**
 * @param {Helpers} oracle connected to a healthy server without data
 * @param {Step[]} steps in call order
 * @param {Record<string, unknown>} data the final data of the server that has run the steps
 * @returns {Promise<string | undefined>} the first difference
 */
async function findDifference(oracle, steps, data) {
  await createRecordKeys(oracle);
  for (const [index, step] of steps.entries()) {
    if (!wasExecuted(step)) {
      if (endsWatch(step.request)) await oracle.client.unwatch();
      continue;
    }
    // The WATCH of the application never aborts a transaction of a helper.
    if (step.request.kind === 'helper' && endsWatch(step.request)) await oracle.client.unwatch();
    const [expected] = await send(oracle, step.request);
    if (!step.outcome.error && !isDeepStrictEqual(expected.outcome, step.outcome))
      return `step ${index}: ${describeStep(step)}\nin call order: ${describeStep(expected)}`;
  }
  const expected = await readData(oracle.client);
  const key = Object.keys({ ...data, ...expected }).find((it) => !isDeepStrictEqual(data[it], expected[it]));
  return key && `key ${key} is ${JSON.stringify(data[key])}\nin call order: ${JSON.stringify(expected[key])}`;
}

module.exports = { createRecordKeys, describeStep, findDifference, logger, readData, send, wasExecuted };
