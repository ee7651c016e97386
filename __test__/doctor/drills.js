'use strict';

// Shared by the tests of `doctor --failover` without Sentinels.

const assert = require('node:assert/strict');
const { startClosingProxy } = require('../../scripts/servers/closing-proxy');
const { startPair } = require('../../scripts/servers/replicated-pair');
const { proxiesFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { startCommand } = require('../support/start-command');

const testKeysOn = (server) => server.cli('KEYS', 'jambonz:doctor:*');

/** The items of the drill's list. The other test keys have a suffix. */
async function itemsOn(server) {
  const key = (await testKeysOn(server)).find((name) => name.split(':').length === 3);
  return key ? server.cli('LRANGE', key, 0, -1) : [];
}

/** Waits until the server has acknowledged some more test writes. */
async function moreWritesOn(server) {
  const before = (await itemsOn(server)).length;
  await pollUntil(async () => (await itemsOn(server)).length > before + 10);
}

/** Pauses the writes, so that the returned items are exactly those that the server has acknowledged. */
async function lastItemsOn(server) {
  await server.cli('CLIENT', 'PAUSE', 600_000, 'WRITE');
  return itemsOn(server);
}

/** A primary and its replica behind one address. After `move()`, new connections reach the replica. */
async function serviceFor(t, { closing, ...options } = {}) {
  const { primary, replica } = await startPair(options);
  t.after(() => Promise.all([primary.stop(), replica.stop()]));
  const [proxy] = (await proxiesFor(t, [primary])).proxies;
  const closer = closing && (await startClosingProxy(proxy, closing));
  t.after(() => closer?.stop());
  const { host, port } = closer ?? proxy;

  return {
    primary,
    replica,
    proxy,
    env: { JAMBONES_REDIS_HOST: `${host}:${port}` },
    move() {
      proxy.target = replica;
    },
    /** Promotes the replica while the primary goes on, and resolves to the number of writes that it lacks. */
    async loseWrites() {
      await replica.cli('REPLICAOF', 'NO', 'ONE');
      await moreWritesOn(primary);
      const lost = (await lastItemsOn(primary)).length - (await itemsOn(replica)).length;
      assert.ok(lost > 0);
      return lost;
    }
  };
}

/** Resolves when the drill waits for the failover. `report()` resolves to its JSON once it has ended. */
async function startDrill(t, env, ...flags) {
  const { child, shows, ended } = startCommand(['doctor', '--failover', '--json', ...flags], env);
  t.after(() => child.kill('SIGKILL'));
  let stdout = '';
  child.stdout.on('data', (chunk) => {
    stdout += chunk;
  });
  await shows(/Ctrl-C/);

  async function report() {
    const { code, text } = await ended;
    const { exitCode, findings, failover } = JSON.parse(stdout);
    assert.equal(code, exitCode);
    const said = (id) =>
      findings.flatMap((one) => (one.id === id ? `${one.level}: ${one.text}. ${one.advice}` : []));
    const steps = failover.moments.map(({ step }) => step);
    return { ...failover, exitCode, text, steps, said: (id) => said(id).join() };
  }
  const interrupt = () => {
    child.kill('SIGINT');
    return report();
  };
  return { child, shows, report, interrupt };
}

module.exports = { itemsOn, lastItemsOn, moreWritesOn, serviceFor, startDrill, testKeysOn };
