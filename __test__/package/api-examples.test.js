'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { promisify } = require('node:util');
const { startRedis } = require('../../scripts/servers/redis-server');

const ROOT = path.join(__dirname, '../..');
const PAGE = fs.readFileSync(path.join(ROOT, 'docs/api.md'), 'utf8');
const LIMIT_MS = 30_000;

/** What the page says that its examples have. */
const AROUND = (/** @type {string} */ example) => `
  const createHelpers = require('@jambonz/redis-native');
  const { Redis } = createHelpers;
  const client = new Redis({ host: process.env.JAMBONES_REDIS_HOST, port: process.env.JAMBONES_REDIS_PORT });
  (async () => {
    ${example}
  })().finally(() => client.disconnect());`;

/** By the heading above them. */
const examples = PAGE.split(/^### /m).flatMap((section) => {
  const [, example] = /^```js\n([\s\S]*?)^```$/m.exec(section) ?? [];
  return example ? [{ title: section.slice(0, section.indexOf('\n')), example }] : [];
});

describe('docs/api.md: the example of', { concurrency: 4 }, () => {
  /** @type {import('../../scripts/servers/redis-server').RedisServer} */
  let redis;
  before(async () => {
    redis = await startRedis();
  });
  after(() => redis.stop());

  for (const { title, example } of examples) {
    it(`${title} prints the documented output`, async () => {
      const env = {
        ...process.env,
        JAMBONES_REDIS_HOST: redis.host,
        JAMBONES_REDIS_PORT: String(redis.port)
      };
      const script = AROUND(example.replace('redis://localhost', redis.url));
      const options = { cwd: ROOT, env, timeout: LIMIT_MS };
      const { stdout } = await promisify(execFile)(process.execPath, ['-e', script], options);
      const said = [...example.matchAll(/console\.log\(.*\/\/ (.*)$/gm)].map(([, line]) => line);
      const withoutLog = stdout.replace(/^redis connected to .*\n/, '');
      assert.deepEqual(withoutLog.split('\n').filter(Boolean), said);
    });
  }

  it('every chapter exists', () => {
    // The last chapter only defines types.
    const chapters = PAGE.split(/^## /m).slice(1, -1);
    const without = chapters.filter((chapter) => !chapter.includes('```js'));
    assert.deepEqual([chapters.length, without], [8, []]);
  });
});
