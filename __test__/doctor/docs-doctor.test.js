'use strict';

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { DOCTOR_AS_OPERATOR } = require('../../cli/checks/commands');
const { FINDINGS } = require('../../cli/checks/finding-table');
const { healthyFacts } = require('../support/doctor-facts');
const { sentinelsFor } = require('../support/fixtures');
const { BIN, inOneLine, runCommand } = require('../support/run-command');
const { documentedReport, reportOn, stopServer } = require('./reports');

const ROOT = path.join(__dirname, '../..');
const read = (/** @type {string[]} */ ...parts) => fs.readFileSync(path.join(ROOT, ...parts), 'utf8');

/**
 * @param {string} text
 * @param {RegExp} pattern with a group
 */
const all = (text, pattern) => [...new Set([...text.matchAll(pattern)].map(([, id]) => id))].sort();

/** Matches a command that sets variables for doctor, with its continuation lines. */
const COMMAND_WITH_ADDRESS = /^ *(JAMBONES_\w+=(?:.*\\\n)*.*redis-native doctor)$/gm;

describe('the commands that give doctor an address', () => {
  it('work as the page and the help show them', async (t) => {
    const { master, sentinels } = await sentinelsFor(t, { sentinels: 1, replicas: 1 });
    const { stdout: help } = await runCommand(['doctor', '--help']);
    const commands = all(read('docs', 'doctor.md'), COMMAND_WITH_ADDRESS);
    assert.equal(commands.length, 2);
    assert.deepEqual(all(help, COMMAND_WITH_ADDRESS).map(inOneLine), commands.map(inOneLine));

    for (const command of commands) {
      const script = command
        .replace(/(?<=_HOST=)\S+/, `${master.host}:${master.port}`)
        .replace(/(?<=_SENTINELS=)\S+/, `${sentinels[0].host}:${sentinels[0].port}`)
        .replace('redis-native', '"$@"');
      const options = { env: { PATH: process.env.PATH }, encoding: 'utf8' };
      const { stdout } = spawnSync('sh', ['-c', script, 'sh', process.execPath, BIN], options);
      assert.match(stdout, /^jambonz works/);
    }
  });

  it('follow the refusal of an address on the command line, which repeats no password', async () => {
    for (const args of [['--host', '127.0.0.1'], ['redis://:hunter2@127.0.0.1']]) {
      const { code, stderr } = await runCommand(['doctor', ...args]);
      assert.equal(code, 2);
      assert.equal(all(stderr, COMMAND_WITH_ADDRESS).length, 2);
      assert.doesNotMatch(stderr, /hunter2/);
    }
  });
});

describe('docs/doctor.md', () => {
  const sources = [
    ...fs
      .readdirSync(path.join(ROOT, 'cli/checks'), { recursive: true })
      .filter((name) => name.endsWith('.js'))
      .map((name) => read('cli/checks', name)),
    read('cli/doctor/failover-findings.js'),
    read('cli/doctor/drill/findings.js')
  ];
  const source = sources.join('\n');
  const ids = all(source, /\b(?:ok|advisory|warning|appFailure|failoverFailure)\)?\(\s*'([a-z0-9-]+)'/g);

  it('documents exactly the findings that exist', () => {
    assert.ok(ids.length > 50);
    const page = read('docs', 'doctor.md');
    const findings = page.slice(page.indexOf('| id | level |'));
    const rows = findings.split('\n').filter((line) => line.startsWith('| `'));
    const documented = all(rows.map((row) => row.split('|')[1]).join('\n'), /`([a-z0-9-]+)`/g);
    assert.deepEqual(documented, ids);
    assert.deepEqual(Object.keys(FINDINGS).sort(), ids);
  });

  it('shows the report on a stopped server as it is printed', () => {
    const facts = healthyFacts();
    stopServer(facts, 2);
    for (const node of facts.nodes) node.minReplicas = 0;
    assert.equal(documentedReport(), reportOn(facts));
  });

  it('explains each state of the table', () => {
    const folder = 'cli/doctor/report/overview';
    const code = fs.readdirSync(path.join(ROOT, folder)).map((name) => read(folder, name));
    const states = all(code.join('\n'), /(?:healthy|doubtful|faulty)\((?:'|`\$\{text\}, )([\w ,]+)['`]\)/g);
    assert.ok(states.length > 20);
    const page = read('docs', 'doctor.md');
    assert.deepEqual(
      states.filter((state) => !page.includes(`${state}\``)),
      []
    );
  });

  it('shows the command for an operator that the report and operations.md give', () => {
    for (const page of ['doctor.md', 'operations.md'])
      assert.ok(read('docs', page).includes(`\n${DOCTOR_AS_OPERATOR}\n`), page);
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
