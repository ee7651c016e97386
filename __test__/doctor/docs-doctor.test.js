'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { runChecks, verdict } = require('../../cli/shared/checks');
const { FINDINGS } = require('../../cli/shared/finding-table');
const { toText } = require('../../cli/doctor/report');
const { coloursFor } = require('../../cli/terminal/colours');
const { healthyFacts } = require('../support/doctor-facts');

const ROOT = path.join(__dirname, '../..');
const read = (/** @type {string[]} */ ...parts) => fs.readFileSync(path.join(ROOT, ...parts), 'utf8');

/**
 * @param {string} text
 * @param {RegExp} pattern with a group
 */
const all = (text, pattern) => [...new Set([...text.matchAll(pattern)].map(([, id]) => id))].sort();

describe('docs/doctor.md', () => {
  const sources = [
    ...fs
      .readdirSync(path.join(ROOT, 'cli/shared/checks'), { recursive: true })
      .filter((name) => name.endsWith('.js'))
      .map((name) => read('cli/shared/checks', name)),
    read('cli/doctor/failover-findings.js')
  ];
  const source = sources.join('\n');
  const ids = all(source, /\b(?:ok|advisory|warning|appFailure|failoverFailure)\)?\(\s*'([a-z0-9-]+)'/g);

  it('documents exactly the findings that exist', () => {
    assert.ok(ids.length > 50);
    const [, findings] = read('docs', 'doctor.md').split('\n## Findings\n');
    const rows = findings.split('\n').filter((line) => line.startsWith('| `'));
    const documented = all(rows.map((row) => row.split('|')[1]).join('\n'), /`([a-z0-9-]+)`/g);
    assert.deepEqual(documented, ids);
    assert.deepEqual(Object.keys(FINDINGS).sort(), ids);
  });

  it('shows a report as it is printed', () => {
    const facts = healthyFacts();
    const message = 'AUTH: WRONGPASS the server refuses the username or the password';
    const reach = { ok: false, ms: 1, code: 'ERR_REDIS_AUTH', message };
    facts.nodes = facts.nodes.map(({ address, expected }) => ({
      address,
      expected,
      reach,
      denied: [],
      unseen: []
    }));
    facts.tls = [];
    Object.assign(facts.configuration, { tls: false, tlsFiles: false });
    facts.client = { error: reach };
    const findings = runChecks(facts);
    const text = toText({ findings, variables: {}, verdict: verdict(facts, findings) }, coloursFor({}, {}));
    const [, shown] =
      read('docs', 'doctor.md')
        .split('\n$ node_modules/.bin/redis-native doctor\n')[1]
        .match(/^(.*?)\n```/s) ?? [];
    assert.equal(shown, text);
  });

  it('links to existing pages by URL, because the package has no docs folder', () => {
    const pages = sources.flatMap((text) => [...text.matchAll(/(DOCS\}|docs)\/([\w-]+\.md)/g)]);
    assert.ok(pages.length > 5);
    for (const [text, where, page] of pages) {
      assert.equal(where, 'DOCS}', text);
      assert.ok(fs.existsSync(path.join(ROOT, 'docs', page)), page);
    }
    const { DOCS } = require('../../cli/shared/docs');
    const { homepage } = JSON.parse(read('package.json'));
    assert.equal(DOCS, `${homepage.replace('#readme', '')}/blob/main/docs`);
  });
});
