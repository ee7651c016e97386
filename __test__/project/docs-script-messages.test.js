// test: quick no-server
'use strict';

// An operator who searches the manual for a message of the server scripts must find a quotation of it.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { projectFiles } = require('../../scripts/common/project-files');
const { sectionOf, textOf } = require('../support/docs');

/** Parts of the sentences that are neither a wait nor a refusal. */
const OTHER_SENTENCES = [
  // These report a step, or warn without stopping.
  /^(?:Installing|Repairing|Handed over|WARNING:) /,
  /^\S+ (?:is the master\.|is the master, and comes last|replaces the master|replicates from|leads to the master)/,
  // These correct the command line.
  /^(?:Run this as root|\S+ needs one file name|Name the hosts|usage:)/,
  // These only precede or follow another message.
  /^(?:Nothing was changed\. \$1|\$output\n\$\* failed\.)$/,
  /^(?:The data node is …|This server is not installed|Fix the cause|Get the right version|\$1 It is the master)/
];

/** The argument of these functions is printed after a sentence that the manual quotes. */
const WITH_PREFIX = {
  'docs/operations/server.sh': /refuse_outdated ".*/g,
  'docs/operations/prestop.sh': /(?:fail |give_up |refusal=)".*/g
};

/** A quotation that fits more messages than this, such as "was not started", does not identify one. */
const MAX_MATCHES = 4;

/** @returns {string[]} every sentence in double quotes, so that a new way to print one is noticed too */
function messagesOf(script) {
  let code = textOf(script).replace(/^ *#.*/gm, '');
  if (script in WITH_PREFIX) code = code.replace(WITH_PREFIX[script], '');
  const substitution = /\$\([^()\n]*\)/g;
  while (code.match(substitution)) code = code.replace(substitution, '…');

  // In awk, a message begins with a space.
  const strings = code.matchAll(/(?<=[ =])"(?![ ;)\n])((?:[^"\\]|\\.)*)"|print \w+ " ([^"]+)"/g);
  return Array.from(strings, ([, inShell, inAwk]) => inShell ?? inAwk)
    .filter((text) => /[a-z]{2} [a-z]{2}/i.test(text) && /[\w})…][.:](?:\s|}?$)/.test(text))
    .filter((text) => !text.startsWith('$(') && !OTHER_SENTENCES.some((pattern) => pattern.test(text)));
}

const quotationsIn = (text) => Array.from(text.matchAll(/"([^"\n]+ [^"\n]+)"/g), ([, words]) => words);

const MESSAGES = projectFiles(/^docs\/operations\/.+\.sh$/).flatMap(messagesOf);
// One message says either "has newer data" or "may have newer data".
const quoting = (words) => MESSAGES.filter((text) => text.replace(/\$\{\d:-(\w+)}/, '$1').includes(words));

const TABLE = ['docs/maintenance.md', 'Messages of the scripts'];
const SECTIONS = [TABLE, ['docs/recovery.md', 'If the script refuses']];

it('the manual quotes every message with which a server script waits or refuses', () => {
  assert.ok(MESSAGES.length > 70);
  const quoted = SECTIONS.flatMap((section) => quotationsIn(sectionOf(...section)))
    .map(quoting)
    .filter((messages) => messages.length <= MAX_MATCHES)
    .flat();
  assert.deepEqual(
    MESSAGES.filter((message) => !quoted.includes(message)),
    []
  );
});

it('the table of messages quotes only what a script prints', () => {
  assert.deepEqual(
    quotationsIn(sectionOf(...TABLE)).filter((words) => quoting(words).length === 0),
    []
  );
});
