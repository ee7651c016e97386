'use strict';

// Programs that change the state of a connection. A step has a `call`, the state that it `sets`, and the step that
// `undo`es it. `observe` asks the server for that state, and asserts what must hold after any outcome.
// Faults hit the `commands` of a program. One that `needsEventLoop` cannot reconnect while that is blocked.

const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { pollUntil } = require('../../support/poll-until');

const PATIENCE = { timeout: 15_000 };

/** Returns a step that sets one part of the state, and whose undoing sets it back. */
const change = (part, from, to, call) => ({
  sets: { [part]: to },
  call: (client, run) => call(client, to, run),
  undo: { sets: { [part]: from }, call: (client, run) => call(client, from, run) }
});

/** @param {'' | 'p' | 's'} prefix of the commands */
function subscriptions(prefix, options) {
  const step = (name, to) =>
    change(name, 1 - to, to, (client, on, { id }) =>
      client[`${prefix}${on ? '' : 'un'}subscribe`](id + name)
    );
  const receivers = ({ admin, id }, name) =>
    admin.command(prefix === 's' ? 'SPUBLISH' : 'PUBLISH', id + name, '');

  return {
    options,
    commands: /subscribe$/,
    start: { a: 0, b: 0 },
    afterLoss: options?.autoResubscribe === false ? { a: 0, b: 0 } : undefined,
    steps: [step('a', 1), step('b', 1), step('a', 0)],
    async observe(client, run) {
      const state = { a: await receivers(run, 'a'), b: await receivers(run, 'b') };
      const isSubscriber = state.a + state.b > 0 && options?.protocol !== 3;
      assert.equal(client.mode, isSubscriber ? 'subscriber' : 'normal');
      return state;
    },
    async finish(client, run) {
      client[`${prefix}unsubscribe`]();
      assert.equal(await client[`${prefix}unsubscribe`](), 0);
      assert.equal(await client.get(run.id), null);
      assert.equal((await receivers(run, 'a')) + (await receivers(run, 'b')), 0);
    }
  };
}

/** Returns a field of CLIENT INFO, which the main connection and an auxiliary one must agree on. */
async function sharedField(client, { id }, field) {
  const read = async () => new RegExp(` ${field}=(\\S+)`).exec(await client.client('INFO'))[1];
  const onMain = await read();
  const blocked = client.blpop(id, 15);
  const [beside] = await Promise.all([read(), client.rpush(id, 'item')]);
  assert.equal(beside, onMain, `the connections differ in ${field}`);
  assert.deepEqual(await blocked, [id, 'item']);
  return onMain;
}

const select = (from, to) => change('db', from, to, (client, db) => client.select(db));
const auth = (from, to) =>
  change('user', from, to, (client, user, { id }) => client.auth(id + user, 'token-0'));

/** However the calls end, no transaction and no watch may remain. */
const transaction = (calls, options) => ({
  options,
  commands: /^(watch|unwatch|multi|set|exec)$/,
  callers: ['goes on'],
  steps: [(client, { id }) => client.watch(id), ...calls].map((call) => ({ call })),
  async observe(client, { admin, id }) {
    await admin.command('SET', id, 'changed');
    assert.deepEqual(await client.multi().set(`${id}other`, 'v').exec(), [[null, 'OK']]);
    assert.equal(await client.del(`${id}other`), 1);
    return {};
  }
});

const INLINE = [(client) => client.multi({ pipeline: false }), (client, { id }) => client.set(id, 'v')];
const ENDINGS = {
  'multi().exec()': [(client, { id }) => client.multi().set(id, 'v').exec()],
  'unwatch()': [(client) => client.unwatch()],
  // If multi() has failed, these are errors that leave the watch in place, as in Redis.
  ...Object.fromEntries(
    ['exec', 'discard'].map((name) => [
      `inline ${name}()`,
      [
        ...INLINE,
        (client) => client[name]().catch((error) => /without MULTI/.test(error.message) && client.unwatch())
      ]
    ])
  )
};

/** Changes the token, and returns a function that tells whether the client has sent it. */
function nextToken(run) {
  const token = `token-${++run.tokens}`;
  return () => run.sent.some((command) => command.includes(token));
}

const renewal = {
  async call(_, run) {
    const isSent = nextToken(run);
    // In an outage the token cannot be sent, so the step ends after a few polls.
    await (run.proxy.mode === 'refuse' ? sleep(100) : pollUntil(isSent, PATIENCE));
  }
};

/** Adds renewals of the token to a program. */
const withRenewals = (program) => ({
  ...program,
  hasTokens: true,
  needsEventLoop: true,
  callers: ['goes on'],
  commands: /^auth$|subscribe$/,
  steps: [...program.steps.slice(0, 1), renewal, renewal],
  async observe(client, run) {
    await pollUntil(nextToken(run), PATIENCE);
    await client.ping();
    return program.observe(client, run);
  }
});

const PROGRAMS = {
  channels: subscriptions(''),
  'channels without autoResubscribe': subscriptions('', { autoResubscribe: false }),
  'channels in RESP3': { ...subscriptions('', { protocol: 3 }), isLong: true },
  patterns: { ...subscriptions('p'), isLong: true },
  'shard channels': { ...subscriptions('s'), isLong: true, needs: 'ssubscribe' },
  SELECT: {
    commands: /^select$/,
    start: { db: 0 },
    // The server has no database 99.
    steps: [select(0, 1), { ...select(1, 99), sets: {} }, select(1, 2)],
    observe: async (client, run) => ({ db: Number(await sharedField(client, run, 'db')) })
  },
  AUTH: {
    commands: /^auth$/,
    start: { user: 'first' },
    steps: [auth('first', 'second'), { ...auth('second', 'nobody'), sets: {} }],
    observe: async (client, run) => ({ user: (await sharedField(client, run, 'user')).slice(run.id.length) })
  },
  tokens: withRenewals({ steps: [], observe: () => ({}) }),
  'tokens of a subscriber': { ...withRenewals(subscriptions('')), deniable: /^auth$/ },
  ...Object.fromEntries(
    Object.entries(ENDINGS).flatMap(([name, calls]) => [
      [`a watch and ${name}`, transaction(calls)],
      [`a plain watch and ${name}`, transaction(calls, { sharedWatch: false })]
    ])
  ),
  'connect() during quit()': {
    commands: /^set$/,
    needsEventLoop: true,
    callers: ['goes on'],
    steps: [
      {
        async call(client, { id }) {
          const ended = new Promise((resolve) => client.once('end', resolve));
          const calls = [client.set(id, 'v'), client.quit()];
          if (client.status !== 'reconnecting') await ended;
          await Promise.allSettled([...calls, client.connect()]);
        }
      }
    ],
    observe: () => ({})
  }
};

module.exports = { PATIENCE, PROGRAMS };
