'use strict';

// `npm run consumers` installs the result of a swap with pnpm itself.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { withOverride } = require('../../cli/swap/override');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';
const WORKSPACE = 'pnpm-workspace.yaml';
const NAME = 'jambonz-redis-native-0.8.100.tgz';
const SPEC = `file:vendor/${NAME}`;
const OURS = `"${HELPERS}": "${SPEC}"`;

const home = temporaryFolder('swap-pnpm-');
const tarball = path.join(home, NAME);
writeFiles(home, {
  'package/package.json': '{"name":"@jambonz/redis-native"}',
  'package/redis-native.linux-x64-gnu.node': ''
});
execFileSync('tar', ['-czf', tarball, '-C', home, 'package']);

function writeFiles(dir, files) {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    fs.writeFileSync(path.join(dir, name), text, 'latin1');
  }
}

/** Makes an app with a lock file of pnpm. `files()` returns all its files. */
function makeApp(manifest, given = {}) {
  const dir = fs.mkdtempSync(path.join(home, 'app-'));
  const text = JSON.stringify({ dependencies: { [HELPERS]: '^0.8.21' }, ...manifest }, null, 2);
  writeFiles(dir, { 'package.json': text, 'pnpm-lock.yaml': "lockfileVersion: '9.0'\n", ...given });
  const files = () =>
    Object.fromEntries(
      fs
        .readdirSync(dir, { recursive: true })
        .filter((name) => fs.statSync(path.join(dir, name)).isFile())
        .map((name) => [name, fs.readFileSync(path.join(dir, name), 'latin1')])
    );
  return { dir, files, swap: (...args) => runCommand(['swap', dir, '--yes', ...args]) };
}

/** Runs `swap --vendor` and `swap --undo`, and returns the output and the files in between. */
async function swapAndUndo(manifest, given) {
  const { files, swap } = makeApp(manifest, given);
  const original = files();
  const { code, stdout, stderr } = await swap('--vendor', tarball);
  assert.equal(code, 0, stderr);
  const swapped = files();
  await swap('--undo');
  assert.deepEqual(files(), original, '--undo restores every byte');
  return { output: inOneLine(stdout), swapped };
}

const pnpm = (version) => ({ packageManager: `pnpm@${version}` });

describe('swap puts the override where it is read by', () => {
  const installed = (text) => ({ 'node_modules/.modules.yaml': text });
  const OTHER = { [WORKSPACE]: 'overrides:\n  a: "1"\n' };
  const [MANIFEST, BOTH] = ['package.json', `package.json ${WORKSPACE}`];
  const APPS = {
    'pnpm 8, according to the lock file': [MANIFEST, {}, { 'pnpm-lock.yaml': "lockfileVersion: '6.0'\n" }],
    'pnpm 9': [MANIFEST, pnpm('9.15.9+sha512.abc')],
    'pnpm 9, according to node_modules': [MANIFEST, {}, installed('packageManager: pnpm@9.15.9\n')],
    'pnpm 10.4': [MANIFEST, pnpm('10.4.1')],
    'pnpm 10': [WORKSPACE, pnpm('10.34.10'), OTHER],
    'pnpm 10 with pnpm.overrides': [MANIFEST, { ...pnpm('10.34.10'), pnpm: { overrides: { a: '1' } } }],
    'pnpm 10 with resolutions': [MANIFEST, { ...pnpm('10.34.10'), resolutions: { a: '1' } }],
    'pnpm 12 with resolutions': [WORKSPACE, { ...pnpm('12.0.0'), resolutions: { a: '1' } }],
    'pnpm 12, according to node_modules': [WORKSPACE, {}, installed('{"packageManager": "pnpm@12.30.1",}')],
    'an unknown version': [BOTH, {}],
    'an unknown version that has overrides in its workspace file': [WORKSPACE, {}, OTHER]
  };
  for (const [title, [places, manifest, given]] of Object.entries(APPS)) {
    it(title, async () => {
      const { output, swapped } = await swapAndUndo(manifest, given);
      const { resolutions } = JSON.parse(swapped[MANIFEST]);
      assert.equal(resolutions?.[HELPERS], places.includes(MANIFEST) ? SPEC : undefined);
      if (places.includes(WORKSPACE)) assert.ok(swapped[WORKSPACE].includes(`overrides:\n  ${OURS}\n`));
      else assert.equal(swapped[WORKSPACE], undefined);
      // pnpm 9 rejects the file without it.
      assert.equal(/^packages: \[\.\]$/m.test(swapped[WORKSPACE]), places === BOTH);
      assert.equal(/version of pnpm is unknown/.test(output), places === BOTH);
    });
  }

  it('pnpm 9, if an earlier swap left a workspace file that pnpm 9 rejects', async () => {
    const earlier = 'file:vendor/jambonz-redis-native-0.8.99.tgz';
    const { files, swap } = makeApp(
      { ...pnpm('9.15.9'), dependencies: { [HELPERS]: earlier } },
      { [WORKSPACE]: `overrides:\n  "${HELPERS}": "${earlier}"\n` }
    );
    await swap('--vendor', tarball);
    assert.equal(files()[WORKSPACE], undefined);
    assert.equal(JSON.parse(files()['package.json']).resolutions[HELPERS], SPEC);
  });
});

