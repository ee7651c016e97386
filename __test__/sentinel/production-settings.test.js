// test: quick alone
'use strict';

// The main job on production settings: the files of docs/operations/ with TLS and ACL users, and a realistic chain.
// It runs alone, because the leader promotes a replica about 100 ms after the client has begun to hold its writes. If a
// node gets no CPU for that long, the client reports writes as possibly lost.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const createHelpers = require('../..');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

/** The value in sentinel.conf, which test servers shorten by default. */
const DOWN_AFTER_MS = 3000;
const CALLERS = 10;
const ACCOUNT = 'account-1';

it('an app that is configured by variables makes calls through a failover, and none fails', async (t) => {
  const { ca, server } = await makeCertificates(temporaryFolder('production-'));
  const deployment = await startSentinelDeployment({
    settings: 'documented',
    downAfter: DOWN_AFTER_MS,
    tls: { ca, ...server }
  });
  t.after(() => deployment.stop());
  Object.assign(process.env, deployment.env, {
    ENABLE_JAMBONES_REDIS_TLS: '1',
    JAMBONES_REDIS_TLS_CA_FILE: ca
  });
  const errors = [];
  const ignore = () => undefined;
  const logger = { debug: ignore, info: ignore, warn: ignore, error: (...args) => errors.push(args) };
  const { client, updateCallStatus, retrieveCall, deleteCall, incrKey, decrKey } = createHelpers({}, logger);
  t.after(() => client.disconnect());

  async function makeCall(callSid) {
    await incrKey('calls-in-progress');
    for (const [callStatus, sipStatus] of [
      ['trying', 100],
      ['in-progress', 200]
    ]) {
      const call = { callSid, callId: callSid, accountSid: ACCOUNT, callStatus, sipStatus };
      assert.equal(await updateCallStatus(call, 'http://127.0.0.1:3000'), true);
      assert.equal((await retrieveCall(ACCOUNT, callSid)).callStatus, callStatus);
    }
    assert.equal(await deleteCall(ACCOUNT, callSid), true);
    await decrKey('calls-in-progress');
  }
  let [started, lastCall] = [0, Infinity];
  const callers = Array.from({ length: CALLERS }, async () => {
    while (started < lastCall) await makeCall(`call-${started++}`);
  });
  async function failOver() {
    await pollUntil(() => started > 100 || lastCall === 0);
    await Promise.all([nextEvent(client, 'failover'), deployment.failover()]);
    lastCall = started + 100;
  }
  await Promise.all([...callers, failOver()]).finally(() => {
    lastCall = 0;
  });

  const master = await deployment.waitForMasterChange(deployment.master.port);
  assert.equal(client.health().node, `${master.host}:${master.port}`);
  assert.equal(await master.cli('GET', 'calls-in-progress'), '0');
  assert.deepEqual(await master.cli('KEYS', 'call:*'), []);
  assert.deepEqual(errors, []);
});
