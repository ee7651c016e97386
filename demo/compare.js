'use strict';

const { findDeployment } = require('./deployment');
const { Run } = require('./run');
const { heading, secondLine } = require('./view/comparison');

/** @typedef {import('./options').Client} Client */

/** @type {Client[]} */
const CLIENTS = ['native', 'rdh'];
const SECOND_MS = 1000;
const DEEDS = {
  kill: 'both masters are killed',
  stop: 'both masters hang: no replies, but their connections stay open',
  failover: 'both masters are replaced (SENTINEL FAILOVER)'
};

/**
 * Runs the same apps and the same fault with both clients at once. Each client has its own servers.
 * @param {import('./options').Options} options
 * @param {string} name of the run
 * @param {Run[]} runs takes both
 * @param {(line: string) => void} say
 * @returns {Promise<import('./run').Outcome[]>} that of this package first
 */
async function compare(options, name, runs, say) {
  const quiet = () => {};
  const deployments = [await findDeployment(name, say)];
  if (!deployments[0].servers) {
    await deployments[0].stop();
    throw new Error(
      '--compare injects a fault, so it needs its own servers: unset the JAMBONES_REDIS_* variables.'
    );
  }
  deployments.push(await findDeployment(name, quiet));
  say('Starting a second deployment for the other client, and three apps on each ...');
  runs.push(...CLIENTS.map((client, i) => new Run({ ...options, client }, name, deployments[i], quiet)));
  await Promise.all(runs.map((run) => run.start()));
  heading().forEach(say);
  let second = 0;
  let isBroken = false;
  const timer = setInterval(() => {
    second++;
    if (!isBroken && runs[0].steps.length > 0) {
      isBroken = true;
      say(`------ ${DEEDS[options.fault]}`);
    }
    say(
      secondLine(
        second,
        runs.map((run) => run.picture())
      )
    );
    if (second < options.seconds) return;
    clearInterval(timer);
    say('No new calls. Waiting for the last replies ...');
  }, SECOND_MS);
  return Promise.all(runs.map((run) => run.perform())).finally(() => clearInterval(timer));
}

module.exports = { compare };
