'use strict';

// Shared by the tests of doctor's text report.

const fs = require('node:fs');
const path = require('node:path');
const { toText } = require('../../cli/doctor/report');
const { runChecks, verdict } = require('../../cli/checks');
const { coloursFor } = require('../../cli/terminal/colours');
const { inOneLine } = require('../support/run-command');

function reportOn(facts, { verbose, isTTY } = {}) {
  const findings = runChecks(facts);
  return toText({ facts, findings, verdict: verdict(facts, findings) }, coloursFor({ isTTY }, {}), {
    verbose
  });
}

/** @returns {string[]} each advice of the text report */
const adviceIn = (facts) =>
  [...reportOn(facts).matchAll(/^ +-> (.*(?:\n {12}.*)*)/gm)].map(([, text]) => inOneLine(text));

/** @returns {string[]} the lines of the table, without its headings */
const tableIn = (report) => /^server +role .*?\n(.*?)\n\n/ms.exec(`${report}\n\n`)?.[1].split('\n') ?? [];

/** @returns {string[][]} the cells of each line of the table */
const rowsIn = (report) => tableIn(report).map((line) => line.split(/ {2,}/));

function documentedReport() {
  const page = fs.readFileSync(path.join(__dirname, '../../docs/doctor.md'), 'utf8');
  return /^\$ node_modules\/\.bin\/redis-native doctor\n(.*?)\n```/ms.exec(page)[1];
}

/** Changes healthy facts as if the node and the Sentinel with this index had been stopped a while ago. */
function stopServer(facts, index) {
  const [node, sentinel] = [facts.nodes[index].address, facts.sentinels[index].address];
  const refused = (address) => ({
    address,
    reach: { ok: false, ms: 1, code: 'ECONNREFUSED', message: `connect ECONNREFUSED ${address}` },
    denied: []
  });
  facts.nodes[index] = { ...refused(node), expected: facts.nodes[index].expected, unseen: [] };
  facts.sentinels[index] = { ...refused(sentinel), configured: true };
  facts.tls = facts.tls.filter(({ address }) => address !== node && address !== sentinel);

  for (const { names, master, replicas = [], peers = [] } of facts.sentinels) {
    if (names === node) master.flags.push('s_down');
    for (const one of [...replicas, ...peers])
      if ([node, sentinel].includes(one.address)) one.flags.push('s_down');
  }
  const [master] = facts.nodes;
  master.replicas &&= master.replicas.filter(({ address }) => address !== node);
  master.followers &&= master.followers.filter((address) => address !== node);
}

module.exports = { adviceIn, documentedReport, reportOn, rowsIn, stopServer, tableIn };
