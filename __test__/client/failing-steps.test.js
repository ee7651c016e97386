'use strict';

// Lets the first command of a program fail, then the second, and so on. Whatever the caller does next, the server must
// have a state that agrees with the results of the calls, and keep it after a reconnection.

const assert = require('node:assert/strict');
const { after, describe, it } = require('node:test');
const { connectResp } = require('../../scripts/servers/resp-client');
const { withServer } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { BLOCKED_LOOP, COMMAND_FAULTS, OUTAGE, play } = require('./failing-steps/play');
const { PROGRAMS } = require('./failing-steps/programs');

const CALLERS = ['goes on', 'repeats', 'undoes', 'has a second caller', 'has an opposing caller'];
const CONCURRENT_RUNS = 16;
/** A server that denied MULTI, EXEC or UNWATCH would leave any client with an open transaction or watch. */
const DENIABLE = /^(?!multi|exec|unwatch)/;

/** @param {string[]} commands those that the program sends without a fault */
function plansOf({ callers = CALLERS, deniable = DENIABLE, steps }, commands) {
  const faults = [
    ...Object.keys(COMMAND_FAULTS).flatMap((fault) => commands.map((_, at) => ({ fault, at }))),
    ...steps.map((_, at) => ({ fault: OUTAGE, at }))
  ].filter(({ fault, at }) => fault !== 'an error reply' || deniable.test(commands[at]));

  const optionsFor = ({ fault }) => [
    {},
    { enableOfflineQueue: false },
    ...(fault === OUTAGE ? [{ queueMaxCommands: 0 }] : [])
  ];
  return faults.flatMap((plan) =>
    callers.flatMap((caller) => optionsFor(plan).map((options) => ({ ...plan, caller, options })))
  );
}

describe('the state of a client after a failed step', () => {
  const place = {};
  after(() => place.admin?.close());
  withServer(async ({ server }) => {
    Object.assign(place, { server, admin: await connectResp({ ...server.connection, timeout: 60_000 }) });
  });

  for (const [name, program] of Object.entries(PROGRAMS)) {
    it(`is true for ${name}`, program.isLong ? LONG : {}, async (t) => {
      if (program.needs && !(await place.admin.command('COMMAND', 'INFO', program.needs))[0])
        return t.skip(`not applicable without ${program.needs}`);

      const wrong = [];
      const attempt = (plan) =>
        play(place, program, plan).catch(({ message }) => {
          wrong.push(`${JSON.stringify(plan)}: ${message.replace(/\s+/g, ' ')}`);
        });

      const { commands } = await play(place, { ...program, finish: undefined }, { at: 0 });
      assert.ok(commands.length > 0);
      const plans = plansOf(program, commands);
      const next = plans.values();
      const work = async () => {
        for (const plan of next) await attempt(plan);
      };
      await Promise.all(Array.from({ length: CONCURRENT_RUNS }, work));

      // These runs would block the others.
      const blocked = program.needsEventLoop ? [] : [...program.steps.keys()];
      for (const at of blocked) await attempt({ fault: BLOCKED_LOOP, at });

      t.diagnostic(`${plans.length + blocked.length} runs`);
      assert.equal(wrong.length, 0, wrong.join('\n'));
    });
  }
});
