'use strict';

// The commands that findings tell an operator to paste.

const { DOCS } = require('../shared/docs');
const { urgentAdvice } = require('./urgent-advice');

/** The page with the commands that restore a master in any state of the deployment. */
const RECOVERY_PAGE = `${DOCS}/recovery.md`;
const PROCEDURE = urgentAdvice(
  [
    'Do not start or restart any node or Sentinel yet.',
    'To get a master again, follow',
    { toCopy: RECOVERY_PAGE }
  ],
  'because doctor cannot tell which node has the newest data, and a master with older data would erase it.'
);

/** Runs doctor with the operator's credentials, in the folder that `setup` writes. */
const DOCTOR_AS_OPERATOR = '(set -a; . ./app.env; . ./operator.env; redis-native doctor)';

/** Matches each command in a text, so that the report can keep it on one line. */
const COMMAND = new RegExp(
  [
    /SENTINEL (?:SET|RESET|REMOVE|MONITOR) (?!now:).*?(?= on (?:each|all) |[,.](?: |$))/,
    /\.\/servers\.sh install/,
    /CONFIG (?:REWRITE|SET [a-z-]+ (?:\d+|yes|no)\b)/,
    /REPLICAOF (?:NO ONE|\S+ \d+)/,
    /\(set -a; [^)]*\)/
  ]
    .map(({ source }) => source)
    .join('|')
);

/**
 * @param {string} word
 * @returns {string} the word as one argument for a shell and, unless it mixes ' with $, ` or !, for redis-cli's prompt
 */
function quoted(word) {
  if (/^[\w.:@/-]+$/.test(word)) return word;
  if (word.includes("'") && !/[$`!]/.test(word)) return `"${word.replace(/["\\]/g, '\\$&')}"`;
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/**
 * @param {import('../facts/types').Facts} facts
 * @returns {string} the name of the master as the argument of a command
 */
const nameArgument = ({ configuration: { masterName = '' } }) => quoted(masterName);

/**
 * @param {import('../facts/types').Facts} facts
 * @returns {string} the command that resets only this master. Its argument is a glob pattern
 */
const resetCommand = ({ configuration: { masterName = '' } }) =>
  `SENTINEL RESET ${quoted(masterName.replace(/[*?[\\]/g, '\\$&'))}`;

module.exports = { COMMAND, DOCTOR_AS_OPERATOR, PROCEDURE, RECOVERY_PAGE, nameArgument, resetCommand };
