'use strict';

// `setup --update` in folders that this build or an earlier one wrote, and that operators edited. No server runs.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { X509Certificate, createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { createCa } = require('../../cli/setup/certificates');
const { LONG, longOnly } = require('../support/long-tests');
const { COMMITS, CURRENT, WITHOUT_DELAY, optionsFor, unlessInHistory } = require('./earlier-builds');
const { HOSTS, assertRefused, folderOf } = require('./edited-folder');

const TEMPLATE = fs.readFileSync(path.join(__dirname, '../../docs/operations/compose.yaml'), 'utf8');
const [DELAY] = /^ {4}entrypoint: .*\n {4}command: .*\n/m.exec(TEMPLATE);

const sha256 = (text) => createHash('sha256').update(text).digest('hex');
const hashed = (text) => text.replace(/ >(\w+)/g, (_, password) => ` #${sha256(password)}`);
const fromWindows = (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;

describe('setup --update and the restart delay', () => {
  for (const commit of COMMITS) {
    const options = optionsFor(commit, WITHOUT_DELAY.at(-1));
    it(`adds it once, and keeps the image: ${commit.slice(0, 7)}`, options, async () => {
      const { edit, read, setup } = folderOf({ commit });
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

  it('keeps an edited file, and prints the missing lines', {
    skip: unlessInHistory(WITHOUT_DELAY.at(-1))
  }, async () => {
    const { edit, read, setup } = folderOf({ commit: WITHOUT_DELAY.at(-1) });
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

  for (const [name, line, seconds] of [
    ['a raised down-after-milliseconds', 'sentinel down-after-milliseconds mymaster 15000', 22],
    ['the default of down-after-milliseconds', '', 37]
  ]) {
    it(`prints a longer one for ${name}, and then accepts it`, async () => {
      const { edit, setup } = folderOf();
      edit(/42.*sentinel\.conf/, (text) => text.replace(/^sentinel down-after.*/m, line));

      const { stdout, text } = await setup('--update');
      assert.match(text, /WARNING .*down-after-milliseconds/);
      assert.ok(stdout.includes(DELAY.replace('sleep 10', `sleep ${seconds}`)), stdout);

      edit(/compose/, (yaml) => yaml.replace('sleep 10', `sleep ${seconds}`));
      assert.doesNotMatch((await setup('--update')).text, /WARNING/);
    });
  }
});

describe('setup --update and a folder that it would misread', () => {
  const copyServer = ({ cwd }, name) =>
    fs.cpSync(path.join(cwd, HOSTS[0]), path.join(cwd, name), { recursive: true });

  for (const name of [`${HOSTS[0]}.bak`, '0-saved']) {
    it(`names a copy of a server's folder: ${name}`, async () => {
      const folder = folderOf();
      copyServer(folder, name);
      await assertRefused(folder, new RegExp(`The folder ${name} `));
    });
  }

  it('names a copy of a server that has been replaced since', async () => {
    const folder = folderOf();
    copyServer(folder, 'saved');
    folder.edit(/^saved.*\.conf/, (text) => text.replaceAll(HOSTS[0], '127.0.0.40'));
    await assertRefused(folder, /The folder saved /);
  });

  it("accepts a server's folder that was only renamed", async () => {
    const { cwd, read, setup } = folderOf();
    fs.renameSync(path.join(cwd, HOSTS[2]), path.join(cwd, 'third'));

    assert.equal((await setup('--update')).code, 0);
    assert.ok(read('servers.sh').includes(`SERVERS='${HOSTS.join(' ')}'`));
  });

  for (const [kind, line] of [
    ['redis', 'tls-port 1 # the default'],
    ['sentinel', 'tls-port 2000l'],
    ['redis', `replica-announce-ip ${HOSTS[1]} # zone b`]
  ]) {
    it(`names the line "${line}" of ${kind}.conf`, async () => {
      const folder = folderOf();
      folder.edit(new RegExp(`42.*${kind}\\.conf`), (text) => `${text}${line}\n`);
      await assertRefused(folder, new RegExp(`"${line}" in ${HOSTS[1]}/${kind}/${kind}\\.conf`));
    });
  }
});

describe('setup and the bytes of a file', () => {
  const BINARY = Buffer.from([0x30, 0x82, 0x02, 0x0d, 0x0a, 0xff]);
  const bytesOf = ({ cwd }, name) => fs.readFileSync(path.join(cwd, name));
  function write({ cwd }, name, bytes) {
    fs.mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
    fs.writeFileSync(path.join(cwd, name), bytes);
  }

  it("keeps the operator's own files", async () => {
    const folder = folderOf();
    const own = {
      'backup.key': BINARY,
      'notes.yaml': fromWindows('a: b\n'),
      'staging.env': fromWindows('A=b\n'),
      'old-proxies': fromWindows('a\n'),
      'saved/redis.conf': 'SLAVEOF  a 1\n',
      'saved.crt/ca.crt': fromWindows('a\n'),
      'servers.sh.new': 'a draft\n',
      [`${HOSTS[0]}/override.conf`]: fromWindows('[Service]\nLimitNOFILE=100000\n'),
      [`${HOSTS[0]}/redis/redis.conf.new`]: 'a draft\n',
      [`${HOSTS[0]}/redis/tls/other.crt`]: BINARY
    };
    for (const [name, bytes] of Object.entries(own)) write(folder, name, bytes);
    fs.symlinkSync('missing', path.join(folder.cwd, 'link.key'));

    assert.equal((await folder.setup('--update')).code, 0);
    for (const [name, bytes] of Object.entries(own))
      assert.deepEqual(bytesOf(folder, name), Buffer.from(bytes), name);
  });

  for (const commit of [CURRENT, ...COMMITS]) {
    const options = optionsFor(commit, CURRENT);
    it(`converts the line ends of the deployment's files: ${commit.slice(0, 7)}`, options, async () => {
      const folder = folderOf({ commit });
      for (const name of ['proxies', 'tls.env', `${HOSTS[0]}/revisions`]) write(folder, name, '# a\n');
      assert.equal((await folder.setup('--update')).code, 0);
      const before = folder.contents();
      folder.edit(/^(?!\.gitignore|.*42)/, fromWindows);
      folder.edit(/42/, (text) => text.replaceAll('\n', '\r'));

      assert.equal((await folder.setup('--update')).code, 0);
      assert.deepEqual(folder.contents(), before);
    });
  }

  it('keeps a key of the deployment that is not text', async () => {
    const folder = folderOf();
    write(folder, 'ca.key', BINARY);
    assert.deepEqual([(await folder.setup('--update')).code, bytesOf(folder, 'ca.key')], [0, BINARY]);
  });

  it('keeps characters in any encoding when it edits a file', async () => {
    const folder = folderOf();
    const lines = Buffer.concat([Buffer.from('# Zürich\n', 'latin1'), Buffer.from('syslog-ident voilà💀\n')]);
    const names = [`${HOSTS[0]}/redis/redis.conf`, `${HOSTS[0]}/compose.yaml`, 'app.env'];
    for (const name of names)
      write(folder, name, Buffer.concat([lines, Buffer.from(folder.read(name).replaceAll('\n', '\r\n'))]));

    assert.equal((await folder.setup('--update')).code, 0);
    for (const name of names) {
      assert.deepEqual(bytesOf(folder, name).subarray(0, lines.length), lines, name);
      assert.doesNotMatch(folder.read(name), /\r/);
    }
  });

  it('names a file that it has to edit but that is not text, and continues once it is', async () => {
    const folder = folderOf();
    const variables = folder.read('app.env');
    const utf16 = Buffer.from(fromWindows(variables), 'utf16le');
    write(folder, 'tls.env', utf16);

    const { code, text } = await folder.setup('--replace', HOSTS[1], '127.0.0.44');
    assert.match(text, /tls\.env .*UTF-8/);
    assert.deepEqual([code, bytesOf(folder, 'tls.env')], [2, utf16]);

    write(folder, 'tls.env', variables);
    assert.equal((await folder.setup('--replace', HOSTS[1], '127.0.0.44')).code, 0);
    for (const name of ['app.env', 'tls.env']) assert.match(folder.read(name), /127\.0\.0\.44:/);
  });
});

describe('setup and a damaged source', () => {
  const REPLACE = ['--replace', HOSTS[1], '127.0.0.44'];
  const CHANGES = [['--update'], ...longOnly(['--renew'], REPLACE)];
  const toUtf16 = (text) => Buffer.from(`\uFEFF${text}`, 'utf16le');
  const overLimit = (text) => text + '# a comment\n'.repeat(90_000);

  /** Damages one file at a time, in a folder whose scripts an update would replace. */
  async function assertEachRefused(damages) {
    const folder = folderOf();
    folder.edit(/^servers\.sh$/, (text) => `${text}# an earlier build\n`);
    for (const [n, [name, damage, reason]] of damages.entries()) {
      const file = path.join(folder.cwd, name);
      const original = folder.read(name);
      fs.writeFileSync(file, damage(original));
      // All three options share the checks, so the other two are tried once.
      for (const args of n === 0 ? CHANGES : [['--update']])
        await assertRefused(folder, new RegExp(`${name} ${reason}`), args);
      fs.writeFileSync(file, original);
    }
  }

  it('keeps the copies of a ca.crt that is not PEM', () =>
    assertEachRefused(
      [
        () => '',
        toUtf16,
        (pem) => new X509Certificate(pem).raw,
        (pem) => pem + pem.slice(0, 200),
        ...longOnly(
          (pem) => pem.trimEnd() + pem,
          (pem) => pem.replace(/\n.{64}/, ''),
          (pem) => pem.replace(/^/gm, '  ')
        )
      ].map((damage) => ['ca.crt', damage, `must have .*PEM.*Restore it from ${HOSTS[0]}/redis/tls/ca.crt`])
    ));

  it('accepts another CA only beside the current one, or for new certificates', async () => {
    const folder = folderOf();
    const [current, other] = [folder.read('ca.crt'), createCa()];
    folder.edit(/^ca\.crt$/, () => other.crt);
    await assertRefused(folder, /ca\.crt lacks the CA of 127\.0\.0\.41\/redis\/tls\/redis\.crt/);

    // A bundle may be larger than the limit for settings, and may have text that OpenSSL skips.
    const skipped = [other.crt.replace(/^/gm, '# '), other.crt.replaceAll('CERTIFICATE', '$& REQUEST')].join(
      '\n'
    );
    const bundle = `# Zürich\n${skipped}${other.crt.repeat(2500)}${current}`;
    folder.edit(/^ca\.crt$/, () => bundle);
    assert.ok(bundle.length > 2 ** 20);
    assert.deepEqual([(await folder.setup('--update')).code, folder.read('proxy/ca.crt')], [0, bundle]);

    folder.edit(/^ca\.crt$/, () => other.crt);
    folder.edit(/^ca\.key$/, () => other.key);
    assert.deepEqual([(await folder.setup('--renew')).code, folder.read('proxy/ca.crt')], [0, other.crt]);
  });

  const SETTINGS = [
    `${HOSTS[1]}/redis/redis.conf`,
    `${HOSTS[0]}/server.env`,
    'app.env',
    ...longOnly(`${HOSTS[2]}/sentinel/sentinel.conf`, `${HOSTS[2]}/compose.yaml`, 'operator.env')
  ];
  it('names a file in UTF-16', () =>
    assertEachRefused(SETTINGS.map((name) => [name, toUtf16, 'is not text in UTF-8'])));

  it('names a file above the size limit', () =>
    assertEachRefused(SETTINGS.map((name) => [name, overLimit, 'is larger than 1 MiB'])));

  it('restores an emptied server.env from the others, and does not guess if all are empty', async () => {
    const folder = folderOf();
    folder.edit(/server\.env/, (text) => text.replace('ACCOUNT=redis', 'export ACCOUNT="valkey" # ours'));
    folder.edit(/42.server\.env/, () => '');
    folder.edit(/41.server\.env/, () => Buffer.alloc(300));
    assert.equal((await folder.setup('--update')).code, 0);
    assert.match(
      folder.read(`${HOSTS[0]}/server.env`),
      /^PROGRAM=\/usr\/bin\/valkey-server\nACCOUNT=valkey$/m
    );

    folder.edit(/server\.env/, () => '');
    await assertRefused(folder, /41\/server\.env needs the line ACCOUNT=/);
  });
});

describe('setup and an edit in a generated file', () => {
  function systemdFolder() {
    const folder = folderOf({ compose: false });
    return folder.setup('--update').then(() => folder);
  }

  it("keeps a server's PROGRAM, and starts it in the units", async () => {
    const { edit, read, setup } = await systemdFolder();
    edit(/42.server\.env/, (text) => text.replace('/usr/bin/', '/opt/redis/bin/'));
    const programs = () =>
      ['server.env', 'redis-node.service', 'redis-watch.service'].flatMap((name) =>
        HOSTS.slice(0, 2).map((host) => /^(?:PROGRAM|ExecStart)=(\S+)/m.exec(read(`${host}/${name}`))[1])
      );

    assert.equal((await setup('--update')).code, 0);
    assert.deepEqual(
      programs(),
      Array(3).fill(['/usr/bin/redis-server', '/opt/redis/bin/redis-server']).flat()
    );
    assert.doesNotMatch((await setup('--update')).text, /replaced/);

    edit(/server\.env/, (text) => text.replace('ACCOUNT=redis', 'ACCOUNT=valkey'));
    await setup('--update');
    assert.deepEqual(programs().slice(0, 2), ['/usr/bin/valkey-server', '/opt/redis/bin/redis-server']);

    const { text } = await setup('--replace', HOSTS[1], '127.0.0.44');
    assert.match(text, /127\.0\.0\.44 needs \/opt\/redis\/bin\/redis-server/);
  });

  it('corrects PROGRAM together with a mistyped ACCOUNT, but keeps an own one in /usr/bin', async () => {
    const { edit, read, setup } = folderOf({ compose: false });
    edit(/43.server\.env/, (text) => text.replace('/redis-server', '/valkey8-server'));
    for (const account of ['valky', 'valkey']) {
      edit(/41.server\.env/, (text) => text.replace(/(?<=^ACCOUNT=).*/m, account));
      assert.equal((await setup('--update')).code, 0);
    }

    const programs = HOSTS.map(
      (host) => /^ExecStart=\/usr\/bin\/(\S+)/m.exec(read(`${host}/redis-node.service`))[1]
    );
    assert.deepEqual(programs, ['valkey-server', 'valkey-server', 'valkey8-server']);
  });

  for (const args of [['--update'], ...longOnly(['--renew'], ['--replace', HOSTS[1], '127.0.0.44'])]) {
    it(`names exactly the files whose edits it undoes: ${args[0]}`, async () => {
      const { edit, setup } = await systemdFolder();
      const edited = ['proxy/haproxy.cfg', `${HOSTS[0]}/redis-node.service`, `${HOSTS[2]}/server.env`];
      for (const name of edited) edit(new RegExp(name), (text) => `${text}OWN=1\n`);
      edit(/41.*redis\.conf/, (text) => `${text}repl-diskless-sync-delay 0\n`);

      const { code, text } = await setup(...args);
      assert.deepEqual([code, /with any edits in them: (.*?)\. /.exec(text)[1].split(', ')], [0, edited]);
      assert.match(text, /41\/redis\/redis\.conf now has repl-diskless-sync-delay 1 instead of 0/);
    });
  }
});

it('setup --update reads and changes the last of repeated directives', async () => {
  const { edit, read, setup } = folderOf();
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
    ['indented, with tabs and from Windows', (text) => fromWindows(text.replace(/^(\w+) /gm, '  $1\t'))],
    ['in quotation marks', (text) => text.replace(/ (>\w+)/g, ' "$1"'), LONG],
    ['in quotation marks after >', (text) => text.replace(/ >(\w+)/g, ' >"$1"')],
    ['after USER', (text) => text.replace(/^user /gm, 'USER '), LONG],
    ['after a removed one', (text) => text.replace(/ >/g, ' >earlier resetpass >'), LONG],
    ['after a deleted one', (text) => text.replace(/ >\w+/g, ' >earlier$& <earlier'), LONG]
  ]) {
    it(`reads them if they are ${name}`, options ?? {}, async () => {
      const folder = folderOf();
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
    const { cwd, edit, setup } = folderOf();
    edit(/\.conf$/, (text) => text.replace(/(?<=^user operator on )>\w+/m, () => `">${password}"`));

    assert.equal((await setup('--update')).code, 0);
    const script = `. ./${HOSTS[0]}/server.env; printf %s "$REDISCLI_AUTH"`;
    assert.equal(execFileSync('sh', ['-c', script], { cwd, encoding: 'utf8' }), password);
  });

  it('keeps the spaces of Unicode in one, also at the end of a file', async () => {
    const password = '\u00a0a\u2003b\u2028C\ufeff\u00a0';
    const { edit, read, setup } = folderOf();
    const lines = `user operator on +@all >${password}\nmasterauth ${password}\n`;
    edit(
      /redis\.conf$/,
      (text) => text.replace(/^(?:user operator|repl-diskless-sync-delay) .*\n/gm, '') + lines
    );

    assert.equal((await setup('--update')).code, 0);
    assert.ok(read(`${HOSTS[0]}/redis/redis.conf`).includes(lines));
    assert.ok(read(`${HOSTS[0]}/server.env`).includes(`REDISCLI_AUTH='${password}'\n`));
  });

  for (const args of [['--update'], ['--renew'], ['--replace', HOSTS[1], '127.0.0.44']]) {
    const skip = (args[0] !== '--update' && LONG.skip) || unlessInHistory(WITHOUT_DELAY.at(-1));
    it(`changes nothing if it cannot read one: ${args[0]}`, { skip }, async () => {
      const { contents, edit, setup } = folderOf({ commit: WITHOUT_DELAY.at(-1) });
      edit(/sentinel\.conf/, (text) => text.replace(/(?<=^user app on )>\w+/m, `#${sha256('unknown')}`));
      const before = contents();

      const { code, text } = await setup(...args);
      assert.match(text, /Nothing was changed\. .*user app in 127\.0\.0\.41\/sentinel\/sentinel\.conf/);
      assert.deepEqual([code, contents()], [2, before]);
    });
  }
});
