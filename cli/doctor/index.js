'use strict';

const { CommandLineError } = require('../shared/command-line-error');
const { coloursFor } = require('../terminal/colours');
const { startProgress } = require('../terminal/progress');
const { sayJson, write } = require('../terminal/say');
const { collect } = require('../shared/collect');
const { collectForApps } = require('./app-user');
const { exitCode, runChecks, verdict } = require('../shared/checks');
const { takeItsPlace } = require('./running-app');
const { toText } = require('./report');

const USAGE = `usage: redis-native doctor [options]

Says whether jambonz works with its Redis, would survive a failover, and what to
do about each problem. Reads the environment of the apps (JAMBONES_REDIS_*,
ENABLE_JAMBONES_REDIS_TLS): run it where they run, or name an app by --pid. To
see what the ACL allows it writes keys of its own (jambonz:doctor:*), which it
deletes at once.

  --pid N      examine the environment of the running process N
  --verbose    also list what is all right
  --json       facts and findings as JSON, without secrets
  --watch      then stay, and show what happens to the connection and to the
               Sentinels; Ctrl-C ends it
  --failover   make a replica the master, as redis-native failover does, with a
               writer running, and report outage, lost and repeated writes; asks
               first
  --yes        do not ask

Exit code: 0 all is well, 1 there are warnings, 2 there are failures.`;

const OPTIONS = /** @type {const} */ ({
  pid: { type: 'string' },
  verbose: { type: 'boolean' },
  json: { type: 'boolean' },
  watch: { type: 'boolean' },
  failover: { type: 'boolean' },
  yes: { type: 'boolean' }
});

/** @typedef {{pid?: string, verbose?: boolean, json?: boolean, watch?: boolean, failover?: boolean, yes?: boolean}} Flags */

/** @param {Flags} flags @param {(step: string) => void} [tell] */
async function examine({ failover, pid }, tell) {
  const { facts, options } = await (failover ? collect : collectForApps)(process.env, tell, pid);
  const findings = runChecks(facts);
  return { facts, options, findings, verdict: verdict(facts, findings), exitCode: exitCode(findings) };
}

/** @param {Awaited<ReturnType<typeof examine>>} report @param {Flags} flags */
function show({ facts, findings, verdict: answers, exitCode: code }, { json, verbose }) {
  if (json) sayJson({ exitCode: code, ...answers, findings, facts });
  else {
    const { variables } = facts.configuration;
    write(toText({ findings, variables, verdict: answers }, coloursFor(process.stdout), { verbose }));
  }
}

/**
 * @param {Flags} flags
 * @param {string[]} positionals
 * @returns {Promise<number>} the exit code
 */
async function run(flags, positionals) {
  const { pid, watch, failover, json } = flags;
  if (positionals.length > 0) throw new CommandLineError(`doctor takes no ${positionals[0]}`, USAGE);
  if (watch && (failover || json)) {
    throw new CommandLineError('--watch goes with neither --failover nor --json');
  }
  if (pid !== undefined) takeItsPlace(pid);
  const { tell, end } = startProgress();
  const report = await examine(flags, tell).finally(end);
  if (failover) return require('./failover').run(report, flags);
  show(report, flags);
  return watch && report.options ? require('./watch').run(report, () => examine(flags)) : report.exitCode;
}

module.exports = { OPTIONS, USAGE, run };
