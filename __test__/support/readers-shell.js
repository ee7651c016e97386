'use strict';

// A reader's shell goes on after a command has failed. `set -e` would hide what the rest of a block does then.

/** Makes the shell, and each subshell, end with the status of its first failed command. */
const REPORT_FIRST_FAILURE = `set -E; trap 'trap "exit $?" EXIT; trap - ERR' ERR`;

/**
 * Returns the program and the arguments that run every command of a script, and fail if one of them has failed.
 * As with `set -e`, a failure before `&&` counts only in the last command. Unlike an interactive shell, this one ends at
 * `${NAME:?}` if the variable is empty.
 * @param {string} script
 * @returns {string[]}
 */
function readersShell(script) {
  // Bash would read the user's .bashrc if its input is a socket, as under ssh.
  return ['bash', '--norc', '-c', `${REPORT_FIRST_FAILURE}\n${script}`];
}

module.exports = { readersShell };
