'use strict';

// An app may install its own copy of the helpers from a URL that has a token.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { withoutPasswords, withoutTokens } = require('../../cli/terminal/hidden-passwords');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';
const URLS = [
  'git+https://me:s3cret@example.org/h.git',
  'git+https://s3cret@example.org/h.git',
  'https://example.org/h.tgz?token=s3cret',
  'https://example.org/F/feed/auth/s3cret/npm/h/-/h.tgz'
];

function appWith(manifest) {
  const dir = temporaryFolder('swap-tokens-');
  const app = {
    read: (name) => fs.readFileSync(path.join(dir, name), 'utf8'),
    write: (name, text) => fs.writeFileSync(path.join(dir, name), text),
    save: (value) => fs.writeFileSync(path.join(dir, 'package.json'), JSON.stringify(value)),
    range: () => JSON.parse(app.read('package.json')).dependencies[HELPERS],
    git: (...args) =>
      execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.org', ...args], {
        cwd: dir,
        stdio: 'pipe'
      }),
    commit() {
      for (const args of [['init'], ['add', '--all'], ['commit', '-m', 'next']]) app.git(...args);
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
  const folder = (rest) => `.pnpm/@jambonz+h@https+++${rest}/node_modules/${HELPERS}`;
  for (const rest of [
    'me+s3cret@example.org+h.tgz',
    'example.org+h.tgz+token=s3cret',
    'dl.cloudsmith.io+s3cret+acme+voice+raw+files+h.tgz'
  ])
    assert.equal(withoutPasswords(folder(rest)), folder('***'));
});

describe('other places of a token in a URL', { concurrency: 2 }, () => {
  for (const url of [
    'https://npm.fury.io/s3cret/acme/h/-/h.tgz',
    'https://npm-proxy.fury.io/s3cret/acme/h/-/h.tgz',
    'https://repo.fury.io/s3cret/acme/h/-/h.tgz',
    'https://dl.cloudsmith.io/s3cret/acme/voice/raw/files/h.tgz',
    'https://packagecloud.io/priv/s3cret/acme/voice/h.tgz',
    'git+ssh://me:s3cret@example.org/h.git',
    `patch:${HELPERS}@https%3A//s3cret@example.org/h.tgz#~/one.patch`
  ]) {
    it(`swap neither prints nor saves that of ${url}`, async () => {
      const app = appWith(dependingOn(url));
      const packages = { [`node_modules/${HELPERS}`]: { version: '0.8.21', resolved: url } };
      app.write('package-lock.json', JSON.stringify({ packages }));
      const { output } = await app.swap();
      assert.ok(output.includes(url.replace(/(?:me:)?s3cret/, '***')), output);
      assert.doesNotMatch(output + app.read('redis-native-undo.json'), /s3cret/);
    });
  }

  it('leaves a URL without a token as it is', () => {
    for (const url of [
      'https://dl.cloudsmith.io/public/acme/voice/raw/files/h.tgz',
      'https://dl.cloudsmith.io/basic/acme/voice/raw/files/h.tgz',
      'https://packagecloud.io/acme/voice/npm/h/-/h.tgz',
      'https://www.myget.org/F/feed/npm/h/-/h.tgz',
      'git+https://git.fury.io/acme/h.git',
      'git+https://example.org/auth/helpers/h.git',
      'git+ssh://git@example.org:acme/h.git'
    ])
      assert.equal(withoutPasswords(url), url);
  });
});

it('an undo refuses the URL as it was printed, without its token', async () => {
  const app = appWith(dependingOn(URLS[1]));
  await app.swap();
  const [printed] = /git\+\S+/.exec((await app.swap('--undo')).output);
  assert.equal((await app.swap('--undo', '--spec', printed)).code, 2);
  await app.swap('--undo', '--spec', URLS[1]);
  assert.equal(app.range(), URLS[1]);
});

