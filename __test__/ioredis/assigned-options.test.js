'use strict';

// Assigns each option to `client.options`, in each state of a client of ioredis and of this package.

const assert = require('node:assert/strict');
const { EventEmitter, once } = require('node:events');
const { after, before, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('../..');
const { SUPPORTED } = require('../../lib/options/table');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { textOf } = require('../support/docs');
const { PATIENT_SENTINELS } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { ALWAYS, NOT_COMPARED, ROWS } = require('./assigned-options');

/** How long a test waits for an effect that it expects, and for one that it does not expect. */
const WAIT_MS = { expected: 8_000, unexpected: 600 };

let deployment;

/** Starts the client's proxy, a second proxy, and the means to observe an effect. */
async function startScene(row) {
  const { master, name, sentinels } = deployment;
  const proxy = await startProxy({ target: row.sentinels ? sentinels[0] : master });
  const other = await startProxy({ target: master });
  const events = new EventEmitter();

  let traffic = '';
  proxy.listener.on('connection', (socket) =>
    socket.on('data', (chunk) => {
      traffic += chunk.toString('latin1');
      events.emit('traffic');
    })
  );
  async function sent(pattern) {
    while (!pattern.test(traffic)) await once(events, 'traffic');
    return true;
  }

  const address = { host: proxy.host, port: proxy.port };
  // A client that discovers the second Sentinel connects to the second proxy.
  const natMap = { [`${sentinels[1].host}:${sentinels[1].port}`]: { host: other.host, port: other.port } };
  const place = row.sentinels ? { sentinels: [address], name, natMap, updateSentinels: false } : address;
  const spy = () => void events.emit('called');
  return {
    called: once(events, 'called'),
    master,
    options: { ...place, ...row.given },
    other,
    proxy,
    sent,
    spy
  };
}

const whenReady = async (client) => client.status === 'ready' || nextEvent(client, 'ready');

/** ioredis ignores the promise of a SELECT that it sends when it is ready, and the end of a test can reject that. */
function handleOwnSelects(client) {
  const select = client.select.bind(client);
  client.select = (...args) => {
    const reply = select(...args);
    reply.catch(() => undefined);
    return reply;
  };
}

/**
 * @param {string} moment a state of the client, `constructor` or `never`
 * @returns {Promise<boolean>} whether the option is in effect if it is set at that moment
 */
async function takesEffect(Library, name, moment, isExpected) {
  const row = ROWS[name];
  const scene = await startScene(row);
  const setting = { [name]: row.valueFor ? row.valueFor(scene) : row.value };
  const lazyConnect = ['wait', 'constructor', 'never'].includes(moment);
  const client = new Library({ ...scene.options, lazyConnect, ...(moment === 'constructor' && setting) });
  client.on('error', () => undefined);
  if (Library !== Redis) handleOwnSelects(client);

  if (moment === 'ready' || moment === 'end') await whenReady(client);
  if (moment === 'end') await Promise.all([nextEvent(client, 'end'), client.quit()]);
  if (ALWAYS.includes(moment)) Object.assign(client.options, setting);

  const connectsAfterwards = lazyConnect || moment === 'end';
  if (connectsAfterwards) client.connect().catch(() => undefined);

  /** Resolves when the client has a connection that it has opened after the assignment. */
  async function reconnect() {
    await whenReady(client);
    if (connectsAfterwards) return true;
    client.disconnect(true);
    if (row.sentinels) scene.proxy.dropConnections();
    await nextEvent(client, 'ready');
    return true;
  }

  const effect = row.shows({ ...scene, client, ready: () => whenReady(client), reconnect });
  const limit = sleep(isExpected ? WAIT_MS.expected : WAIT_MS.unexpected, false, { ref: false });
  const isSeen = await Promise.race([effect.catch(() => false), limit]);

  client.disconnect();
  await Promise.all([scene.proxy.stop(), scene.other.stop()]);
  return Boolean(isSeen);
}

describe('an assignment to client.options', { concurrency: 2 }, () => {
  before(async () => {
    deployment = await startSentinelDeployment({ ...PATIENT_SENTINELS, replicas: 1, sentinels: 2 });
  });
  after(() => deployment?.stop());

  for (const [name, { ours, ioredis = ALWAYS, peer = 'ioredis', states = ALWAYS }] of Object.entries(ROWS)) {
    it(`of ${name} takes effect in the listed states`, async () => {
      // The first two moments prove that the row can tell whether the option is in effect.
      const moments = ['constructor', 'never', ...states];
      const expected = [ours, ioredis].map((listed) => [
        'constructor',
        ...states.filter((state) => listed.includes(state))
      ]);

      const seen = [Redis, require(peer)].map(async (Library, side) => {
        const effects = await Promise.all(
          moments.map((moment) => takesEffect(Library, name, moment, expected[side].includes(moment)))
        );
        return moments.filter((_, i) => effects[i]);
      });
      assert.deepEqual((await Promise.all(seen)).map(String), expected.map(String));
    });
  }
});

it('the table has every option of ioredis that this client supports', () => {
  assert.deepEqual(Object.keys({ ...ROWS, ...NOT_COMPARED }).sort(), Object.keys(SUPPORTED).sort());
});

it('docs/options.md lists exactly the options that can be assigned in every state', () => {
  const [, section] = /^#+ Changing an option later\n(.*?)^#/ms.exec(textOf('docs/options.md'));
  const listed = section.match(/^\| `.*? \|/gm).flatMap((cell) => cell.match(/\w+/g));
  // The addon does not learn of an assigned `monitor`, so the page does not offer that.
  const assignable = Object.keys(ROWS).filter((name) => ROWS[name].ours === ALWAYS && name !== 'monitor');
  assert.deepEqual(listed.sort(), [...assignable, 'keepAlive', 'noDelay'].sort());
});
