'use strict';

// `setup --update` in folders that earlier builds wrote and operators edited. No server runs.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { LONG } = require('../support/long-tests');
const { inOneLine, runCommand } = require('../support/run-command');
const { COMMITS, WITHOUT_DELAY, writeFolder } = require('./earlier-builds');

const HOSTS = ['127.0.0.41', '127.0.0.42', '127.0.0.43'];
const TEMPLATE = fs.readFileSync(path.join(__dirname, '../../docs/operations/compose.yaml'), 'utf8');
const [DELAY] = /^ {4}entrypoint: .*\n {4}command: .*\n/m.exec(TEMPLATE);

const sha256 = (text) => createHash('sha256').update(text).digest('hex');
const hashed = (text) => text.replace(/ >(\w+)/g, (_, password) => ` #${sha256(password)}`);
const fromWindows = (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;

function folderOf(commit) {
  const cwd = temporaryFolder('update-');
  writeFolder(commit, cwd, { hosts: HOSTS.map((host) => `${host}:1`), compose: true });
  const read = (name) => fs.readFileSync(path.join(cwd, name), 'utf8');
  const names = () =>
    fs.readdirSync(cwd, { recursive: true }).filter((name) => fs.statSync(path.join(cwd, name)).isFile());

  return {
    cwd,
    read,
    contents: () => Object.fromEntries(names().map((name) => [name, read(name)])),
    edit(pattern, change) {
      for (const name of names().filter((one) => pattern.test(one)))
        fs.writeFileSync(path.join(cwd, name), change(read(name)));
    },
    async setup(...args) {
      const { code, stdout, stderr } = await runCommand(['setup', ...args], { cwd });
      assert.doesNotMatch(stdout + stderr, /[\da-f]{48}/);
      return { code, stdout, text: inOneLine(stdout + stderr) };
    }
  };
}

describe('setup --update and the restart delay', () => {
  for (const commit of COMMITS) {
    const options = commit === WITHOUT_DELAY.at(-1) ? {} : LONG;
    it(`adds it once, and keeps the image: ${commit.slice(0, 7)}`, options, async () => {
      const { edit, read, setup } = folderOf(commit);
      edit(/compose/, (text) => text.replace('redis:8.8', 'valkey/valkey:9'));
      edit(/compose/, (text) => text.replaceAll('redis-server', 'valkey-server'));
      edit(/42.*compose/, (text) => fromWindows(text.replaceAll('\n', ' \n').trimEnd()));

      const { code, text } = await setup('--update');
      assert.deepEqual([code, /servers\.sh restart/.test(text)], [0, WITHOUT_DELAY.includes(commit)]);
      assert.match((await setup('--update')).text, /current scripts and settings\. Next: \S+ install $/);
      for (const host of HOSTS) {
        const services = read(`${host}/compose.yaml`).replace(/ +$/gm, '');
        assert.equal(services.split(DELAY.replace('redis-server', 'valkey-server')).length, 2);
        assert.equal(services.match(/^ +command:/gm).length, 2);
        assert.match(services, /^# .*image: valkey\/valkey:9$/ms);
      }
    });
  }

  it('keeps an edited file, and prints the missing lines', async () => {
    const { edit, read, setup } = folderOf(WITHOUT_DELAY.at(-1));
    edit(/42.*compose/, (text) => text.replace('--dir /data', '$& --loglevel verbose # sleep 10'));
    edit(/42.*compose/, (text) => text.replace('/etc/redis/sentinel.conf', 'sleep 5; $&'));
    edit(/42.*compose/, (text) => text.replace(/^volumes:/m, '  backup:\n    command: sleep 3600\n\n$&'));
    edit(/42.*compose/, (text) => text.replace(/^ {4}tmpfs/m, '    healthcheck:\n      test: sleep 1\n$&'));
    const edited = read('127.0.0.42/compose.yaml');

    const { code, stdout, text } = await setup('--update');
    assert.deepEqual([code, read('127.0.0.42/compose.yaml')], [0, edited]);
    assert.match(text, /WARNING .*127\.0\.0\.42\/compose\.yaml/);
    assert.doesNotMatch(text, /current scripts and settings|41\/compose/);
    assert.ok(stdout.includes(DELAY));
  });
});

it("setup --update keeps the operator's own configuration files", async () => {
  const { cwd, read, setup } = folderOf(COMMITS.at(-1));
  const dropIn = '[Service]\nLimitNOFILE=100000\n';
  fs.writeFileSync(path.join(cwd, HOSTS[0], 'override.conf'), dropIn);

  assert.deepEqual([(await setup('--update')).code, read(`${HOSTS[0]}/override.conf`)], [0, dropIn]);
});

it('setup --update reads and changes the last of repeated directives', async () => {
  const { edit, read, setup } = folderOf(COMMITS.at(-1));
  edit(/41.*redis\.conf/, (text) => `${text}TLS-PORT 2\nrepl-diskless-sync-delay 0\n`);

  assert.equal((await setup('--update')).code, 0);
  assert.match(read(`${HOSTS[0]}/server.env`), /^TLS_PORT=2$/m);
  assert.match(read(`${HOSTS[0]}/redis/redis.conf`), /\nrepl-diskless-sync-delay 1\n$/);
});

describe('setup --update and the passwords', () => {
  const withPasswords = ({ read }) => ['proxy/haproxy.cfg', `${HOSTS[2]}/server.env`].map(read).join('');
  const passwordsIn = (text) => text.match(/(?<=PASSWORD |REDISCLI_AUTH=)\S+/g);

  for (const [name, change, options] of [
    [
      'hashed and quoted by CONFIG REWRITE',
      (text) => hashed(text).replace(/^(masterauth|replica-announce-ip) (.*)/gm, '$1 "$2"')
    ],
    [
      'indented, with tabs and from Windows',
      (text) => fromWindows(text.replace(/^(\w+) /gm, '  $1\t')),
      LONG
    ],
    ['in quotation marks', (text) => text.replace(/ (>\w+)/g, ' "$1"'), LONG],
    ['in quotation marks after >', (text) => text.replace(/ >(\w+)/g, ' >"$1"')],
    ['after USER', (text) => text.replace(/^user /gm, 'USER '), LONG],
    ['after a removed one', (text) => text.replace(/ >/g, ' >earlier resetpass >'), LONG],
    ['after a deleted one', (text) => text.replace(/ >\w+/g, ' >earlier$& <earlier'), LONG]
  ]) {
    it(`reads them if they are ${name}`, options ?? {}, async () => {
      const folder = folderOf(COMMITS.at(-1));
      const before = passwordsIn(withPasswords(folder));
      folder.edit(/\.conf$/, change);
      // An earlier update has generated these.
      folder.edit(/server\.env|haproxy\.cfg/, (text) => text.replace(/[\da-f]{48}/g, 'invented'));

      assert.equal((await folder.setup('--update')).code, 0);
      assert.deepEqual([before.length, passwordsIn(withPasswords(folder))], [3, before]);
      assert.match(folder.read('servers.sh'), /^SERVERS='127\.0\.0\.41 /m);
    });
  }

  it('quotes one with special characters for the shell', async () => {
    const password = `a$b 'c'#$&`;
    const { cwd, edit, setup } = folderOf(COMMITS.at(-1));
    edit(/\.conf$/, (text) => text.replace(/(?<=^user operator on )>\w+/m, () => `">${password}"`));

    assert.equal((await setup('--update')).code, 0);
    const script = `. ./${HOSTS[0]}/server.env; printf %s "$REDISCLI_AUTH"`;
    assert.equal(execFileSync('sh', ['-c', script], { cwd, encoding: 'utf8' }), password);
  });

  for (const args of [['--update'], ['--renew'], ['--replace', HOSTS[1], '127.0.0.44']]) {
    it(`changes nothing if it cannot read one: ${args[0]}`, args[0] === '--update' ? {} : LONG, async () => {
      const { contents, edit, setup } = folderOf(WITHOUT_DELAY.at(-1));
      edit(/sentinel\.conf/, (text) => text.replace(/(?<=^user app on )>\w+/m, `#${sha256('unknown')}`));
      const before = contents();

      const { code, text } = await setup(...args);
      assert.match(text, /Nothing was changed\. .*user app in 127\.0\.0\.41\/sentinel\/sentinel\.conf/);
      assert.deepEqual([code, contents()], [2, before]);
    });
  }
});