describe('the override in pnpm-workspace.yaml', () => {
  /** `+` marks the lines that swap has to add. */
  const EDITED = {
    'no overrides': ['packages:', '- .', 'allowBuilds: [', '  a', ']', '+overrides:', `+  ${OURS}`],
    'only a comment': ['# overrides:', '+overrides:', `+  ${OURS}`],
    'entries indented by four': ['overrides:', `+    ${OURS}`, '    a: "1"', 'packages:', '  - .'],
    'an empty line before the entries': ['overrides:', `+    ${OURS}`, '', '    a: "1"'],
    comments: ['overrides: # why', `+   ${OURS}`, '# a', '  # b', "   '@a/b>c@1': 2 # c"],
    'a quoted key': ['"overrides" :', `+ ${OURS}`, ' a: "1"'],
    'an empty section': ['overrides: # none', `+  ${OURS}`, 'packages: [.]'],
    'a document marker': ['---', 'packages: [.]', '+overrides:', `+  ${OURS}`],
    'the helpers in a catalog': ['catalog:', `  "${HELPERS}": ^0.8.21`, '+overrides:', `+  ${OURS}`]
  };
  const SAVED = {
    LF: (lines) => `${lines.join('\n')}\n`,
    CRLF: (lines) => `${lines.join('\r\n')}\r\n`,
    'a byte-order mark': (lines) => `\xEF\xBB\xBF${lines.join('\n')}\n`,
    'no final newline': (lines) => lines.join('\n')
  };
  for (const [title, lines] of Object.entries(EDITED)) {
    it(`is added, replaced and removed in a file with ${title}`, () => {
      for (const [form, save] of Object.entries(SAVED)) {
        const before = save(lines.filter((line) => !line.startsWith('+')));
        const after = save(lines.map((line) => line.replace(/^\+/, '')));
        assert.equal(withOverride(before, SPEC), after, form);
        assert.equal(withOverride(withOverride(before, 'file:older.tgz'), SPEC), after, form);
        assert.equal(withOverride(after, undefined), before, form);
      }
    });
  }

  it('is not added to a file of any other form', () => {
    const forms = [
      'overrides: { a: "1" }\n',
      'overrides:\n  { a: "1" }\n',
      '{ "packages": ["."] }\n',
      'overrides: &shared\n  a: "1"\n',
      '<<: { overrides: { a: "1" } }\n',
      `overrides:\n  "${HELPERS}":\n    ^0.8.21\n`,
      `overrides:\n  "${HELPERS}": &range ^0.8.21\n  a: *range\n`,
      'overrides:\n\ta: "1"\n',
      'packages: [.]\n...\n',
      '  packages: [.]\n',
      Buffer.from('\uFEFFpackages: [.]\n', 'utf16le').toString('latin1')
    ];
    for (const text of forms) assert.equal(withOverride(text, SPEC), undefined, text);
  });

  it('is printed if it cannot be added, and accepted once the user has added it', async () => {
    const { dir, files, swap } = makeApp(pnpm('12.0.0'), { [WORKSPACE]: 'overrides: { a: "1" }\n' });
    const original = files();
    const refused = await swap('--vendor', tarball);
    assert.equal(refused.code, 2);
    assert.ok(refused.stderr.includes(`\noverrides:\n  ${OURS}\n`), refused.stderr);
    assert.deepEqual(files(), original);

    const byHand = `overrides: { a: "1", ${OURS} }\n`;
    writeFiles(dir, { [WORKSPACE]: byHand });
    assert.equal((await swap('--vendor', tarball)).code, 0);
    assert.equal(files()[WORKSPACE], byHand);
    assert.match(inOneLine((await swap('--undo')).stderr), /Remove \S+ from its overrides/);
    writeFiles(dir, { [WORKSPACE]: original[WORKSPACE] });
    await swap('--undo');
    assert.deepEqual(files(), original);
  });
});

