'use strict';

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const path = require('node:path');
const { adopt } = require('../../scripts/servers/child-registry');
const { readersShell } = require('./readers-shell');

const BIN = path.join(__dirname, '..', '..', 'cli', 'redis-native.js');
const CTRL_C = '\u0003';
const CTRL_D = '\u0004';

/** @param {string} word */
const quoted = (word) => `'${word.replaceAll("'", "'\\''")}'`;

/**
 * Runs a program in a pseudo-terminal from the Linux version of script(1).
 * @param {string[]} words the program and its arguments
 * @param {{cwd?: string, env?: Record<string, string>, type: string, after: RegExp, meanwhile?: () => Promise<void>}} dialogue
 *   `type` is typed when `after` was shown and `meanwhile` has finished
 * @returns {Promise<{code: number, text: string}>} the exit code and the terminal output
 */
async function programInTerminal(words, { cwd, env, type, after, meanwhile }) {
  // Without `exec`, dash would remain the program's parent, and Ctrl-C would end it with the exit code 130.
  const command = `exec ${words.map(quoted).join(' ')}`;
  const child = spawn('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
    cwd,
    env: { ...process.env, TERM: 'xterm', ...env }
  });
  adopt(child);
  let text = '';
  let typed = false;
  child.stdout.on('data', async (chunk) => {
    text += chunk;
    if (typed || !after.test(text)) return;
    typed = true;
    await meanwhile?.();
    child.stdin.write(type);
  });
  const [code] = await once(child, 'close');
  return { code, text: text.replaceAll('\r\n', '\n') };
}

/**
 * Runs a page's commands in a terminal.
 * @param {string} commands
 * @param {Parameters<typeof programInTerminal>[1]} dialogue
 */
const pasteInTerminal = (commands, dialogue) => programInTerminal(readersShell(commands), dialogue);

/**
 * Runs `redis-native` in a terminal.
 * @param {string[]} args
 * @param {Parameters<typeof programInTerminal>[1]} dialogue
 */
const runInTerminal = (args, dialogue) => programInTerminal([process.execPath, BIN, ...args], dialogue);

/** The reason to skip terminal tests on this platform, or false. */
const noTerminal = process.platform !== 'linux' && 'script(1) has different options outside Linux';

module.exports = { CTRL_C, CTRL_D, noTerminal, pasteInTerminal, programInTerminal, runInTerminal };
