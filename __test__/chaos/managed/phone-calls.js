'use strict';

// What jambonz's apps do with Redis for a phone call that ends up in a queue. Like them, it checks no helper's result.

const { setTimeout: sleep } = require('node:timers/promises');

/** @import { Ledger } from '../../../scripts/workload/ledger' */
/** @import { Entry } from '../../../scripts/workload/types' */

const PROMPTS = 5;
const HOUR = 3600;
const [PROMPT_MS, HOLD_MS] = [1000, 300];
/** A caller hangs up if the SBC waits this long for the count. sbc-inbound then never counts down. */
const PATIENCE_MS = 6000;

/** @param {string} account */
const keysOf = (account) => ({ counter: `incalls:account:${account}`, queue: `queue:${account}:main` });

/** @type {(account: string, serial: number) => string} */
const promptOf = (account, serial) => `tts:${account}:${serial % PROMPTS}`;

/** @type {(helpers: any, account: string) => Promise<unknown>} */
const cachePrompts = ({ addKey }, account) =>
  Promise.all(Array.from({ length: PROMPTS }, (_, n) => addKey(promptOf(account, n), 'audio', HOUR)));

/** A helper logs its error, and resolves to false or undefined. @param {Promise<unknown>} call */
async function orThrow(call) {
  const result = await call;
  if (result === undefined || result === false) throw new Error('the helper has failed');
}

/**
 * The id of a write in the ledger is the key or the person that it adds, and is empty for all other commands. The
 * phone call's own `incrKey` has the kind `counter`.
 * @param {any} helpers
 * @param {Ledger} ledger
 * @param {string} accountSid
 * @param {number} serial
 */
async function makePhoneCall(helpers, ledger, accountSid, serial) {
  /** @type {(kind: Entry['kind'], id: string, call: () => Promise<unknown>) => Promise<{entry: Entry}>} */
  const run = (kind, id, call) => ledger.run(kind, id, () => orThrow(call()));
  const { counter, queue } = keysOf(accountSid);
  const callSid = `c${serial}`;
  const [record, lock, visits, person] = ['call', 'lock', 'visits', 'person'].map(
    (prefix) => `${prefix}:${accountSid}:${callSid}`
  );

  const { entry } = await run('counter', '', () => helpers.incrKey(counter));
  if (Number(entry.settled) - entry.issued > PATIENCE_MS) return;

  const status = { accountSid, callSid, callId: callSid, sipStatus: 100, callStatus: 'trying' };
  run('write', record, () => helpers.updateCallStatus(status, 'http://feature-server.test'));
  run('write', lock, () => helpers.addKeyNx(lock, callSid, HOUR));
  run('write', visits, () => helpers.incrKey(visits));

  // speech-utils renews the expiry of each prompt that it finds.
  const prompt = promptOf(accountSid, serial);
  await run('read', '', () => helpers.client.get(prompt));
  run('write', '', () => helpers.client.expire(prompt, HOUR));
  await sleep(PROMPT_MS);

  // The hold music tells each person the size of the queue, and their place in it.
  run('write', person, () => helpers.addToSortedSet(queue, person));
  await sleep(HOLD_MS);
  await run('read', '', () => helpers.sortedSetLength(queue));
  await run('read', '', () => helpers.sortedSetPositionByPattern(queue, `*:${callSid}`));
  await run('read', '', () => helpers.retrieveCall(accountSid, callSid));
  await run('write', '', () => helpers.decrKey(counter));
}

module.exports = { cachePrompts, keysOf, makePhoneCall };
