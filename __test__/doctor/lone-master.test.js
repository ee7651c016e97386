'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { textOf } = require('../support/docs');
const { healthyFacts, standaloneFacts } = require('../support/doctor-facts');
const { NODE_CASES } = require('../support/doctor-node-cases');
const { SENTINEL_CASES } = require('../support/doctor-sentinel-cases');
const { adviceIn, stopServer } = require('./reports');

const PRECAUTION = /first save and copy the other nodes' data \(only this step: \S+recovery\.md#(\S+)\)/;
const RESTORES_A_LINK = /\b(?:start|restore) the|masterauth|replicaof|make it a replica/i;

const stopReplicas = (facts) => {
  for (const index of [1, 2]) stopServer(facts, index);
};

function breakLinks({ nodes: [master, ...replicas], sentinels }) {
  Object.assign(master, { replicas: [], followers: [] });
  for (const node of replicas) node.link = 'down';
  for (const view of sentinels.flatMap(({ replicas = [] }) => replicas)) view.link = 'err';
}

/** Checks the text report, and the findings in the order of `--json`. */
function assertCautionsOnce(facts, title) {
  for (const advice of [adviceIn(facts), runChecks(facts).map((finding) => finding.advice ?? '')]) {
    assert.equal(advice.filter((text) => PRECAUTION.test(text)).length, 1, title);
    assert.doesNotMatch(advice.join(' ').split(PRECAUTION)[0], RESTORES_A_LINK, title);
  }
}

describe("the precaution to copy the other nodes' data", () => {
  for (const [title, change] of Object.entries({
    'the replicas are stopped': stopReplicas,
    'the replicas have no link': breakLinks,
    'the replicas are stopped, and the master denies INFO and ROLE': (facts) => {
      stopReplicas(facts);
      Object.assign(facts.nodes[0], { role: undefined, replicas: undefined });
    },
    'the replicas are stopped, and the master refuses the login': (facts) => {
      stopReplicas(facts);
      const reach = { ok: false, ms: 1, code: 'WRONGPASS', message: 'WRONGPASS invalid password' };
      facts.nodes[0] = { address: facts.nodes[0].address, expected: 'master', reach, denied: [], unseen: [] };
    },
    'the Sentinels have forgotten the replicas': (facts) => {
      breakLinks(facts);
      facts.nodes.splice(1);
      for (const sentinel of facts.sentinels) [sentinel.replicas, sentinel.master.replicas] = [[], 0];
    },
    'a second node is a master': ({ nodes }) =>
      Object.assign(nodes[2], { role: 'master', follows: undefined, link: undefined }),
    'a Sentinel names an unknown master': ({ sentinels }) => (sentinels[2].names = '10.0.0.9:6379')
  })) {
    it(`is given once, before any advice that restores a link, if ${title}`, () => {
      const facts = healthyFacts();
      change(facts);
      assertCautionsOnce(facts);
    });
  }

  for (const [condition, app] of Object.entries({
    'whatever else is wrong': undefined,
    'if failures are reported as warnings': { pid: 1, blindSpots: [{ text: 'hidden', advice: 'Set it.' }] }
  })) {
    it(`keeps that place ${condition}`, () => {
      for (const [title, [change]] of Object.entries({ ...NODE_CASES, ...SENTINEL_CASES })) {
        const facts = { ...healthyFacts(), app };
        change(facts);
        const [master] = facts.nodes;
        if (master?.expected !== 'master' || master.role === 'replica') continue;
        breakLinks(facts);
        if (!runChecks(facts).some(({ isFirst }) => isFirst)) assertCautionsOnce(facts, title);
      }
    });
  }

  it('links to a step of the page', () => {
    const facts = healthyFacts();
    stopReplicas(facts);
    const [, anchor] = PRECAUTION.exec(adviceIn(facts).join(' '));
    assert.match(textOf('docs/recovery.md'), new RegExp(`^### ${anchor.replaceAll('-', '\\.? ')}$`, 'im'));
  });

  it('is not given with a replica online, for a stopped master, or without Sentinels', () => {
    const [degraded, stopped, standalone] = [healthyFacts(), healthyFacts(), standaloneFacts()];
    stopServer(degraded, 2);
    breakLinks(stopped);
    stopServer(stopped, 0);
    standalone.nodes[0].write = 'NOREPLICAS Not enough good replicas to write.';
    for (const facts of [degraded, stopped, standalone])
      assert.doesNotMatch(adviceIn(facts).join(' '), PRECAUTION);
  });
});
