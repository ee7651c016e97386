'use strict';

const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('./root');

/**
 * Runs git in the project's own repository. A repository that merely contains this folder is not asked, because its
 * commits and ignore rules are those of another project.
 * @param {string[]} args
 * @returns {string | undefined} the output, unless there is no such repository, or git is missing or fails
 */
function gitOutput(...args) {
  if (!fs.existsSync(path.join(ROOT, '.git'))) return undefined;

  const { status, stdout } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
  return status === 0 ? stdout.trimEnd() : undefined;
}

module.exports = { gitOutput };
