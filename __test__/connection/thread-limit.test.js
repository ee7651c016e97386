'use strict';

// In a container whose limit of processes is used up, no further thread can start.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { runChild } = require('../support/child');
const { redisFor } = require('../support/fixtures');

/** Longer than the time after which tokio ends an idle thread. */
const IDLE_MS = 11_000;

const PROGRAM = `
  (async () => {
    const clients = options.map((each) => new Redis(each).on('error', () => {}));
    const pingAll = () => Promise.all(clients.map((client) => client.ping()));
    await pingAll();
    await require('node:timers/promises').setTimeout(${IDLE_MS});

    // The limit does not apply to root.
    if (process.getuid() === 0) for (const set of ['setgid', 'setuid']) process[set](65534);
    require('node:child_process').execFileSync('prlimit', ['--pid', process.pid, '--nproc=1:'], { cwd: '/' });

    for (const client of clients) client.disconnect(true);
    await Promise.all(clients.map((client) => new Promise((resolve) => client.once('ready', resolve))));
    console.log(String(await pingAll()));
    for (const client of clients) client.disconnect();
  })();`;

const skip = spawnSync('prlimit', ['--version']).status !== 0 && 'needs prlimit';

test('at the limit of threads, clients with a host name or a CA file reconnect', { skip }, async (t) => {
  const certificates = await makeCertificates(temporaryFolder('thread-limit-'));
  const [plain, secure] = await Promise.all([
    redisFor(t),
    redisFor(t, { tls: { ca: certificates.ca, ...certificates.server } })
  ]);
  // The program must still read the file after it has changed its user.
  const ca = path.join(temporaryFolder('thread-limit-'), 'ca.pem');
  fs.copyFileSync(certificates.ca, ca);
  for (const entry of [path.dirname(ca), ca]) fs.chmodSync(entry, 0o755);

  const options = [
    { host: 'localhost', port: plain.port },
    { host: secure.host, port: secure.port, tls: { files: { ca } } }
  ];
  // As another user, the program could not write its coverage, and would say so on stderr.
  const result = await runChild(PROGRAM, options, { env: { NODE_V8_COVERAGE: '' } });
  assert.deepEqual(result, { code: 0, stdout: 'PONG,PONG\n', stderr: '' });
});
