'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { toText } = require('../shared/address');
const { CommandLineError } = require('../shared/command-line-error');
const { oldAddressOf, serversOf } = require('./addresses');
const { filesOf } = require('./files');
const { tellNextSteps } = require('./next-steps');
const { describeOld, oldOptions } = require('../shared/old-redis');

const USAGE = `usage: redis-native setup SERVER SERVER SERVER [options]

Writes a Sentinel deployment: a folder for each server, with passwords and
certificates, and the environment of apps and operators. Then it says what to do
with them. It changes no server, and overwrites no file.

SERVER is the address or name at which the apps and the other servers reach it.
With HOST:PORT, the data node has that port, and the Sentinel 20000 more.

  --from HOST[:PORT]   the Redis in use, to take over while calls go on; default:
                       JAMBONES_REDIS_HOST, if it is set
  --compose            for Docker Compose instead of systemd
  --memory SIZE        maxmemory, at most half of a server's memory; default:
                       that of the Redis in use, or else 2gb
  --out FOLDER         default: redis-deployment`;

const OPTIONS = /** @type {const} */ ({
  from: { type: 'string' },
  compose: { type: 'boolean' },
  memory: { type: 'string' },
  out: { type: 'string' }
});

/** For their owner alone. @param {string} folder @param {import('./files').Files} files */
function write(folder, files) {
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(folder, name);
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    fs.writeFileSync(file, text, { flag: 'wx', mode: name.endsWith('.sh') ? 0o700 : 0o600 });
  }
}

/**
 * @param {{from?: string, compose?: boolean, memory?: string, out?: string}} flags
 * @param {string[]} positionals
 * @returns {Promise<number>} the exit code
 */
async function run({ from, compose, memory, out = 'redis-deployment' }, positionals) {
  const typed = positionals.flatMap((word) => word.split(',')).filter(Boolean);
  if (typed.length < 3 || typed.length % 2 === 0) {
    throw new CommandLineError(
      `Name three servers, or a larger odd number, not ${typed.length}: a failover needs a majority. That of the Redis in use may be one of them.`,
      USAGE
    );
  }
  if (memory !== undefined && !/^[1-9]\d{0,6}[mg]b$/i.test(memory)) {
    throw new CommandLineError(`--memory must be a size such as 512mb or 4gb, not "${memory}"`);
  }
  const folder = path.resolve(out);
  if (fs.existsSync(folder) && (!fs.statSync(folder).isDirectory() || fs.readdirSync(folder).length > 0)) {
    throw new CommandLineError(
      `${folder} exists, and nothing is overwritten: name another folder with --out.`
    );
  }
  const inUse = from ?? (process.env.JAMBONES_REDIS_HOST ? toText(oldOptions()) : undefined);
  const address = inUse === undefined ? undefined : oldAddressOf(inUse);
  const servers = serversOf(typed, address);
  const deployment = { servers, compose, memory, old: address && (await describeOld(address, memory)) };
  write(folder, filesOf(deployment));
  tellNextSteps(deployment, out);
  return 0;
}

module.exports = { OPTIONS, USAGE, run };
