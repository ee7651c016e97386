'use strict';

const { CommandLineError } = require('../shared/command-line-error');
const { say } = require('../terminal/say');
const { Deployment } = require('./deployment');
const { PAGE } = require('../shared/migration');
const { STEPS } = require('./steps');

const USAGE = `usage: redis-native move STEP [--back]

The steps from one Redis to three that change running servers. Run it in the
folder that setup --from wrote. A step refuses if it comes too early.

  users    adds the new users to the old Redis
  lock     turns the old login off, and allows failovers
  forget   makes the Sentinels forget the old Redis, once it is stopped
  tls      closes the ports for plain text

  --back   takes the step back

${PAGE}`;

const OPTIONS = /** @type {const} */ ({ back: { type: 'boolean' } });

/** @param {{back?: boolean}} flags @param {string[]} positionals @returns {Promise<number>} the exit code */
async function run({ back }, positionals) {
  const name = positionals.join(' ');
  if (!Object.hasOwn(STEPS, name))
    throw new CommandLineError(name ? `there is no step ${name}` : 'name a step', USAGE);
  const step = STEPS[name][back ? 1 : 0];
  if (!step)
    throw new CommandLineError(`Start the old Redis, and the Sentinels find it: ${PAGE}#the-way-back`);
  const deployment = new Deployment();
  say(await step(deployment).finally(() => deployment.close()));
  return 0;
}

module.exports = { OPTIONS, USAGE, run };
