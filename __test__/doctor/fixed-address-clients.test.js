'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { askOnce } = require('../../scripts/servers/resp-client');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { healthyFacts } = require('../support/doctor-facts');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { examine, start, startAs } = require('./local-programs');

const HAPROXY = '/usr/sbin/haproxy';

const variablesFor = ({ host, port }) => ({ JAMBONES_REDIS_HOST: host, JAMBONES_REDIS_PORT: String(port) });

describe('doctor and clients without Sentinel support', {
  skip: process.platform !== 'linux',
  timeout: 120_000
}, () => {
  let deployment;
  before(async () => {
    deployment = await startSentinelDeployment({ replicas: 1, downAfter: 30_000 });
  });
  after(() => deployment.stop());

  it('reports each client that uses a data node directly, whether or not it is connected now', async (t) => {
    const { host, port } = deployment.master;
    const key = '--blacklist-redis-key=apiban';
    const flags = ['--blacklist-redis-address', host, `--blacklist-redis-port=${port}`, key];
    const sentinelFlags = [
      `--blacklist-redis-sentinels=${deployment.env.JAMBONES_REDIS_SENTINELS}`,
      `--blacklist-redis-master=${deployment.name}`,
      key
    ];
    const xml = path.join(temporaryFolder('fixed-address-'), 'drachtio.conf.xml');
    fs.writeFileSync(
      xml,
      `<redis-address>localhost</redis-address><redis-port>${port}</redis-port><redis-key>apiban</redis-key>`
    );
    const services = [
      await startAs(t, 'mediajam', { env: variablesFor(deployment.replicas[0]) }),
      await startAs(t, 'drachtio', { args: flags }),
      await startAs(t, 'drachtio', { args: ['-f', xml] }),
      // drachtio prefers an address to Sentinels.
      await startAs(t, 'drachtio', { args: [...flags, ...sentinelFlags] })
    ];
    const cli = await startAs(t, 'redis-cli', { script: `exec 3<>/dev/tcp/${host}/${port}` });
    const unaffected = [
      await startAs(t, 'mediajam', { env: variablesFor({ host, port: await freePort() }) }),
      await startAs(t, 'drachtio', { args: sentinelFlags })
    ];
    const report = await examine(deployment.env);
    for (const service of services) assert.deepEqual(report.about(service), ['failure client-direct']);
    assert.deepEqual(report.about(cli), ['warning client-direct']);
    assert.deepEqual(unaffected.flatMap(report.about), []);
    assert.deepEqual([report.works, report.survives], [true, false]);

    const { stdout } = await runCommand(['doctor'], { env: variablesFor(deployment.master) });
    assert.match(
      inOneLine(stdout),
      /^jambonz works.*drachtio \(process \d+\) .*needs the proxy before a migration/
    );
  });

  it('recognises a client behind the proxy, and tests that the proxy leads to the master', {
    skip: !fs.existsSync(HAPROXY) && 'needs HAProxy'
  }, async (t) => {
    const { master, sentinels } = deployment;
    const [good, bad] = [await freePort(), await freePort()].map((port) => ({ host: '127.0.0.1', port }));
    const listen = ({ port }, node) =>
      `listen to_${port}\n bind 127.0.0.1:${port}\n server node ${node.host}:${node.port}`;
    const config = path.join(temporaryFolder('fixed-address-'), 'haproxy.cfg');
    const sections = [
      'defaults\n mode tcp\n timeout connect 9s\n timeout client 99s\n timeout server 99s',
      listen(good, master),
      listen(bad, deployment.replicas[0]),
      'backend votes\n option tcp-check\n tcp-check send "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster\\r\\n"',
      ` server sentinel1 ${sentinels[0].host}:${sentinels[0].port} check\n`
    ];
    fs.writeFileSync(config, sections.join('\n'));
    start(t, HAPROXY, ['-db', '-f', config]);
    await pollUntil(() => askOnce(good, 'PING').catch(() => false));
    const script = `exec 3<>/dev/tcp/127.0.0.1/${good.port}; printf 'CLIENT SETNAME haproxy\\r\\n' >&3; read <&3`;
    const connected = await startAs(t, 'drachtio', { script });

    const report = await examine(deployment.env);
    assert.deepEqual(report.about(connected), ['ok client-via-proxy']);
    assert.deepEqual(report.facts.nodes[0].proxyConnections, [{ name: '127.0.0.1', count: 1 }]);
    assert.deepEqual([report.works, report.survives], [true, true]);

    const { stdout } = await runCommand(['doctor'], { env: variablesFor(good) });
    assert.match(inOneLine(stdout), /^jambonz works.*Examined: the proxy at/);
    assert.doesNotMatch(inOneLine(stdout), /single point of failure|To migrate/);

    const misled = await startAs(t, 'mediajam', { env: variablesFor(bad) });
    assert.deepEqual((await examine(deployment.env)).about(misled), ['failure proxy-unusable']);
  });

  it('warns about a client that it cannot inspect if the host has no proxy', () => {
    const client = { program: 'mediajam', pid: 7, route: 'unknown', problem: 'no HAProxy runs on this host' };
    const problems = runChecks({ ...healthyFacts(), fixedAddressClients: [client] }).filter(
      ({ advice }) => advice
    );
    assert.deepEqual(
      problems.map(({ id, level }) => [id, level]),
      [['client-not-inspected', 'warning']]
    );
  });
});
