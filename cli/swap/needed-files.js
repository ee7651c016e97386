'use strict';

// The files that an install needs next to package.json after the swap.

const { WORKSPACE_FILE } = require('./names');

/**
 * @typedef {object} Needed
 * @property {string} file its path in the app
 * @property {string} source what a Dockerfile copies: the file, or its folder
 * @property {string} title its name in messages
 * @property {string} exception the line that keeps it in the build context
 * @property {string} [comment] precedes each added line, so that `--undo` keeps an equal line of the user
 * @property {string} [manager] the only package manager that needs it
 */

/**
 * @param {string} name of the tarball in vendor/
 * @returns {Needed}
 */
const neededTarball = (name) => ({
  file: `vendor/${name}`,
  source: 'vendor',
  title: 'the folder vendor/',
  exception: '!vendor/*.tgz'
});

/**
 * pnpm refuses a frozen install if the overrides in the lock file are not in its settings.
 * @type {Needed}
 */
const NEEDED_WORKSPACE = {
  file: WORKSPACE_FILE,
  source: WORKSPACE_FILE,
  title: WORKSPACE_FILE,
  exception: `!${WORKSPACE_FILE}`,
  comment: '# pnpm needs the override that redis-native swap added.',
  manager: 'pnpm'
};

module.exports = { NEEDED_WORKSPACE, neededTarball };
