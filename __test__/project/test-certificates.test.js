'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { clientFor, redisFor } = require('../support/fixtures');

/**
 * Makes the installed `openssl` behave like LibreSSL on macOS: its default configuration adds no extensions, it
 * ignores `rand_serial`, and its keys contain the parameters of their curve instead of its name.
 */
const LIBRESSL = {
  'openssl.cnf': '[req]\ndistinguished_name = names\n[names]\n',
  openssl: `#!/bin/sh
    PATH=$REAL_PATH
    export OPENSSL_CONF="$0.cnf"
    for word; do
      [ "$previous" = -config ] && sed -i.old /rand_serial/d "$word"
      previous=$word
    done
    case "$*" in *ec_paramgen_curve*) set -- "$@" -pkeyopt ec_param_enc:explicit ;; esac
    exec openssl "$@"`
};

it('the test certificates work if openssl behaves like LibreSSL', async (t) => {
  const folder = temporaryFolder('libressl-');
  for (const [name, text] of Object.entries(LIBRESSL))
    fs.writeFileSync(path.join(folder, name), text, { mode: 0o755 });
  const script = `require(${JSON.stringify(require.resolve('../../scripts/servers/tls-certificates'))})
    .makeCertificates(process.cwd()).then((files) => console.log(JSON.stringify(files)))`;
  const env = { PATH: folder, REAL_PATH: process.env.PATH, XDG_CACHE_HOME: folder };
  const { ca, server } = JSON.parse(execFileSync(process.execPath, ['-e', script], { cwd: folder, env }));

  const { host, port } = await redisFor(t, { tls: { ca, ...server } });
  const { client } = clientFor(t, { host, port, tls: { files: { ca } }, lazyConnect: true });
  await client.connect();
  assert.equal(await client.ping(), 'PONG');
});
