'use strict';

// Follows the warning of lost writes without Sentinels, from the app's log to the checks of docs/helpers.md.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const createHelpers = require('../..');
const { ROOT } = require('../../scripts/common/root');
const { run } = require('../consumers/project');
const { sectionOf, textOf } = require('../support/docs');
const { redisFor } = require('../support/fixtures');
const { SERVICES, managedService } = require('../support/managed-services');
const { pollUntil } = require('../support/poll-until');
const { REFUSALS } = require('../support/write-refusals');

const COUNTER = 'incalls:account:SID';

/** Returns the code on the page that begins with these words. */
const documented = (start, page = 'docs/helpers.md') =>
  textOf(page)
    .match(/`[^`\n]+`/g)
    .find((code) => code.startsWith(`\`${start}`))
    .slice(1, -1);

function appFor(t, { host, port }) {
  const errors = [];
  const helpers = createHelpers({ host, port }, { error: (_, line) => errors.push(line) });
  t.after(() => helpers.client.disconnect());
  return { ...helpers, errors };
}

it('after an empty restart, the app logs the error that the pages quote, and a counter becomes negative', async (t) => {
  const server = await redisFor(t);
  const { incrKey, decrKey, errors } = appFor(t, server);
  await incrKey(COUNTER);
  await server.restart();
  assert.equal(await decrKey(COUNTER), -1);

  const warning = () => errors.find((line) => line.startsWith('redis warning: '));
  await pollUntil(warning);
  for (const [page, heading] of [
    ['docs/troubleshooting.md', 'REDIS_WRITES_POSSIBLY_LOST'],
    ['docs/monitoring/README.md', 'RedisWritesPossiblyLost'],
    ['docs/helpers.md', 'After a fault']
  ]) {
    const [, quoted] = /`(.+?)`/.exec(sectionOf(page, heading));
    assert.ok(warning().includes(quoted), `${page}: ${quoted}`);
  }
});

for (const service of Object.keys(SERVICES)) {
  it(`the commands of the checks work on a server like ${service}`, async (t) => {
    const server = await redisFor(t);
    const { incrKey, addToSortedSet } = appFor(t, server);
    await Promise.all([incrKey(COUNTER), incrKey('outcalls:account:SID')]);
    await addToSortedSet('queue:ACCOUNT_SID:NAME', 'http://10.0.0.1/v1/enqueue/CALL_SID');

    const { host, port } = await managedService(t, server, service);
    const cli = server.binary.replace(/server$/, 'cli');
    const send = async (...code) =>
      (await run(ROOT, ['sh', '-c', `"$0" -h ${host} -p ${port} ${documented(...code)}`, cli])).trim();

    assert.equal(await send('DBSIZE'), String(await server.cli('DBSIZE')));
    assert.match(await send('ZRANGE'), /^\d+:http:.+\/CALL_SID$/);
    assert.equal(await send("--scan --pattern 'in"), COUNTER);
    assert.equal(await send("--scan --pattern 'out"), 'outcalls:account:SID');
    assert.deepEqual([await send('GET'), await send('SET'), await send('GET')], ['1', 'OK', '0']);

    // The same way leads to the cached audio in a full Redis.
    await server.cli('MSET', 'tts:prompt', 'audio', 'KEY', 'audio');
    await REFUSALS.OOM(server);
    assert.equal(await send("--scan --pattern 'tts", 'docs/troubleshooting.md'), 'tts:prompt');
    assert.equal(await send('UNLINK', 'docs/troubleshooting.md'), '1');
  });
}
