'use strict';

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { adopt } = require('../../scripts/servers/child-registry');
const { BIN } = require('./run-command');

/**
 * Starts `redis-native`, and gives access to its output while it runs.
 * @param {string[]} args
 * @param {Record<string, string>} env is added to the environment of this process
 * @param {string} [cwd]
 */
function startCommand(args, env, cwd) {
  const child = spawn(process.execPath, [BIN, ...args], {
    cwd,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe']
  });
  adopt(child);
  const output = { text: '' };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output.text += chunk;
      child.emit('shown');
    });
  }
  /** @param {RegExp} pattern the output to wait for; rejects if the command exits first */
  const shows = async (pattern) => {
    while (!pattern.test(output.text)) {
      if (child.exitCode !== null) throw new Error(`it ended without ${pattern}:\n${output.text}`);
      await Promise.race([once(child, 'shown'), once(child, 'exit')]);
    }
  };
  const ended = once(child, 'close').then(([code, signal]) => ({ code: code ?? signal, text: output.text }));
  return { child, shows, ended };
}

module.exports = { startCommand };
