// test: download:servers
'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { SERVERS, Site, blocksOf, noSite } = require('./site');

const [MASTER, OUTDATED, NEWEST] = SERVERS;
const step = (heading, index = 0) => blocksOf('recovery.md', heading)[index];

it('docs/recovery.md restores a deployment of setup, with TLS and ACL users', { skip: noSite }, async (t) => {
  const site = await Site.start(t, 'redis-7.0');
  await site.sh(blocksOf('operations.md', 'Set it up')[0]);
  await site.sh(blocksOf('operations.md', 'Log in with')[0]);
  // The indentation keeps the page's `cd` and `cli` out of the operator's own shell.
  const paste = (host, commands) =>
    site.sh(
      `ssh ${host} bash <<'END' || true\n${`${step('Prepare', 1)}\n${commands}`.replace(/^/gm, ' ')}\nEND`
    );
  const pasteOnAll = async (commands) => {
    const outputs = [];
    for (const host of SERVERS) outputs.push(await paste(host, commands));
    return outputs;
  };

  // Only the memory of one replica has the last write, and the Sentinels may not promote that replica.
  await site.sh(`./servers.sh stop ${OUTDATED}; cli -h ${NEWEST} config set replica-priority 0
    printf 'set last write\\nwait 1 0\\n' | cli -h ${MASTER}
    ssh ${MASTER} 'kill -9 $(cat /run/redis-node.pid /run/redis-watch.pid)'`);
  await site.until('set -a; . ./app.env; redis-native doctor', /cannot tell which node .*recovery\.md/);

  for (const block of [step('1.'), step('2.'), step('3.'), step('3.', 1)]) await pasteOnAll(block);
  const offsets = (await pasteOnAll(step('4.'))).map((text) => Number(/'(\d+)'/.exec(text)?.[1] ?? -1));
  assert.equal(SERVERS[offsets.indexOf(Math.max(...offsets))], NEWEST);

  const rename = step('5.').replace('10.0.0.12', NEWEST);
  await paste(NEWEST, `${rename}\n${step('6.')}`);
  for (const host of [MASTER, OUTDATED]) await paste(host, `${rename}\n${step('5.', 1)}\n${step('6.')}`);
  for (const host of [MASTER, OUTDATED]) await site.until(`cli -h ${host} role`, /connected/);
  await pasteOnAll(step('7.'));

  await site.healthy();
  for (const host of SERVERS) assert.equal(await site.sh(`cli -h ${host} get last`), 'write');
});
