'use strict';

const { CommandLineError } = require('../terminal/command-line-error');
const { Deployment } = require('../deployment/servers');
const { PAGE } = require('../facts/migration-progress');
const { refuseOutdatedFolder } = require('../deployment/outdated-folder');
const { say } = require('../terminal/say');
const { withInterruptionNotice } = require('../terminal/signals');
const { addUsers, checkOldIsUnused, forget, lock, removeUsers, setTlsOnly, unlock } = require('./migration');
const { addPasswords, removeOldPasswords } = require('./passwords');

const USAGE = `usage: redis-native move STEP [--back | --dry-run | --finish]

Changes the running servers without downtime. Run it in the folder that setup
wrote; it keeps that folder up to date. Each step can be repeated, and refuses
to run if an earlier step is missing.

  users       add the new users to the old Redis
  lock        disable the old credentials, and enable failovers
  forget      make the Sentinels forget the old Redis or a replaced server
  tls         close the plain-text ports
  passwords   add a new password for each one that setup generated

  --back      undo users, lock or tls
  --dry-run   with forget: only check that the old Redis may be stopped
  --finish    with passwords: remove the old passwords

${PAGE}`;

const OPTIONS = /** @type {const} */ ({
  back: { type: 'boolean' },
  'dry-run': { type: 'boolean' },
  finish: { type: 'boolean' }
});

/** @type {Record<string, import('./migration').Step>} by the command line after `move` */
const STEPS = {
  users: addUsers,
  'users --back': removeUsers,
  lock,
  'lock --back': unlock,
  forget,
  'forget --dry-run': checkOldIsUnused,
  tls: (deployment) => setTlsOnly(deployment, true),
  'tls --back': (deployment) => setTlsOnly(deployment, false),
  passwords: addPasswords,
  'passwords --finish': removeOldPasswords
};

/**
 * @param {Record<string, boolean>} flags
 * @param {string[]} positionals
 * @returns {Promise<number>} the exit code
 */
async function run(flags, positionals) {
  if (positionals.length === 0) throw new CommandLineError('missing step', USAGE);
  const name = [...positionals, ...Object.keys(flags).map((flag) => `--${flag}`)].join(' ');
  if (name === 'forget --back') {
    throw new CommandLineError(`Start the old Redis, and the Sentinels discover it: ${PAGE}#the-way-back`);
  }
  // The arguments are not repeated, because one may be a password.
  if (!Object.hasOwn(STEPS, name))
    throw new CommandLineError('unknown step, or an argument that the step does not take', USAGE);

  const deployment = new Deployment();
  try {
    await refuseOutdatedFolder(deployment);
    const notice = `Interrupted, so the step may be only partly applied. Run redis-native move ${name} again.`;
    say(await withInterruptionNotice(notice, () => STEPS[name](deployment)));
    return 0;
  } catch (error) {
    if (error instanceof CommandLineError) throw error;
    throw new CommandLineError(
      `The step is only partly applied: ${/** @type {Error} */ (error).message}. ` +
        `Fix the cause, and run redis-native move ${name} again.`
    );
  } finally {
    deployment.close();
  }
}

module.exports = { OPTIONS, USAGE, run };