describe('the image of a pnpm app', () => {
  const COPY = `COPY ${WORKSPACE} ./${WORKSPACE}`;
  const dockerfile = (copied, install = 'pnpm install --frozen-lockfile') =>
    `FROM node:24\nWORKDIR /app\nCOPY package.json ${copied} ./\nRUN ${install}\nCOPY . .\n`;

  it('gets pnpm-workspace.yaml for each install that lacks it', async () => {
    const { swapped } = await swapAndUndo(pnpm('12.0.0'), {
      Dockerfile: dockerfile('pnpm-lock.yaml'),
      'Dockerfile.glob': dockerfile('pnpm-*.yaml'),
      'Dockerfile.npm': dockerfile('', 'npm install'),
      '.dockerignore': '*.yaml\n!pnpm-lock.yaml\n'
    });
    assert.match(swapped.Dockerfile, new RegExp(`\nCOPY vendor ./vendor\n#.*\n${COPY}\nRUN pnpm`));
    for (const name of ['Dockerfile.glob', 'Dockerfile.npm'])
      assert.ok(!swapped[name].includes(WORKSPACE), name);
    assert.ok(swapped['.dockerignore'].endsWith(`\n!${WORKSPACE}\n`));
  });

  it('gets it without --vendor, too', async () => {
    const { files, swap } = makeApp(pnpm('12.0.0'), { Dockerfile: dockerfile('pnpm-lock.yaml') });
    await swap();
    assert.ok(files().Dockerfile.includes(`${COPY}\nRUN pnpm`));
  });

  it('does not get it if the override is in package.json', async () => {
    const { swapped } = await swapAndUndo(pnpm('9.15.9'), { Dockerfile: dockerfile('pnpm-lock.yaml') });
    assert.ok(!swapped.Dockerfile.includes(WORKSPACE));
  });

  it("keeps the user's own lines for that file after --undo", async () => {
    await swapAndUndo(pnpm('12.0.0'), {
      [WORKSPACE]: 'allowBuilds:\n  a: true\n',
      Dockerfile: dockerfile('pnpm-lock.yaml').replace('RUN', `${COPY}\nRUN`),
      '.dockerignore': `*.yaml\n!${WORKSPACE}\n`
    });
  });

  it('is reported by the verification if it lacks the file, and by --undo if it names the deleted file', async () => {
    const { dir, swap } = makeApp(pnpm('12.0.0'));
    await swap('--vendor', tarball);
    writeFiles(dir, { Dockerfile: dockerfile('pnpm-lock.yaml') });
    const verification = inOneLine((await swap()).stdout);
    assert.ok(
      verification.includes(`WARNING Dockerfile:4: this install fails without ${WORKSPACE}`),
      verification
    );
    assert.ok(verification.includes('WARNING Dockerfile:4: this install fails without the folder vendor/'));
    writeFiles(dir, { Dockerfile: dockerfile(WORKSPACE) });
    assert.match(
      inOneLine((await swap('--undo')).stdout),
      /Dockerfile names pnpm-workspace.yaml, which is deleted/
    );
  });
});
