'use strict';

const readline = require('node:readline');
const { CommandLineError } = require('./command-line-error');
const { paragraph } = require('./text');

/**
 * @param {string} question
 * @param {{yes?: boolean}} options with `--yes`, the question is skipped
 * @returns {Promise<boolean>}
 */
async function confirmed(question, { yes }) {
  if (yes) return true;
  if (!process.stdin.isTTY) {
    throw new CommandLineError(`${question} There is no terminal to ask on: add --yes to proceed.`);
  }
  const agreed = /^y(?:es)?$/i.test((await readAnswer(`${paragraph(question)} [y/N] `)).trim());
  if (!agreed) process.stderr.write('Nothing was changed.\n');
  return agreed;
}

/**
 * @param {string} prompt
 * @returns {Promise<string>} the line that was typed; empty after Ctrl-C or Ctrl-D
 */
function readAnswer(prompt) {
  const terminal = readline.createInterface({ input: process.stdin, output: process.stderr });
  return new Promise((resolve) => {
    terminal.once('close', () => {
      process.stderr.write('\n');
      resolve('');
    });
    terminal.question(prompt, (answer) => {
      terminal.removeAllListeners('close').close();
      resolve(answer);
    });
  });
}

module.exports = { confirmed };
