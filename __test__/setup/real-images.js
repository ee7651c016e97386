'use strict';

// These tests need root and a Docker engine, so they are not part of `npm test`. The workflow `artifacts` runs them.
// Usage: sudo node --test __test__/setup/real-images.js

const assert = require('node:assert/strict');
const { execSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { serversOf } = require('../../cli/setup/addresses');
const { filesOf } = require('../../cli/setup/files');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { askOnce } = require('../../scripts/servers/resp-client');

const THREE = ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003'];

for (const image of ['redis:8.8', 'valkey/valkey:9.1']) {
  it(`the real image ${image} starts again after a failover`, async (t) => {
    const cwd = temporaryFolder('images-');
    const files = filesOf({ servers: serversOf(THREE), compose: true });
    for (const [name, text] of Object.entries(files)) {
      fs.mkdirSync(path.join(cwd, name, '..'), { recursive: true });
      fs.writeFileSync(path.join(cwd, name), text.replace(/image: .*/, `image: ${image}`));
    }
    const inEach = (command) => execSync(`set -e; for d in 127*; do (cd $d; ${command}); done`, { cwd });
    const [, password] = /PASSWORD=(.*)/.exec(files['operator.env']);
    const login = { host: '127.0.0.1', username: 'operator', password, tls: { ca: files['ca.crt'] } };
    const until = (port, what, pattern) =>
      pollUntilNo(
        async () => assert.match(String(await askOnce({ ...login, port }, ...what.split(' '))), pattern),
        { timeout: 60_000, what }
      );
    t.after(() => inEach('docker compose down --volumes'));
    inEach('chown -R 999 redis sentinel; docker compose up --detach');
    for (const port of [7002, 7003]) await until(port, 'ROLE', /connected/);
    await until(27001, 'SENTINEL FAILOVER mymaster', /OK/);
    await until(7001, 'ROLE', /connected/);
    inEach('docker compose restart');
    for (const port of [7001, 7002, 7003, 27001, 27002, 27003]) await until(port, 'ROLE', /master|connected/);
  });
}
