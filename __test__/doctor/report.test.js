'use strict';

// The order and the wording of the problems in doctor's report.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { DOCTOR_AS_OPERATOR, resetCommand } = require('../../cli/checks/commands');
const { healthyFacts } = require('../support/doctor-facts');
const { NODE_CASES } = require('../support/doctor-node-cases');
const { SENTINEL_CASES } = require('../support/doctor-sentinel-cases');
const { inOneLine } = require('../support/run-command');
const { reportOn, stopServer } = require('./reports');

/** Three nodes and Sentinels at one address, with the default settings of Redis. */
function factsWithDefaults() {
  const moved = JSON.stringify(healthyFacts()).replace(/10\.0\.0\.(\d):(2?637)9/g, '10.0.0.1:$2$1');
  const facts = JSON.parse(moved);
  Object.assign(facts.configuration, { password: false, sentinelPassword: false });
  for (const { master } of facts.sentinels) master.downAfter = 30_000;
  for (const node of facts.nodes) Object.assign(node, { maxmemory: 0, syncDelay: 5, configFile: '' });
  return facts;
}

describe('the problems in the report', () => {
  it('are ordered by level, and then by lost data, open access, outages and tuning', () => {
    const facts = factsWithDefaults();
    facts.nodes[0].evicted = 1;
    facts.sentinels[0].reach.ms = 900;
    facts.sentinels[1].tilt = true;
    const expected = [
      /^WARNING .* has evicted/,
      /^WARNING \S+ does not require a password/,
      /^WARNING Sentinel \S+ does not require a password/,
      /^WARNING .* TILT/,
      /^WARNING several Sentinels/,
      /^WARNING down-after/,
      /^WARNING .* took 900 ms/,
      /^ADVICE .* erases recent writes/,
      /^ADVICE repl-diskless-sync-delay/
    ];
    const problems = reportOn(facts)
      .split(/^(?=FAILURE|WARNING|ADVICE)/m)
      .slice(1);
    assert.equal(problems.length, expected.length, problems.join(''));
    for (const [i, pattern] of expected.entries()) assert.match(inOneLine(problems[i]), pattern);
  });

  it('name every server without a password', () => {
    const text = inOneLine(reportOn(factsWithDefaults()));
    for (const port of ['637', '2637'])
      assert.match(
        text,
        RegExp(`:${port}1 does not require a password\\. Also affected: \\S+:${port}2, \\S+:${port}3 `)
      );
  });

  it('say once that the Sentinels share a host', () => {
    const text = inOneLine(reportOn(factsWithDefaults()));
    assert.deepEqual(text.match(/Sentinels (?:are|run) on \S+/g), ['Sentinels run on 10.0.0.1']);
    assert.match(text, /only the master's process fails/);
  });

  it('give each advice once, whichever servers are stopped', () => {
    for (const stopped of [[0], [1], [2], [0, 1], [1, 2]]) {
      for (const verbose of [false, true]) {
        const facts = healthyFacts();
        for (const index of stopped) stopServer(facts, index);
        const text = reportOn(facts, { verbose });
        const forOthers = stopped.includes(0) ? /Do not start/g : /SENTINEL RESET/g;
        for (const advice of [forOthers, /Nothing listens/g])
          assert.equal(inOneLine(text).match(advice).length, 1, text);
      }
    }
  });

  it("have the master's name in their commands, and each command on one line", () => {
    let count = 0;
    for (const [change] of Object.values({ ...NODE_CASES, ...SENTINEL_CASES })) {
      const facts = healthyFacts();
      facts.configuration.masterName = 'a-master-with-a-long-name';
      change(facts);
      const text = reportOn(facts, { verbose: true });
      assert.doesNotMatch(text, /<name>/);
      const commands =
        inOneLine(text).match(/SENTINEL SET \S+ \S+ \d+|SENTINEL RESET '\*'|CONFIG SET \S+ \d+/g) ?? [];
      for (const command of commands) assert.ok(text.includes(command), text);
      count += commands.filter((command) => command.includes(facts.configuration.masterName)).length;
    }
    assert.ok(count >= 3);
  });

  it('quote that name for a shell', () => {
    for (const masterName of ['mymaster', 'my master', "it's", `"a'\\b`, "it's $HOME", 'a;b*', '#1']) {
      const facts = factsWithDefaults();
      Object.assign(facts.configuration, { masterName });
      const [, name] = /SENTINEL SET (.*) down-after-milliseconds 3000/.exec(reportOn(facts));
      assert.equal(
        execFileSync('sh', ['-c', `printf '[%s]' ${name}`], { encoding: 'utf8' }),
        `[${masterName}]`
      );
    }
    assert.equal(resetCommand({ configuration: { masterName: 'a*' } }), "SENTINEL RESET 'a\\*'");
  });
});

describe('the conditions that were not checked', () => {
  function textWith(promotion, appsUser) {
    const facts = healthyFacts();
    Object.assign(facts.configuration, { appsUser });
    for (const node of facts.nodes) Object.assign(node.promotion, promotion);
    assert.ok(runChecks(facts).some(({ id }) => id === 'failover-unchecked'));
    return reportOn(facts);
  }

  it("lead to an operator's credentials before a real failover", () => {
    const [before, after] = textWith({ denied: undefined }).split(DOCTOR_AS_OPERATOR).map(inOneLine);
    assert.match(before, /^(?!.*--failover).*An operator's credentials would settle this/);
    assert.match(after, /doctor --failover/);
  });

  it('lead only to a real failover if those credentials would not help', () => {
    for (const text of [textWith({ isLoginCurrent: false }), textWith({ denied: undefined }, 'login')])
      assert.match(inOneLine(text), /^(?!.*would settle).*doctor --failover/);
  });
});
