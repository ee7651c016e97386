'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { TESTED_HELPERS } = require('../../cli/shared/tested-helpers');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';
const installed = (version, parent = '.') => ({
  [`${parent}/node_modules/${HELPERS}/package.json`]: JSON.stringify({ name: HELPERS, version })
});
const npmLock = (version) => ({
  'package-lock.json': JSON.stringify({ packages: { [`node_modules/${HELPERS}`]: { version } } }, null, 2)
});

async function swap(range, files = {}, ...flags) {
  const dir = temporaryFolder('swap-old-');
  const manifest = JSON.stringify({ dependencies: { [HELPERS]: range } });
  for (const [name, text] of Object.entries({ 'package.json': manifest, ...files })) {
    fs.mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    fs.writeFileSync(path.join(dir, name), text);
  }
  const { code, stdout, stderr } = await runCommand(['swap', dir, '--yes', ...flags]);
  const isChanged = fs.readFileSync(path.join(dir, 'package.json'), 'utf8') !== manifest;
  return { code, isChanged, output: inOneLine(stdout + stderr) };
}

describe("swap and the app's own changes of the helpers", { concurrency: 2 }, () => {
  const manifest = (more) => ({
    'package.json': JSON.stringify({ dependencies: { [HELPERS]: '^0.8.21' }, ...more })
  });
  const patched = { patchedDependencies: { [`${HELPERS}@0.8.21`]: 'one.patch' } };
  const PATCH = /WARNING The app patches/;
  const OVERRIDE = /WARNING "overrides" also has .* EOVERRIDE/;

  for (const [title, files, expected, range = '^0.8.21'] of [
    ['patch-package', { 'patches/@jambonz+realtimedb-helpers+0.8.21.patch': '' }, PATCH],
    ['a patch of npm', manifest(patched), PATCH],
    ['a patch of an older pnpm', manifest({ pnpm: patched }), PATCH],
    [
      'a patch of pnpm',
      { 'pnpm-workspace.yaml': `patchedDependencies:\n  '${HELPERS}': one.patch\n` },
      PATCH
    ],
    [
      'a patch of pnpm in a file with a byte-order mark, CRLF and an empty line',
      { 'pnpm-workspace.yaml': `\uFEFFpatchedDependencies:\r\n\r\n  '${HELPERS}': one.patch\r\n` },
      PATCH
    ],
    ['a patch in a resolution', manifest({ resolutions: { [HELPERS]: 'patch:h@0.8.21#one.patch' } }), PATCH],
    ['a patch of yarn', {}, PATCH, `patch:${HELPERS}@npm%3A0.8.21#~/one.patch`],
    ['a nested override', manifest({ overrides: { [HELPERS]: { '.': '^0.8.21' } } }), OVERRIDE],
    ['an override for a range', manifest({ overrides: { [`${HELPERS}@^0.8.0`]: '^0.8.21' } }), OVERRIDE],
    ["an override of the helpers' ioredis", manifest({ overrides: { [HELPERS]: { ioredis: '5.3.2' } } })],
    [
      'patches of other packages',
      { 'patches/debug+4.4.3.patch': '', 'pnpm-workspace.yaml': 'patchedDependencies:\n' }
    ]
  ]) {
    it(`${expected ? 'warns' : 'does not warn'} of ${title}`, async () => {
      const { code, output } = await swap(range, files);
      assert.equal(code, 0, output);
      assert.match(output, expected ?? /^(?!.*WARNING)/);
    });
  }
});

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

