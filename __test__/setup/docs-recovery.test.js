// test: download:servers
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { SERVERS, SUPERVISORS, Site, blocksOf, noSite } = require('./site');

const [MASTER, OUTDATED, NEWEST] = SERVERS;
const [SYSTEMD, COMPOSE] = SUPERVISORS;
const step = (heading, index = 0) => blocksOf('recovery.md', heading)[index];

const PREPARATIONS = [
  [SYSTEMD, step('Prepare', 1)],
  [COMPOSE, `. ${require.resolve('../recovery/docker-stand-in.sh')}\n${step('Prepare', 2)}`]
];

describe('docs/recovery.md restores a deployment of setup, with TLS and ACL users', { skip: noSite }, () => {
  for (const [{ name, option, data, nodePid, sentinelPid }, preparation] of PREPARATIONS) {
    it(`under ${name}`, async (t) => {
      const site = await Site.installed(t, option);
      // The indentation keeps the page's `cd` and `cli` out of the operator's own shell.
      const paste = (host, commands) =>
        site.sh(
          `ssh ${host} bash <<'END' || true\n${`${preparation}\n${commands}`.replace(/^/gm, ' ')}\nEND`
        );
      const pasteOnAll = async (commands) => {
        const outputs = [];
        for (const host of SERVERS) outputs.push(await paste(host, commands));
        return outputs;
      };

      // Only the memory of one replica has the last write, and the Sentinels may not promote that replica.
      await site.sh(`./servers.sh stop ${OUTDATED}; cli -h ${NEWEST} config set replica-priority 0
        printf 'set last write\\nwait 1 0\\n' | cli -h ${MASTER}
        ssh ${MASTER} 'kill -9 $(cat ${nodePid} ${sentinelPid})'`);
      await site.until(
        'set -a; . ./app.env; redis-native doctor',
        /recovery\.md\s+because doctor cannot tell which node/
      );

      await pasteOnAll(step('1.'));
      assert.equal((await pasteOnAll(step('2.')))[SERVERS.indexOf(NEWEST)], 'OK');
      await pasteOnAll(step('3.'));
      assert.deepEqual(await pasteOnAll(step('3.', 1)), ['', '', '']);
      assert.match(await site.sh(`ssh ${NEWEST} 'ls ${data}.stopped-*'`), /dump\.rdb/);

      const offsets = (await pasteOnAll(step('4.'))).map((text) => Number(/'(\d+)'/.exec(text)?.[1] ?? -1));
      assert.equal(SERVERS[offsets.indexOf(Math.max(...offsets))], NEWEST);

      await pasteOnAll(step('5.').replace('10.0.0.12', NEWEST));
      for (const host of [MASTER, OUTDATED]) await paste(host, `MASTER='${NEWEST} 6379'\n${step('5.', 1)}`);
      await pasteOnAll(step('5.', 2));

      for (const host of [NEWEST, MASTER, OUTDATED]) await paste(host, step('6.'));
      for (const host of [MASTER, OUTDATED]) await site.until(`cli -h ${host} role`, /connected/);
      await pasteOnAll(step('7.'));

      await site.healthy();
      for (const host of SERVERS) {
        assert.equal(await site.sh(`cli -h ${host} get last`), 'write');
        assert.match(await site.sh(`cli -h ${host} -p 26379 sentinel master mymaster`), /config-epoch 1000 /);
      }
    });
  }
});
