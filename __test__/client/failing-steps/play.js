'use strict';

// Runs one program with one fault, and compares the server's state with what the callers were told.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('../../..');
const { startProxy } = require('../../../scripts/servers/chaos-proxy');
const { nextEvent } = require('../../support/next-event');
const { pollUntil } = require('../../support/poll-until');
const { PATIENCE } = require('./programs');

const SHORT_DEADLINE_MS = 100;
const USERS = ['first', 'second'];
const PASSWORDS = Array.from({ length: 8 }, (_, i) => `>token-${i}`);

/** These faults hit one command. `ended` resolves when its caller has got a result. */
const COMMAND_FAULTS = {
  'a lost request': () => ({ arrives: false }),
  'a lost reply': () => ({ arrives: true }),
  'a timeout': (ended) => ({ until: ended }),
  'a timeout and a lost reply': (ended) => ({ arrives: true, meanwhile: () => ended }),
  'an error reply': () => ({ instead: ['no-such-command'] })
};
/** These faults hit one step. */
const OUTAGE = 'an outage';
const BLOCKED_LOOP = 'a reconnection while the event loop is blocked';

/** Blocks this process while the server replies to a client, closes its connection and accepts the next one. */
function replaceWhileBlocked({ connection }, id) {
  const script = `
    const { connectResp } = require(${JSON.stringify(require.resolve('../../../scripts/servers/resp-client'))});
    connectResp(${JSON.stringify(connection)}).then(async (admin) => {
      const find = async () => /^id=(\\d+) .* name=${id} /m.exec(await admin.command('CLIENT', 'LIST'))?.[1];
      await admin.command('CLIENT', 'KILL', 'ID', await find());
      // A client without a pending command may notice the loss only when its event loop runs again.
      for (let i = 0; i < 15 && !(await find()); i++) await new Promise((resolve) => setTimeout(resolve, 20));
      // Allows time for the rest of the handshake.
      setTimeout(() => admin.close(), 50);
    });`;
  execFileSync(process.execPath, ['-e', script], { timeout: 20_000 });
}

/** Waits until the client is connected, and the server has answered what the client has sent by itself. */
async function settled(client) {
  for (let i = 0; i < 2; i++) await pollUntil(() => client.ping().catch(() => false), PATIENCE);
}

let runs = 0;

class Run {
  id = `run${++runs}:`;
  tokens = 0;
  /** All commands that the proxy has seen. */
  sent = [];
  /** The names of those that a fault could have hit. */
  commands = [];
  #server;
  #program;
  #plan;
  /** For each part of the state, the values that agree with the results of the calls. */
  #possible = {};
  /** Resolves when the first call of the current step has a result. */
  #ended;

  /** @param {{fault?: string, at?: number, caller?: string, options?: object}} plan */
  constructor({ server, admin }, program, plan) {
    this.admin = admin;
    this.#server = server;
    this.#program = program;
    this.#plan = plan;
    this.#allow(program.start);
  }

  async play() {
    this.proxy = await startProxy({ target: this.#server });
    try {
      await this.#connect();
      for (const [i, step] of this.#program.steps.entries()) await this.#step(step, i);
      this.#ended = undefined;
      await this.#verify();
    } finally {
      this.client?.disconnect();
      await this.proxy.stop();
      await this.admin.command('ACL', 'DELUSER', ...USERS.map((user) => this.id + user));
    }
    return this;
  }

  async #connect() {
    const { fault, at, options } = this.#plan;
    for (const user of USERS)
      await this.admin.command('ACL', 'SETUSER', this.id + user, 'on', '~*', '&*', '+@all', ...PASSWORDS);

    this.proxy.faultFor = (command) => {
      this.sent.push(command);
      if (!this.#ended || !this.#program.commands.test(command[0])) return;
      if (this.commands.push(command[0]) - 1 === at) return COMMAND_FAULTS[fault]?.(this.#ended);
    };

    // The proxy would be blocked together with the event loop.
    const { host, port } = fault === BLOCKED_LOOP ? this.#server : this.proxy;
    this.client = new Redis({
      host,
      port,
      connectionName: this.id,
      username: this.id + USERS[0],
      password: this.#program.hasTokens ? () => `token-${this.tokens}` : 'token-0',
      passwordRefreshInterval: 100,
      reconnectDelay: 10,
      reconnectDelayMax: 30,
      ...this.#program.options,
      ...options
    }).on('error', () => {});
    await nextEvent(this.client, 'ready');
  }

  async #step(step, index) {
    const { client, proxy } = this;
    const { at, caller } = this.#plan;
    const fault = index === at ? this.#plan.fault : undefined;
    if (fault === OUTAGE) await Promise.all([nextEvent(client, 'close'), proxy.setMode('refuse')]);

    // On a busy machine, a short deadline would add a second fault to the other runs.
    const expires = fault === OUTAGE || this.#plan.fault?.startsWith('a timeout');
    const calls = [this.#call(step, expires ? client.withOptions({ deadline: SHORT_DEADLINE_MS }) : client)];
    this.#ended = calls[0];
    if (caller === 'has a second caller') calls.push(this.#call(step, client));
    if (caller === 'has an opposing caller') calls.push(this.#call(step.undo, client));

    if (fault === BLOCKED_LOOP) {
      await new Promise((resolve) => process.nextTick(resolve));
      replaceWhileBlocked(this.#server, this.id);
    }
    const { error } = await calls[0];
    if (fault === OUTAGE) await proxy.setMode('pass');
    await pollUntil(() => client.status === 'ready', PATIENCE);

    if (error && caller === 'repeats') calls.push(this.#call(step, client));
    if (error && caller === 'undoes') calls.push(this.#call(step.undo, client));
    for (const result of await Promise.all(calls)) this.#record(result);
  }

  #call({ call, sets = {} }, client) {
    return call(client, this).then(
      () => ({ sets }),
      (error) => ({ sets, error })
    );
  }

  #record({ sets, error }) {
    if (!error) for (const part of Object.keys(sets)) this.#possible[part] = [];
    if (error?.name !== 'ReplyError') this.#allow(sets);
  }

  #allow(state = {}) {
    for (const [part, value] of Object.entries(state))
      this.#possible[part] = [...(this.#possible[part] ?? []), value];
  }

  async #verify() {
    const { admin, client, id } = this;
    const { afterLoss, finish, observe } = this.#program;
    const look = () => settled(client).then(() => observe(client, this));

    const state = await look();
    if (this.proxy.accepted !== 1) this.#allow(afterLoss);
    for (const [part, value] of Object.entries(state))
      assert.ok(
        this.#possible[part].includes(value),
        `${part} is ${value} instead of ${this.#possible[part]}`
      );

    // The runs take turns with the two ways to get a new connection.
    if (this.#plan.at % 2 === 0) await Promise.all([nextEvent(client, 'ready'), client.disconnect(true)]);
    else await Promise.all([nextEvent(client, 'end').then(() => client.connect()), client.disconnect()]);
    assert.deepEqual(await look(), afterLoss ?? state, 'a reconnection has led to another state');
    await finish?.(client, this);

    client.disconnect();
    // A forgotten connection would return within this time.
    if (this.#plan.fault === OUTAGE) await sleep(100);
    await pollUntil(async () => !(await admin.command('CLIENT', 'LIST')).includes(`user=${id}`), PATIENCE);
  }
}

const play = (place, program, plan) => new Run(place, program, plan).play();

module.exports = { BLOCKED_LOOP, COMMAND_FAULTS, OUTAGE, play };
