'use strict';

// A git host on loopback, with one private repository.

const { execFileSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const https = require('node:https');
const path = require('node:path');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { write } = require('../consumers/project');

const LOGIN = 'me:s3cret';

/** `publish(manifest)` adds a commit to the branch `main`. With `env`, git trusts the host. */
async function gitHostFor(t) {
  const folder = temporaryFolder('git-host-');
  const git = (...args) =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.org', ...args], { cwd: folder });
  git('init', '-q', '--initial-branch=main');

  const { ca, server: files } = await makeCertificates(temporaryFolder('git-host-tls-'));
  const identity = { cert: fs.readFileSync(files.cert), key: fs.readFileSync(files.key) };
  const server = https.createServer(identity, ({ headers, url }, response) => {
    if (headers.authorization !== `Basic ${btoa(LOGIN)}`)
      return response.writeHead(401, { 'WWW-Authenticate': 'Basic' }).end();
    const file = path.join(folder, new URL(url, 'https://localhost').pathname.replace('/h.git', '/.git'));
    return fs.existsSync(file) ? response.end(fs.readFileSync(file)) : response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());

  return {
    url: `git+https://${LOGIN}@127.0.0.1:${server.address().port}/h.git`,
    env: { GIT_SSL_CAINFO: ca },
    publish(manifest) {
      write(folder, 'package.json', JSON.stringify(manifest));
      git('add', '--all');
      git('commit', '-qm', 'next');
      git('update-server-info');
    }
  };
}

module.exports = { gitHostFor };
