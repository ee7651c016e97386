'use strict';

const assert = require('node:assert/strict');
const { execFileSync, spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const createHelpers = require('../..');
const { CALLS } = require('../support/cases/every-helper');
const { certificateChain } = require('../support/certificate-chain');
const { complaints, examine } = require('../support/examine');
const { mockServerFor } = require('../support/mock-server');
const { noTerminal, runInTerminal } = require('../support/in-terminal');
const { RecordingLogger } = require('../support/recording-logger');
const { BIN, runCommand } = require('../support/run-command');
const { signRequest } = require('../support/sign-request');

/**
 * @param {import('../../scripts/servers/redis-server').RedisServer} server
 * @param {Record<string, string>} [more]
 */
const environment = ({ host, port }, more) => ({
  JAMBONES_REDIS_HOST: host,
  JAMBONES_REDIS_PORT: String(port),
  ...more
});

/**
 * @param {any} report
 * @param {string} id
 * @param {string} level
 * @param {RegExp} pattern
 */
function assertFinding({ findings }, id, level, pattern) {
  const found = findings.find((finding) => finding.id === id && finding.level === level);
  assert.ok(
    found,
    `${id} is not among ${findings.map((finding) => `${finding.level} ${finding.id}: ${finding.text}`).join('\n')}`
  );
  assert.match(`${found.text} ${found.advice}`, pattern);
}

/**
 * @param {string} helper
 * @returns {string} a key for the data type that the helper uses
 */
const typeOf = (helper) => /sorted ?set|set|hash|list|push|pop/i.exec(helper)?.[0].toLowerCase() ?? 'text';

const CROSSSLOT = "-CROSSSLOT Keys in request don't hash to the same slot";

describe('doctor with a standalone Redis', () => {
  let server;

  before(async () => {
    server = await startRedis({
      password: 'right-password',
      users: [
        'reader on >reader ~* &* +@read +@connection +info +role',
        'narrow on >narrow ~* &* +@all -zpopmin -eval',
        'no-multi on >no-multi ~* &* +@all -multi',
        'no-exec on >no-exec ~* &* +@all -exec',
        'no-ping on >no-ping ~* &* +@all -ping -zpopmin',
        'no-wait on >no-wait ~* &* +@all -wait',
        'unseen on >unseen ~* &* +@all -role -info -zpopmin',
        'unseen-and-well on >unseen-and-well ~* &* +@all -role -info',
        'keyed on >keyed ~call:* ~queue:* &* +@all -zpopmin'
      ]
    });
  });
  after(() => server.stop());

  it('reports no problem for a healthy server, and deletes its test keys', async () => {
    const env = environment(server, { JAMBONES_REDIS_PASSWORD: 'right-password' });
    const { code, stdout, stderr } = await runCommand(['doctor', '--json'], { env });
    assert.equal(stderr, '');
    const report = JSON.parse(stdout);
    assert.deepEqual(complaints(report), []);
    assert.deepEqual([report.works, report.survives, report.exitCode], [true, null, code]);
    assert.ok(!stdout.includes('right-password'));
    assert.equal(await server.cli('DBSIZE'), 0);
  });

  const as = (/** @type {string} */ user, more = {}) =>
    examine(environment(server, { JAMBONES_REDIS_USERNAME: user, JAMBONES_REDIS_PASSWORD: user, ...more }));

  it('names the commands that an ACL user lacks', async () => {
    const narrow = await as('narrow');
    assertFinding(narrow, 'commands-denied', 'failure', /user narrow .*: ZPOPMIN Extend/);
    const reader = await as('reader');
    assertFinding(reader, 'commands-denied', 'failure', /SET, .*DEL/);
    for (const user of ['no-multi', 'no-exec']) {
      assertFinding(await as(user), 'commands-denied', 'failure', /: MULTI, EXEC Extend/);
    }
    assertFinding(await as('no-ping'), 'commands-denied', 'failure', /: ZPOPMIN Extend/);
  });

  it('requires WAIT and enough replicas only with waitReplicas', async () => {
    assert.deepEqual(complaints(await as('no-wait')), []);
    const report = await as('no-wait', { JAMBONES_REDIS_WAIT_REPLICAS: '1' });
    assertFinding(report, 'commands-denied', 'failure', /: WAIT Extend/);
    assertFinding(report, 'wait-replicas-not-met', 'failure', /WAIT_REPLICAS is 1, .* has 0 replicas online/);
  });

  it('tests the commands even if ROLE and INFO are denied', async () => {
    const narrow = await as('unseen');
    assertFinding(narrow, 'role-unknown', 'warning', /ROLE and INFO/);
    assertFinding(narrow, 'commands-denied', 'failure', /ZPOPMIN/);
    assert.equal(narrow.works, false);
    const well = await as('unseen-and-well');
    assertFinding(well, 'commands-allowed', 'ok', /user unseen-and-well/);
    assert.equal(well.works, true);
  });

  it('distinguishes denied keys from denied commands', async () => {
    const report = await as('keyed');
    assertFinding(report, 'keys-denied', 'warning', /user keyed .*Allow ~\*/);
    assertFinding(report, 'commands-denied', 'failure', /: ZPOPMIN Extend/);
  });

  it('names what the counters lack, as advice that does not change the exit code', async (t) => {
    const rules = { keys: '~jambonz:* +@all', both: '~jambonz:* +@all -@scripting', all: '~* +@all' };
    const users = Object.entries(rules).map(([name, rule]) => `${name} on >secret ${rule}`);
    const own = await startRedis({ users });
    t.after(() => own.stop());
    const findingOf = async (name) => {
      const login = { JAMBONES_REDIS_USERNAME: name, JAMBONES_REDIS_PASSWORD: 'secret' };
      const { findings } = await examine({ ...environment(own), ...login });
      return findings.find(({ id }) => id === 'counters-denied');
    };

    const { advice, advisory } = await findingOf('keys');
    assert.match(advice, /^Add ~redis-native:results:\* to/);
    assert.equal(advisory, true);
    assert.match((await findingOf('both')).advice, /^Add \+eval ~redis-native:results:\* to/);
    assert.equal(await findingOf('all'), undefined);
  });

  it('recognises the error of Valkey 9.1 for a denied database', async (t) => {
    const denying = await mockServerFor(t, {
      onCommand: () => '-NOPERM No permissions to access database\r\n'
    });
    const report = await examine(environment(denying));
    assertFinding(report, 'database-denied', 'failure', /db=0/);
    assert.ok(!report.findings.some(({ id }) => id === 'keys-denied'));
  });

  it('names the commands that fail though they are allowed', async (t) => {
    const renamed = await startRedis({ args: ['rename-command KEYS ""', 'rename-command EVAL hidden'] });
    t.after(() => renamed.stop());
    const report = await examine(environment(renamed));
    assertFinding(report, 'commands-failed', 'failure', /: KEYS \(ERR unknown command .keys.*rename-command/);
    assert.ok(!report.findings.some(({ id }) => id === 'commands-allowed'));
    assert.equal(report.works, false);
  });

  it('tries every command that the helpers and their scripts send', async (t) => {
    const used = await startRedis();
    t.after(() => used.stop());
    const sent = async () => {
      const stats = await used.cli('INFO', 'commandstats');
      return new Set([...stats.matchAll(/^cmdstat_([a-z]+)[|:]/gm)].map(([, name]) => name));
    };
    await examine(environment(used));
    const tried = await sent();
    await used.cli('CONFIG', 'RESETSTAT');
    const logger = new RecordingLogger();
    const { client, ...helpers } = createHelpers({ host: used.host, port: used.port }, logger);
    // The second pass is in reverse order, because some helpers remove data that others need.
    for (const [, name, ...args] of [...CALLS, ...CALLS.toReversed()]) {
      const named =
        name === 'getCallCount' ? args : [args[0] === 'k' ? typeOf(name) : args[0], ...args.slice(1)];
      await helpers[name](...named);
    }
    client.disconnect();
    assert.deepEqual(logger.lines.error, []);
    const untried = [...(await sent())].filter((name) => !tried.has(name));
    assert.deepEqual(untried, []);
  });

  for (const [when, queued, exec] of [
    ['at EXEC', '+QUEUED', CROSSSLOT],
    ['while it is queued', CROSSSLOT, '-EXECABORT Transaction discarded because of previous errors.']
  ]) {
    it(`reports a sharded endpoint that rejects a transaction on several keys ${when}`, async (t) => {
      const keysBySocket = new Map();
      const sharded = await mockServerFor(t, {
        onCommand(socket, [name, key]) {
          if (/^multi$/i.test(name)) {
            keysBySocket.set(socket, new Set());
            return '+OK\r\n';
          }
          const keys = keysBySocket.get(socket);
          if (!keys) return name === 'get' ? '$1\r\n1\r\n' : '+OK\r\n';
          if (!/^exec$/i.test(name)) return keys.add(key).size > 1 ? `${queued}\r\n` : '+QUEUED\r\n';
          keysBySocket.delete(socket);
          return keys.size > 1 ? `${exec}\r\n` : '*1\r\n+OK\r\n';
        }
      });
      const report = await examine(environment(sharded));
      assertFinding(report, 'cluster-mode', 'failure', /is sharded.*cannot store calls/);
      assert.equal(report.works, false);
    });
  }

  it('names the password file when the password in it is wrong', async () => {
    const file = path.join(temporaryFolder('doctor-'), 'password');
    fs.writeFileSync(file, 'outdated');
    const report = await examine(environment(server, { JAMBONES_REDIS_PASSWORD_FILE: file }));
    assertFinding(
      report,
      'node-unreachable',
      'failure',
      /^(?!.*_PASSWORD\b).*file that JAMBONES_REDIS_PASSWORD_FILE/
    );
  });

  it('suggests a proxy without a backend when connections are accepted and closed', async (t) => {
    for (const onConnect of [
      (socket) => socket.destroy(),
      (socket) => socket.once('data', () => socket.end())
    ]) {
      const sidecar = await mockServerFor(t, { onConnect });
      for (const more of [{}, { ENABLE_JAMBONES_REDIS_TLS: '1' }]) {
        const { findings } = await examine(environment(sidecar, more));
        const cause = findings.find(({ level, consequence }) => level === 'failure' && !consequence);
        assert.match(cause.advice, /proxy, load balancer or service mesh sidecar/);
      }
    }
  });

  it('warns where call state may be evicted', async () => {
    await server.cli('CONFIG', 'SET', 'maxmemory', '100mb');
    await server.cli('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru');
    const evicting = await examine(environment(server, { JAMBONES_REDIS_PASSWORD: 'right-password' }));
    assert.equal(evicting.exitCode, 1);
    assertFinding(evicting, 'eviction', 'warning', /maxmemory 100 MB, allkeys-lru/);
  });

  it('notices when memory fills up between two writes', async (t) => {
    const refusal = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
    const full = await mockServerFor(t, {
      onCommand: (_, [name]) => ({ set: '+OK\r\n', get: '$1\r\n1\r\n' })[name] ?? refusal
    });
    assertFinding(await examine(environment(full)), 'write-refused', 'failure', /OOM/);
  });

  it('does not mistake a web server or protected mode for TLS', async (t) => {
    const answers = {
      'HTTP/1.1 400 Bad Request\r\n\r\n': /is not Redis/,
      '-DENIED Redis is running in protected mode because of this.\r\n': /set requirepass/
    };
    for (const [answer, advice] of Object.entries(answers)) {
      const server = await mockServerFor(t, { onConnect: (socket) => socket.end(answer) });
      assertFinding(await examine(environment(server)), 'node-unreachable', 'failure', advice);
    }
  });

  it('shows its progress in a terminal', { skip: noTerminal }, async (t) => {
    const silent = await mockServerFor(t, { onConnect: () => undefined });
    const { text } = await runInTerminal(['doctor'], { env: environment(silent), type: '', after: /^/ });
    const [, first, ...rest] = text.split('\r\u001b[K');
    assert.match(first, /^examining 127\.0\.0\.1:\d+ \.\.\.$/);
    assert.match(rest.at(-1) ?? '', /^\S*jambonz does not work/, 'the progress line is erased');
  });

  it('exits without a stack trace when stdout is closed or full', {
    skip: process.platform !== 'linux'
  }, async (t) => {
    const full = fs.openSync('/dev/full', 'w');
    t.after(() => fs.closeSync(full));
    const end = async (/** @type {'pipe' | number} */ stdout) => {
      const child = spawn(process.execPath, [BIN, 'doctor'], {
        env: { JAMBONES_REDIS_HOST: '127.0.0.1', JAMBONES_REDIS_PORT: String(await freePort()) },
        stdio: ['ignore', stdout, 'pipe']
      });
      child.stdout?.destroy();
      let said = '';
      child.stderr.on('data', (chunk) => {
        said += chunk;
      });
      const [code] = await once(child, 'close');
      return [code, said];
    };
    assert.deepEqual(await end('pipe'), [2, '']);
    const [code, said] = await end(full);
    assert.equal(code, 2);
    assert.match(said, /^the report cannot be written: .*ENOSPC[^\n]*\n$/);
  });
});

describe('doctor with TLS', async () => {
  const skip = (await supportsTls((await findRedis()).server)) ? false : 'this server was built without TLS';
  const dir = temporaryFolder('doctor-');
  const certificates = await makeCertificates(dir);

  /** @param {{cert: string, key: string, clientAuth?: boolean}} [own] without it, the server speaks plain text */
  async function serverWith(t, own) {
    const server = await startRedis({ tls: own && { ca: certificates.ca, ...own } });
    t.after(() => server.stop());
    return server;
  }
  const secure = (/** @type {any} */ server, ca = certificates.ca) =>
    environment(server, { ENABLE_JAMBONES_REDIS_TLS: '1', JAMBONES_REDIS_TLS_CA_FILE: ca });

  it('shows the certificate, and names the check that fails', { skip }, async (t) => {
    const server = await serverWith(t, certificates.server);
    const good = await examine(secure(server));
    assert.deepEqual(complaints(good), []);
    assertFinding(
      good,
      'tls',
      'ok',
      /TLSv1\.3, "server" issued by "intermediate" by "test ca" for DNS:localhost/
    );
    const stranger = await examine(secure(server, certificates.wrongCa));
    assert.equal(stranger.exitCode, 2);
    assertFinding(stranger, 'tls-chain', 'failure', /to the file in JAMBONES_REDIS_TLS_CA_FILE/);
    const plain = await examine(environment(server));
    assertFinding(plain, 'node-unreachable', 'failure', /expects TLS: set ENABLE_JAMBONES_REDIS_TLS=1/);
  });

  for (const [what, own, id, pattern] of [
    ['an expired certificate', certificates.expired, 'tls-expired', /2020/],
    ['a certificate for another host', certificates.wrongHost, 'tls-name', /elsewhere\.test/],
    ['no TLS', undefined, 'tls-no-handshake', /uses plain text, not TLS.*unset ENABLE_JAMBONES_REDIS_TLS/]
  ]) {
    it(`reports a server with ${what}`, { skip }, async (t) => {
      assertFinding(await examine(secure(await serverWith(t, own))), id, 'failure', pattern);
    });
  }

  it('uses the CN of a certificate without a DNS name, as Node.js does', {
    skip
  }, async (t) => {
    const [csr, cert, key, extensions] = ['csr', 'crt', 'key', 'cnf'].map((end) =>
      path.join(dir, `cn.${end}`)
    );
    const request = ['req', '-new', '-nodes', '-subj', '/CN=localhost', '-keyout', key, '-out', csr];
    execFileSync('openssl', request, { stdio: 'ignore' });
    const reportOn = async (/** @type {string} */ names) => {
      fs.writeFileSync(extensions, `basicConstraints=CA:FALSE\nsubjectAltName=${names}\n`);
      signRequest(certificates.ca, csr, cert, extensions);
      return examine({ ...secure(await serverWith(t, { cert, key })), JAMBONES_REDIS_HOST: 'localhost' });
    };
    assert.deepEqual(complaints(await reportOn('IP:10.0.0.11')), []);
    assertFinding(
      await reportOn('DNS:redis.example'),
      'tls-name',
      'failure',
      /another host: DNS:redis\.example/
    );
  });

  it('says what the client refuses, and OpenSSL does not', { skip }, async (t) => {
    const own = { cert: path.join(dir, 'p521.crt'), key: path.join(dir, 'p521.key') };
    const names = ['-subj', '/CN=p521', '-addext', 'subjectAltName=IP:127.0.0.1'];
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-521', '-nodes', '-keyout', own.key];
    execFileSync('openssl', ['req', '-x509', ...key, ...names, '-out', own.cert], { stdio: 'ignore' });
    const server = await startRedis({ tls: { ca: own.cert, ...own }, args: ['tls-protocols TLSv1.2'] });
    t.after(() => server.stop());
    const report = await examine(secure(server, own.cert));
    assertFinding(report, 'node-unreachable', 'failure', /P-521/);
    assert.deepEqual(
      report.facts.tls.map(({ authorized }) => authorized),
      [true]
    );
    assert.ok(!report.findings.some(({ topic, level }) => topic === 'tls' && level === 'ok'));
  });

  for (const [days, expected] of [
    [[0, 1], undefined],
    [[-3.9, 2.1], undefined],
    [[-4.1, 1.9], '1 day'],
    [[-0.7, 0.3], 'less than a day'],
    [[-300, 30.5], undefined],
    [[-300, 29.5], '29 days']
  ]) {
    const title = `${expected ? 'reports' : 'accepts'} certificates that are valid from day ${days.join(' to day ')}`;
    it(title, { skip }, async (t) => {
      const folder = temporaryFolder('expiry-');
      const files = {};
      for (const [name, pem] of Object.entries(certificateChain({ days }, { days }))) {
        files[name] = path.join(folder, name);
        fs.writeFileSync(files[name], String(pem));
      }
      const { ca, cert, key } = files;
      const server = await serverWith(t, { ca, cert, key });

      const own = { JAMBONES_REDIS_TLS_CERT_FILE: cert, JAMBONES_REDIS_TLS_KEY_FILE: key };
      const report = await examine({ ...secure(server, ca), ...own });
      const subjects = expected ? ['the certificate', 'a CA certificate', 'the client certificate'] : [];
      assert.deepEqual(
        complaints(report).map((text) => text.replace(/^tls-expires-soon: (?:\S+: )?|, on .*/g, '')),
        subjects.map((subject) => `${subject} expires in ${expected}`)
      );
      assert.deepEqual([report.works, report.exitCode], [true, expected ? 1 : 0]);
    });
  }

  it('reports a missing client certificate', { skip }, async (t) => {
    const env = secure(await serverWith(t, { ...certificates.server, clientAuth: true }));
    assert.equal((await examine(env)).exitCode, 2);
    const { cert, key } = certificates.client;
    const files = { JAMBONES_REDIS_TLS_CERT_FILE: cert, JAMBONES_REDIS_TLS_KEY_FILE: key };
    assert.deepEqual(complaints(await examine({ ...env, ...files })), []);
  });
});
