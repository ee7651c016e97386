'use strict';

// An app may install its own copy of the helpers from a URL that has a token.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { withoutPasswords } = require('../../cli/terminal/hidden-passwords');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';
const URLS = [
  'git+https://me:s3cret@example.org/h.git',
  'git+https://s3cret@example.org/h.git',
  'https://example.org/h.tgz?token=s3cret'
];

function appWith(manifest) {
  const dir = temporaryFolder('swap-tokens-');
  const app = {
    read: (name) => fs.readFileSync(path.join(dir, name), 'utf8'),
    save: (value) => fs.writeFileSync(path.join(dir, 'package.json'), JSON.stringify(value)),
    range: () => JSON.parse(app.read('package.json')).dependencies[HELPERS],
    commit() {
      for (const args of [['init'], ['add', '--all'], ['commit', '-m', 'next']])
        execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.org', ...args], {
          cwd: dir,
          stdio: 'pipe'
        });
    },
    async swap(...args) {
      const { code, stdout, stderr } = await runCommand(['swap', dir, '--yes', ...args]);
      return { code, output: inOneLine(stdout + stderr) };
    }
  };
  app.save(manifest);
  return app;
}

const dependingOn = (range) => ({ dependencies: { [HELPERS]: range } });

it("hides a token in the name of pnpm's folder, which the verification prints", () => {
  const folder = (user) => `.pnpm/@jambonz+h@https+++${user}@example.org+h.tgz/node_modules/${HELPERS}`;
  assert.equal(withoutPasswords(folder('me+s3cret')), folder('***'));
});

it('keeps JSON valid that quotes a URL with a query', () => {
  const json = JSON.stringify(`see "${URLS[2]}" first`);
  assert.equal(JSON.parse(withoutPasswords(json)), 'see "https://example.org/h.tgz?***" first');
});

for (const url of URLS) {
  describe(`swap and the token of ${url}`, { concurrency: 2 }, () => {
    const apps = {
      'the dependency': [dependingOn(url)],
      'a refused version': [dependingOn(`${url}#v9.0.0`)],
      'an override': [{ ...dependingOn('^0.8.21'), overrides: { [HELPERS]: url } }],
      'another dependency on the same line': [{ dependencies: { [HELPERS]: '^0.8.21', other: url } }],
      '--spec': [dependingOn('^0.8.21'), '--spec', url]
    };
    for (const [where, [manifest, ...flags]] of Object.entries(apps)) {
      it(`does not print it from ${where}`, async () => {
        const { output } = await appWith(manifest).swap('--dry-run', ...flags);
        assert.match(output, /example\.org/);
        assert.doesNotMatch(output, /s3cret/);
      });
    }

    it('an undo restores it, and prints a command that works without it', async () => {
      const app = appWith(dependingOn(url));
      app.commit();
      await app.swap();
      const { output } = await app.swap('--undo');
      assert.equal(app.range(), url);
      assert.doesNotMatch(output, /s3cret/);
      assert.match(output, /Now run: npm install\s*$/);
    });
  });
}
