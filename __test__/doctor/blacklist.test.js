'use strict';

// Doctor reports every drachtio of its network, so these must be hidden from the tests that run beside them.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { redisFor, sentinelsFor } = require('../support/fixtures');
const { inOwnNetwork } = require('../support/own-network');
const { examine, startAs } = require('./local-programs');

const UNREADABLE = ['warning blacklist-unreadable'];

const addressVariables = ({ host, port }, password) => ({
  DRACHTIO_BLACKLIST_REDIS_ADDRESS: host,
  DRACHTIO_BLACKLIST_REDIS_PORT: String(port),
  DRACHTIO_BLACKLIST_REDIS_KEY: 'apiban',
  ...(password && { DRACHTIO_BLACKLIST_REDIS_PASSWORD: password })
});

const sentinelVariables = ({ env, name }, password) => ({
  DRACHTIO_BLACKLIST_REDIS_SENTINELS: env.JAMBONES_REDIS_SENTINELS,
  DRACHTIO_BLACKLIST_REDIS_MASTER: name,
  DRACHTIO_BLACKLIST_REDIS_KEY: 'apiban',
  ...(password && { DRACHTIO_BLACKLIST_REDIS_PASSWORD: password })
});

function configFile({ host, port }, more = '') {
  const file = path.join(temporaryFolder('blacklist-'), 'drachtio.conf.xml');
  const settings = `<redis-address>${host}</redis-address><redis-port>${port}</redis-port>${more}`;
  fs.writeFileSync(file, `<blacklist>${settings}<redis-key>apiban</redis-key></blacklist>`);
  return file;
}

inOwnNetwork({ name: "doctor and drachtio's blacklist", file: __filename, setUp: () => [] }, () => {
  describe('the blacklist', { timeout: 120_000 }, () => {
    let deployment;
    before(async () => {
      const passwords = { password: 'data-secret', sentinelPassword: 'watch-secret' };
      deployment = await startSentinelDeployment({ replicas: 1, downAfter: 30_000, ...passwords });
    });
    after(() => deployment.stop());

    it('is not looked for in a file above the size limit, which the report names', async (t) => {
      const file = configFile({ host: '127.0.0.1', port: await freePort() }, ' '.repeat(2 ** 20));
      await startAs(t, 'drachtio', { env: { DRACHTIO_CONFIG_FILE_PATH: file } });

      const { findings, works } = await examine(deployment.env);
      const { text } = findings.find(({ id }) => id === 'file-too-large');
      assert.deepEqual([works, text.startsWith(`${file} is larger than 1 MiB`)], [true, true]);
    });

    it('is read from its own address, with the settings that drachtio would use', async (t) => {
      const [open, locked] = await Promise.all([redisFor(t), redisFor(t, { password: 'own-secret' })]);
      const gone = { host: '127.0.0.1', port: await freePort() };
      const drachtio = (env, ...args) => startAs(t, 'drachtio', { env, args });

      const unreadable = [
        await drachtio({ ...addressVariables(gone), JAMBONES_REDIS_HOST: '127.0.0.1' }),
        await drachtio({ DRACHTIO_CONFIG_FILE_PATH: configFile(gone) }),
        // Without an address in a variable or an option, the file replaces all other settings.
        await drachtio({ DRACHTIO_BLACKLIST_REDIS_PORT: String(open.port) }, '-f', configFile(gone)),
        await drachtio(addressVariables(locked)),
        await drachtio(addressVariables(locked, 'wrong-secret')),
        await drachtio(addressVariables(open, 'needless-secret')),
        await drachtio({}, '-f', configFile(locked, '<redis-password>own-secret</redis-password>'))
      ];
      const readable = [
        await drachtio(addressVariables(open), '-f', configFile(gone)),
        await drachtio(addressVariables(locked, 'own-secret')),
        await drachtio(addressVariables(gone), `--blacklist-redis-port=${open.port}`)
      ];

      const report = await examine(deployment.env);
      assert.deepEqual(unreadable.map(report.about), Array(unreadable.length).fill(UNREADABLE));
      assert.deepEqual(readable.flatMap(report.about), []);
      assert.deepEqual([report.works, report.survives], [true, true]);
      assert.doesNotMatch(JSON.stringify(report), /-secret/);
    });

    it('blocks nobody without a key, which does not come from the file if the address does not', async (t) => {
      const open = await redisFor(t);
      const { DRACHTIO_BLACKLIST_REDIS_KEY: key, ...address } = addressVariables(open);
      const options = [`--blacklist-redis-address=${open.host}`, `--blacklist-redis-port=${open.port}`];
      const drachtio = (env, ...args) =>
        startAs(t, 'drachtio', { env, args: ['-f', configFile(open), ...args] });
      const keyless = [await drachtio(address), await drachtio({}, ...options)];
      const complete = [await drachtio({}), await drachtio(address, `--blacklist-redis-key=${key}`)];

      const { about, findings } = await examine(deployment.env);
      assert.deepEqual([...keyless, ...complete].map(about), [UNREADABLE, UNREADABLE, [], []]);
      const { text, advice } = findings.find((one) => one.text.includes(`(process ${keyless[0].pid})`));
      assert.match(`${text} ${advice}`, /no key.* DRACHTIO_BLACKLIST_REDIS_KEY/);
    });

    it('is reported if its address is another one of a data node', async (t) => {
      const { master, env } = deployment;
      await master.cli('CONFIG', 'SET', 'bind', `${master.host} 127.0.0.2`);
      const variables = addressVariables({ host: '127.0.0.2', port: master.port }, 'data-secret');
      const drachtio = await startAs(t, 'drachtio', { env: variables });
      assert.deepEqual((await examine(env)).about(drachtio), ['failure client-direct']);
    });

    it('can be found only through Sentinels without a password', async (t) => {
      const open = await sentinelsFor(t, { replicas: 1, sentinels: 1, password: 'data-secret' });
      const drachtio = (env) => startAs(t, 'drachtio', { env });
      const refused = await drachtio(sentinelVariables(deployment, 'watch-secret'));
      const refusedByReplica = await drachtio(sentinelVariables(open));
      const accepted = await drachtio(sentinelVariables(open, 'data-secret'));

      const { about, findings } = await examine(deployment.env);
      assert.deepEqual([refused, refusedByReplica, accepted].map(about), [UNREADABLE, UNREADABLE, []]);
      const { text, advice } = findings.find((one) => one.text.includes(`(process ${refused.pid})`));
      assert.match(`${text} ${advice}`, /Sentinel \S+ refuses the login.* no password.* 6390/);
    });
  });
});
