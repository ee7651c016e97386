'use strict';

// The developer pages name commands that take too long to run here. Their scripts and flags must at least exist.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { it } = require('node:test');
const { scripts } = require('../../package.json');
const { ROOT } = require('../../scripts/lib');
const { textOf } = require('../consumers/pages');

const PAGES = [
  'README.md',
  'CONTRIBUTING.md',
  'demo/README.md',
  'docs/building.md',
  'docs/failover/README.md',
  'docs/installation.md',
  'docs/performance/method.md',
  'docs/testing.md'
];

/** @param {string} name of an npm script */
function helpOf(name) {
  const [, ...args] = scripts[name].split(' ');
  return execFileSync(process.execPath, [...args, '--help'], { cwd: ROOT, encoding: 'utf8' });
}

it('every npm script and flag that a developer page names exists', () => {
  const commands = [
    ...PAGES.map(textOf)
      .join('\n')
      .matchAll(/npm (?:run )?([\w:-]+) -- ([^`#\n]+)/g)
  ];
  assert.ok(commands.length > 0);
  const help = {};
  for (const [command, name, args] of commands) {
    assert.ok(name in scripts, command);
    help[name] ??= helpOf(name);
    for (const flag of args.match(/--[\w-]+/g) ?? []) assert.ok(help[name].includes(flag), command);
  }
});
