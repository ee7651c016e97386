'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';
const installed = (version, parent = '.') => ({
  [`${parent}/node_modules/${HELPERS}/package.json`]: JSON.stringify({ name: HELPERS, version })
});
const npmLock = (version) => ({
  'package-lock.json': JSON.stringify({ packages: { [`node_modules/${HELPERS}`]: { version } } }, null, 2)
});

async function swap(range, files = {}) {
  const dir = temporaryFolder('swap-old-');
  const manifest = JSON.stringify({ dependencies: { [HELPERS]: range } });
  for (const [name, text] of Object.entries({ 'package.json': manifest, ...files })) {
    fs.mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    fs.writeFileSync(path.join(dir, name), text);
  }
  const { code, stdout, stderr } = await runCommand(['swap', dir, '--yes']);
  const isChanged = fs.readFileSync(path.join(dir, 'package.json'), 'utf8') !== manifest;
  return { code, isChanged, output: inOneLine(stdout + stderr) };
}

describe('swap and old versions of the helpers', { concurrency: 2 }, () => {
  const refused = [
    ['^0.6.3'],
    ['0.2.x'],
    ['>=0.4.0 <0.7.0'],
    ['^0.4.1 || ~0.5.7'],
    ['github:jambonz/realtimedb-helpers#v0.4.35'],
    ['*', npmLock('0.6.7')],
    ['>=0.4', { 'yarn.lock': `"${HELPERS}@>=0.4":\n  version "0.5.9"\n` }],
    [
      'latest',
      { 'pnpm-lock.yaml': `      '${HELPERS}':\n        specifier: latest\n        version: 0.6.0\n` }
    ],
    ['github:fork/realtimedb-helpers', installed('0.4.9')]
  ];
  for (const [range, files] of refused) {
    it(`refuses ${range}${files ? ` resolved by ${Object.keys(files)}` : ''}`, async () => {
      const { code, isChanged, output } = await swap(range, files);
      assert.deepEqual([code, isChanged], [2, false]);
      assert.match(output, /0\.[2-6]\S* which is too old.*synthAudio.*speech-utils/);
    });
  }

  for (const [range, files] of [['>=0.4.0'], ['^0.6.3 || ^0.8.0'], ['^0.8.21', installed('0.6.3')]]) {
    it(`accepts ${range}${files ? ' with an outdated node_modules' : ''}`, async () => {
      const { code, isChanged, output } = await swap(range, files);
      assert.deepEqual([code, isChanged], [0, true]);
      assert.doesNotMatch(output, /WARNING/);
    });
  }

  it('warns that the client of 0.7 has another API', async () => {
    const { code, output } = await swap('^0.7.0');
    assert.equal(code, 0);
    assert.match(output, /WARNING .*node-redis.*getAsync/);
  });

  it('advises against an override for a dependency that needs the speech functions', async () => {
    const { code, output } = await swap('npm:@jambonz/redis-native@^0.8.100', {
      'node_modules/tts/package.json': JSON.stringify({ name: 'tts', dependencies: { [HELPERS]: '^0.6.3' } }),
      ...installed('0.6.3', 'node_modules/tts')
    });
    assert.equal(code, 1);
    assert.match(output, /Do not override version 0\.6\.3.*Upgrade tts first/);
  });
});