it('an undo asks for no URL that package.json still has', async () => {
  const app = appWith({ ...dependingOn('^0.8.21'), resolutions: { [HELPERS]: URLS[1] } });
  const before = app.read('package.json');
  await app.swap();
  await app.swap('--undo');
  assert.equal(app.read('package.json'), before);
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

    it('does not save it, and an undo asks for it if git has another range', async () => {
      const app = appWith(dependingOn('^0.8.21'));
      app.commit();
      app.save({ ...dependingOn(url), overrides: { [HELPERS]: url } });
      await app.swap();
      assert.doesNotMatch(app.read('redis-native-undo.json'), /s3cret/);

      const { code, output } = await app.swap('--undo');
      assert.equal(code, 2);
      assert.match(output, /example\.org.* --spec URL/);
      await app.swap('--undo', '--spec', url);
      assert.equal(app.range(), url);
    });

    it('an undo does not take a URL from git that only looks the same', async () => {
      const app = appWith(dependingOn(url.replace('s3cret', 'earlier')));
      app.commit();
      app.save(dependingOn(url));
      await app.swap();
      assert.match((await app.swap('--undo')).output, /--spec URL/);
    });

    it("an undo without git restores the app's override from --spec", async () => {
      const app = appWith({ ...dependingOn(url), packageManager: 'pnpm@11.0.0' });
      const workspace = `overrides:\n  '${HELPERS}': '${url}' # our fork\n`;
      app.write('pnpm-workspace.yaml', workspace);
      app.write('pnpm-lock.yaml', "lockfileVersion: '9.0'\n");
      await app.swap();
      assert.doesNotMatch(app.read('redis-native-undo.json'), /s3cret/);
      await app.swap('--undo', '--spec', url);
      assert.deepEqual([app.range(), app.read('pnpm-workspace.yaml')], [url, workspace]);
    });

    it('an undo follows an upgrade that was merged after the swap', async () => {
      const app = appWith(dependingOn(`${url}#v0.8.21`));
      app.commit();
      app.git('checkout', '-b', 'release');
      app.save(dependingOn(`${url}#v0.8.25`));
      app.commit();
      app.git('checkout', '-');
      await app.swap();
      app.commit();
      app.git('merge', '--no-edit', '--strategy=ours', 'release');
      await app.swap('--undo');
      assert.equal(app.range(), `${url}#v0.8.25`);
    });

    it('an undo restores it, and prints a command that works without it', async () => {
      const app = appWith(dependingOn(url));
      app.commit();
      await app.swap();
      assert.doesNotMatch(app.read('redis-native-undo.json'), /s3cret/);
      const { output } = await app.swap('--undo');
      assert.equal(app.range(), url);
      assert.doesNotMatch(output, /s3cret/);
      assert.match(output, /Now run: npm install\s*$/);
    });
  });
}

describe('an app with resolutions', { concurrency: 2 }, () => {
  function yarnApp(range, resolution) {
    const resolutions = { [HELPERS]: resolution };
    const app = appWith({ ...dependingOn(range), resolutions, packageManager: 'yarn@1.22.22' });
    app.write('yarn.lock', '# yarn lockfile v1\n');
    return { ...app, manifest: () => JSON.parse(app.read('package.json')) };
  }

  it('can be swapped again after a merge has restored only the dependency', async () => {
    const app = yarnApp('^0.8.21', '^0.8.22');
    await app.swap();
    app.save({ ...app.manifest(), ...dependingOn('^0.8.21') });
    assert.equal((await app.swap()).code, 0);
    await app.swap('--undo');
    assert.equal(app.manifest().resolutions[HELPERS], '^0.8.22');
  });

  it('gets both URLs back from git if they differ only in their queries', async () => {
    const urls = ['https://example.org/h.tgz?v=21', 'https://example.org/h.tgz?v=25'];
    const app = yarnApp(...urls);
    app.commit();
    await app.swap();
    await app.swap('--undo');
    assert.deepEqual([app.range(), app.manifest().resolutions[HELPERS]], urls);
  });

  it('keeps its range if --spec supplies the URL of the resolution', async () => {
    const app = yarnApp('^0.8.21', URLS[1]);
    const before = app.manifest();
    await app.swap();
    await app.swap('--undo', '--spec', URLS[1]);
    assert.deepEqual(app.manifest(), before);
  });

  it('is warned if an undo cannot restore the URL of the resolution', async () => {
    const app = yarnApp('^0.8.21', URLS[1]);
    await app.swap();
    const { output } = await app.swap('--undo', '--spec', '^0.8.21');
    assert.match(output, /resolutions had git\+https:\/\/\*{3}@example\.org\/h\.git/);
  });
});

it("a query that only names an archive's commit stays visible", () => {
  const url = 'https://example.org/archive.tgz?sha=v0.8.21';
  assert.equal(withoutTokens(url), url);
  assert.equal(withoutTokens(`${url}&private_token=s3cret`), 'https://example.org/archive.tgz?***');
});
