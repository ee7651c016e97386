// test: download:bull@4.16.5 download:bullmq@5.81.6 download:redis-semaphore@5.5.0
'use strict';

// Each script of a tested library is either sent again after a lost connection, or listed here as one that runs at most
// once. If an update of a library fails this test, read what the library does with an error of the new script. Then add
// the script to `lib/commands/library-scripts.js` or to a list in this file.

const assert = require('node:assert/strict');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { isLockScript, resendRuleOf } = require('../../lib/commands/library-scripts');
const { npmTool } = require('../../scripts/downloads/npm-tool');

const words = (text) => text.split(/\s+/);

/** `addJob` and `addDelayedJob` are sent again only for the next run of a repeatable job. */
const BULL =
  words(`addJob cleanJobsInSet obliterate pause promote removeJob removeJobs removeRepeatable reprocessJob
  retryJobs`);
const BULLMQ = words(`addDelayedJob addParentJob addPrioritizedJob addStandardJob changeDelay changePriority
  cleanJobsInSet drain moveJobsToWait obliterate pause promote removeChildDependency removeDeduplicationKey removeJob
  removeJobScheduler removeOrphanedJobs removeUnprocessedChildren reprocessJob`);
const BULLMQ_5 = [...BULLMQ, 'removeRepeatable'];
const BULLMQ_6 = [...BULLMQ, 'relayDeleteRetained', 'relayPublish', 'releaseParentIfNoPendingDependencies'];
const BOTTLENECK = ['increment_reservoir', 'register'];
const REDIS_SEMAPHORE = ['multiSemaphore/acquire/lua.js', 'semaphore/acquire/lua.js'];

/**
 * @param {Array<{name: string, content: string}>} scripts that a library passes to `defineCommand()`
 * @returns {string[]} the names of those that run at most once
 */
function definedAtMostOnce(scripts) {
  const defined = Object.fromEntries(scripts.map(({ name, content }) => [name, { lua: content }]));
  const isResent = ({ name, content }) => resendRuleOf(name, content, defined)?.(['evalsha', 'digest', '0']);
  return scripts.filter((script) => !isResent(script)).map(({ name }) => name);
}

/** @param {string} index the module that exports the scripts */
const queueAtMostOnce = (index) => definedAtMostOnce(Object.values(require(index)));

/**
 * @param {string} folder the `lib` of redis-semaphore
 * @returns {string[]} the files with a script that runs at most once
 */
function locksAtMostOnce(folder) {
  const isResent = (lua) => isLockScript(lua) && isLockScript(createHash('sha1').update(lua).digest('hex'));
  return fs.readdirSync(folder, { recursive: true }).filter((file) => {
    if (!file.endsWith('.js')) return false;
    const calls = fs
      .readFileSync(path.join(folder, file), 'utf8')
      .matchAll(/(?<!function )createEval\)?\((?:`([^`]*)`)?/g);
    return [...calls].some(([, lua]) => !isResent(lua));
  });
}

const assertSame = (actual, listed) => assert.deepEqual(actual.toSorted(), listed.toSorted());

describe('every script is sent again, or is listed as running at most once', () => {
  it('in BullMQ 6', () => assertSame(queueAtMostOnce('bullmq/dist/cjs/scripts'), BULLMQ_6));

  it('in BullMQ 5', async () =>
    assertSame(queueAtMostOnce(await npmTool('bullmq@5.81.6', 'dist/cjs/scripts')), BULLMQ_5));

  it('in Bull', async () =>
    assertSame(queueAtMostOnce(await npmTool('bull@4.16.5', 'lib/scripts/index.js')), BULL));

  it('in bottleneck', () => {
    const { names, payload } = require('bottleneck/lib/Scripts');
    assertSame(definedAtMostOnce(names.map((name) => ({ name, content: payload(name) }))), BOTTLENECK);
  });

  it('in redis-semaphore', async () => {
    const newest = path.dirname(require.resolve('redis-semaphore'));
    for (const folder of [newest, await npmTool('redis-semaphore@5.5.0', 'lib')])
      assertSame(locksAtMostOnce(folder), REDIS_SEMAPHORE);
  });
});
