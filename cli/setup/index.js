'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { toText } = require('../shared/address');
const { CommandLineError } = require('../terminal/command-line-error');
const { setVariables } = require('../connection/configuration');
const { writeFiles } = require('../deployment/file-access');
const { describeOld, oldOptions } = require('../deployment/old-redis');
const { say } = require('../terminal/say');
const { oldAddressOf, serversOf } = require('./addresses');
const { filesOf } = require('./files');
const { printNextSteps } = require('./next-steps');
const { renew } = require('./renew');
const { replace } = require('./replace');
const { update } = require('./update');

const USAGE = `usage: redis-native setup SERVER SERVER SERVER... [options]
       redis-native setup --update | --renew | --replace OLD NEW

Generates a Sentinel deployment: a folder for each server with its passwords and
certificates, a proxy for clients without Sentinel support, and the variables
for apps and operators. It prints the next steps, and changes no server.

SERVER is the address or name at which the apps and the other servers reach it.
With HOST:PORT, the data node uses that port, and the Sentinel that port + 20000.

  --from HOST[:PORT]   the standalone Redis to migrate from; default:
                       JAMBONES_REDIS_HOST, if it is set
  --compose            use Docker Compose instead of systemd
  --memory SIZE        maxmemory, at most half of a server's memory; default:
                       that of the old Redis, or else 2gb
  --out FOLDER         a new or empty folder; default: redis-deployment

In an existing deployment folder, followed by ./servers.sh install:

  --update             regenerate the scripts, units and proxy files, and record
                       the state of the running servers
  --renew              also issue new server certificates
  --replace OLD NEW    also give a lost server a new address`;

const OPTIONS = /** @type {const} */ ({
  from: { type: 'string' },
  compose: { type: 'boolean' },
  memory: { type: 'string' },
  out: { type: 'string' },
  update: { type: 'boolean' },
  renew: { type: 'boolean' },
  replace: { type: 'boolean' }
});

/** @type {Record<string, {hostCount: number, apply: (hosts: string[]) => Promise<string>}>} by option */
const CHANGES = {
  update: { hostCount: 0, apply: update },
  renew: { hostCount: 0, apply: renew },
  replace: { hostCount: 2, apply: replace }
};

/** @typedef {{from?: string, compose?: boolean, memory?: string, out?: string}} Flags */

/**
 * @param {Flags} flags
 * @param {string[]} positionals
 */
async function create({ from, compose, memory, out = 'redis-deployment' }, positionals) {
  const typed = positionals.flatMap((word) => word.split(',')).filter(Boolean);
  if (typed.length < 3 || typed.length % 2 === 0) {
    throw new CommandLineError(
      `Name three servers, or a larger odd number, not ${typed.length}: a failover needs a majority. ` +
        'The server of the old Redis may be one of them.',
      USAGE
    );
  }
  if (memory !== undefined && !/^[1-9]\d{0,6}[mg]b$/i.test(memory)) {
    throw new CommandLineError(`--memory must be a size such as 512mb or 4gb, not "${memory}"`);
  }

  const folder = path.resolve(out);
  if (fs.existsSync(folder) && (!fs.statSync(folder).isDirectory() || fs.readdirSync(folder).length > 0)) {
    throw new CommandLineError(
      `${folder} exists, and nothing is overwritten. Name another folder with --out.`
    );
  }

  const oldRedis = from ?? (setVariables(process.env).JAMBONES_REDIS_HOST ? toText(oldOptions()) : undefined);
  const address = oldRedis === undefined ? undefined : oldAddressOf(oldRedis);
  const servers = serversOf(typed, address);
  const request = { servers, compose, memory, old: address && (await describeOld(address, memory)) };

  writeFiles(filesOf(request), folder);
  printNextSteps(request, out);
}

/**
 * @param {Flags} flags
 * @param {string[]} positionals
 * @returns {Promise<number>} the exit code
 */
async function run(flags, positionals) {
  const options = Object.keys(flags);
  const change = options.find((option) => Object.hasOwn(CHANGES, option));
  if (change === undefined) {
    await create(flags, positionals);
    return 0;
  }

  const { hostCount, apply } = CHANGES[change];
  if (options.length > 1)
    throw new CommandLineError(`--${change} cannot be combined with other options`, USAGE);
  if (positionals.length !== hostCount) {
    throw new CommandLineError(`--${change} takes ${hostCount} arguments, not ${positionals.length}`, USAGE);
  }

  say(await apply(positionals));
  return 0;
}

module.exports = { OPTIONS, USAGE, run };
