'use strict';

// Some pages name commands that take too long to run here. Their scripts, flags and files must at least exist.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { scripts } = require('../../package.json');
const { projectFiles } = require('../../scripts/common/project-files');
const { ROOT } = require('../../scripts/common/root');
const { FILE: REFERENCE, commandsPage } = require('../../scripts/generate/commands');
const { textOf } = require('../support/docs');

const PAGES = projectFiles((name) => name.endsWith('.md') && name !== 'docs/THIRD_PARTY.md');
const TEXT = PAGES.map(textOf).join('\n');
const FLAG = /--[\w-]+/g;

/** @param {string} name of an npm script */
function helpOf(name) {
  const [, ...args] = scripts[name].split(' ');
  return execFileSync(process.execPath, [...args, '--help'], { cwd: ROOT, encoding: 'utf8' });
}

it('every npm script and flag that a page names exists', () => {
  const commands = [...TEXT.matchAll(/npm (?:run |(?=test\b))([\w:-]+)(?: -- ([^`#\n]+))?/g)];
  assert.ok(commands.length > 20);
  const flagsOf = {};
  for (const [command, name, args = ''] of commands) {
    assert.ok(name in scripts, command);
    for (const flag of args.match(FLAG) ?? []) {
      // `helpOf` throws if the script rejects --help, which its text does not list.
      flagsOf[name] ??= ['--help', ...helpOf(name).match(FLAG)];
      assert.ok(flagsOf[name].includes(flag), command);
    }
  }
});

it('every file or folder of the repository that a page names exists', () => {
  const named = TEXT.match(
    /(?<=[` ])(?:__test__|\.ci|bench|cli|examples|lib|scripts|src)\/[\w./-]*\w(?=[` \n])/g
  );
  assert.ok(named.length > 50);
  // A module may be named as `require` takes it.
  const exists = (name) => ['', '.js'].some((extension) => fs.existsSync(path.join(ROOT, name + extension)));
  assert.deepEqual(
    named.filter((name) => !exists(name)),
    []
  );
});

it('docs/commands.md has the help of the commands: run scripts/generate/commands.js after a change', () => {
  assert.equal(fs.readFileSync(REFERENCE, 'utf8'), commandsPage());
});
