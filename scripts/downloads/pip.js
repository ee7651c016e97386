'use strict';

const { execFile } = require('node:child_process');
const { promisify } = require('node:util');

const run = promisify(execFile);

/**
 * Runs pip on packages, without their dependencies.
 * @param {'install' | 'download'} command
 * @param {string[]} args
 */
async function pip(command, ...args) {
  await run('python3', ['-m', 'pip', '--version']).catch(() => {
    throw new Error(
      'This build downloads tools with pip, but `python3 -m pip` does not run. Install it, for example with ' +
        '`apt install python3-pip`, `dnf install python3-pip`, `apk add py3-pip` or `brew install python`.'
    );
  });
  await run('python3', ['-m', 'pip', command, '--quiet', '--no-deps', ...args]);
}

module.exports = { pip };