describe('swap and helpers that are newer than the tested ones', { concurrency: 2 }, () => {
  const NEXT = TESTED_HELPERS.replace(/\d+$/, (patch) => String(Number(patch) + 1));
  const pnpmLock = (importer, version) =>
    `  ${importer}:\n    dependencies:\n      '${HELPERS}':\n        specifier: ^0.8.21\n        version: ${version}\n\n`;
  const yarnLock = (range, version) => `"${HELPERS}@${range}":\n  version "${version}"\n\n`;

  it('the tested version is that of the development package', () => {
    const { packages } = require('../../scripts/development/package-lock.json');
    assert.equal(packages[`node_modules/${HELPERS}`].version, TESTED_HELPERS);
  });

  const refused = {
    'package-lock.json': npmLock(NEXT),
    'package-lock.json, although node_modules is older': { ...npmLock(NEXT), ...installed('0.8.21') },
    'a lock file of version 1': {
      'package-lock.json': JSON.stringify({ dependencies: { [HELPERS]: { version: NEXT } } })
    },
    'a prerelease': npmLock(`${NEXT}-rc.1`),
    'the installed package': installed(NEXT),
    'the installed package, if the lock file has a conflict': {
      'package-lock.json': '<<<<<<<',
      ...installed(NEXT)
    },
    'the second entry of yarn 1, with CRLF': {
      'yarn.lock': (yarnLock('0.8.7', '0.8.7') + yarnLock('^0.8.21', NEXT)).replaceAll('\n', '\r\n')
    },
    'yarn 4': { 'yarn.lock': `"${HELPERS}@npm:^0.8.21, ${HELPERS}@npm:^0.8.7":\n  version: ${NEXT}\n` },
    'its own importer of pnpm': {
      'pnpm-lock.yaml': `importers:\n\n${pnpmLock('..', '0.8.21')}${pnpmLock('.', `${NEXT}(supports-color@8.1.1)`)}`
    },
    'pnpm 7': {
      'pnpm-lock.yaml': `specifiers:\n  '${HELPERS}': ^0.8.21\n\ndependencies:\n  '${HELPERS}': ${NEXT}\n`
    }
  };
  for (const [what, files] of Object.entries(refused)) {
    it(`refuses them by ${what}`, async () => {
      const { code, isChanged, output } = await swap('^0.8.21', files);
      assert.deepEqual([code, isChanged], [2, false]);
      for (const part of [NEXT, TESTED_HELPERS, 'Update this package', '--allow-newer'])
        assert.ok(output.includes(part), output);
    });
  }

  for (const range of [
    '^1.0.0',
    '1.x',
    '~0.9',
    `>=${NEXT} <2`,
    'npm:@fork/helpers@^1.0.0',
    'github:fork/realtimedb-helpers#semver:^1.0',
    `github:jambonz/realtimedb-helpers#v${NEXT}`
  ]) {
    it(`refuses ${range}, whatever an outdated lock file has`, async () => {
      const { code, isChanged, output } = await swap(range, npmLock('0.8.21'));
      assert.deepEqual([code, isChanged, output.includes(range)], [2, false, true]);
    });
  }

  const ours = { name: '@jambonz/redis-native', version: '0.8.108' };
  const accepted = {
    'the tested version, although node_modules is newer': [
      '^0.8.21',
      { ...npmLock(TESTED_HELPERS), ...installed(NEXT) }
    ],
    'a prerelease of the tested version': ['^0.8.21', npmLock(`${TESTED_HELPERS}-rc.1`)],
    'a version that is greater only as text': ['^0.8.7', npmLock('0.8.9')],
    'a range that also allows older versions': ['^0.8.21 || ^1.0.0'],
    'a commit whose id begins with a digit': ['git+ssh://git@10.0.0.1/helpers.git#9a3bc10'],
    'a commit whose id has only digits': ['github:fork/realtimedb-helpers#4821907', npmLock('0.8.21')],
    'a branch that is named after an issue': ['github:fork/realtimedb-helpers#123-ttl', npmLock('0.8.21')],
    'a branch that is named after a release': ['github:fork/helpers#0.9.5-backport', npmLock('0.8.21')],
    'an owner whose name begins with a number': ['42-voice/helpers', npmLock('0.8.21')],
    'a repository at an IP address': ['git@10.0.0.1:voice/helpers.git', npmLock('0.8.21')],
    'this package, left over from an earlier swap': [
      '^0.8.21',
      {
        'package-lock.json': JSON.stringify({ packages: { [`node_modules/${HELPERS}`]: ours } }),
        [`node_modules/${HELPERS}/package.json`]: JSON.stringify(ours)
      }
    ],
    'newer ones with --allow-newer': ['^1.0.0', npmLock('1.0.2'), '--allow-newer']
  };
  for (const [what, args] of Object.entries(accepted)) {
    it(`accepts ${what}`, async () => {
      const { code, isChanged, output } = await swap(...args);
      assert.deepEqual([code, isChanged], [0, true], output);
    });
  }
});
