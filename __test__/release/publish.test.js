'use strict';

// What `npm run rehearse` cannot show on Verdaccio, or shows only at night.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { SERVERS } = require('../../scripts/servers/conda-forge');
const { packAll } = require('../consumers');
const { textOf } = require('../support/docs');
const { onlyRegistry, run } = require('../consumers/project');
const { startRegistry } = require('../consumers/registry');
const { noTerminal, programInTerminal } = require('../support/in-terminal');
const { unlessLongRun } = require('../support/long-tests');

it('publishing resumes after an interruption, and asks for the second factor', {
  skip: noTerminal || unlessLongRun
}, async (t) => {
  const cwd = temporaryFolder('publish-');
  const [, ...platforms] = await packAll(cwd);
  const registry = await startRegistry(platforms, { otp: '123456' });
  t.after(registry.stop);
  const env = onlyRegistry(`${registry.url}/`, 'token');
  const publish = [process.execPath, path.join(ROOT, 'scripts/release/publish.js'), '.'];
  const dry = await run(cwd, [...publish, '--dry-run'], env);
  assert.equal(dry.match(/is published already/g).length, platforms.length);
  const dialogue = { cwd, env, type: '123456\r', after: /Enter OTP/ };
  const { code, text } = await programInTerminal([...publish, '--by-hand'], dialogue);
  assert.equal(code, 0, text);
  assert.match(text, /Enter OTP.*\+ @jambonz\/redis-native@/s);
});

it('the workflows name existing scripts, and the GitHub release does not wait for the registry', () => {
  for (const name of fs.readdirSync(path.join(ROOT, '.github/workflows'))) {
    const text = textOf(`.github/workflows/${name}`);
    for (const [file] of text.matchAll(/(?:scripts|__test__)\/[\w/.-]+\.js/g))
      assert.ok(fs.existsSync(path.join(ROOT, file)), `${name}: ${file}`);
  }
  assert.match(textOf('.github/workflows/release.yml'), /^ {2}github:\n.*\n {4}needs: \[test, artifacts\]$/m);
  assert.doesNotMatch(textOf('.github/workflows/artifacts.yml'), /publish\.js/);
});

it('nothing is published before the whole suite has passed', () => {
  const release = textOf('.github/workflows/release.yml');
  const jobs = release.split(/^ {2}(?=\w+:$)/m);
  const publishing = jobs.filter((job) => /gh release|publish\.js/.test(job));
  assert.equal(publishing.length, 2);
  for (const job of publishing) assert.match(job, /^ {4}needs: \[test, /m);

  const test = jobs.find((job) => job.startsWith('test:'));
  assert.match(test, /uses: \.\/\.github\/workflows\/test\.yml/);
  assert.doesNotMatch(test, /part:/);
});

it('every server that the README lists is tested nightly', () => {
  const [, redis, valkey] = /Tested servers: Redis (.+), Valkey (\S+)\.$/m.exec(textOf('README.md')) ?? [];
  const named = [...redis.split(/, | and /).map((line) => `redis-${line}`), `valkey-${valkey}`];
  assert.deepEqual(SERVERS, named);
  assert.ok(textOf('.github/workflows/nightly.yml').includes(`server: [${named.join(', ')}]`));
});
