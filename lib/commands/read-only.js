'use strict';

// Finds commands that only read, although neither their name nor the server's COMMAND reply shows it.

const { keyPositions } = require('./key-positions');

/**
 * @typedef {import('../connection/encode').Argument[]} Arguments a command name, followed by its arguments
 */

/**
 * The read-only subcommands of each command.
 * @type {Record<string, Set<string>>}
 */
const SUBCOMMANDS = Object.fromEntries(
  Object.entries({
    acl: 'cat dryrun getuser list users whoami',
    client: 'getname getredir id info list trackinginfo',
    cluster: `count-failure-reports countkeysinslot getkeysinslot getslotmigrations info keyslot links myid myshardid
      nodes replicas shards slaves slot-stats slots`,
    command: 'count docs getkeys getkeysandflags info list',
    commandlog: 'get len',
    config: 'get',
    'ft.config': 'get',
    function: 'dump list stats',
    hotkeys: 'get',
    latency: 'doctor graph histogram history latest',
    memory: 'doctor malloc-stats stats usage',
    module: 'list',
    object: 'encoding freq idletime refcount',
    pubsub: 'channels numpat numsub shardchannels shardnumsub',
    script: 'exists show',
    sentinel: `ckquorum get-master-addr-by-name get-primary-addr-by-name info-cache master masters myid primaries
      primary replicas sentinels slaves`,
    slowlog: 'get len',
    xgroup: 'help',
    xinfo: 'consumers groups stream'
  }).map(([name, words]) => [name, new Set(['help', ...words.split(/\s+/)])])
);

/** The subcommands of these commands take a key. */
const TAKES_KEY = new Set(['memory', 'object', 'xinfo']);

/** @param {import('../connection/encode').Argument | undefined} word */
const lower = (word) => String(word ?? '').toLowerCase();

/**
 * The ID `$` means entries that arrive after the command, so a retry misses those that arrived in
 * between. `lib/client/handlers/blocking.js` still retries a blocking XREAD with `$`, as ioredis does.
 * @param {Arguments} args
 */
function readsFromFixedId(args) {
  const keys = keyPositions('xread', args).length;
  return keys > 0 && !args.slice(-keys).some((id) => String(id) === '$');
}

/**
 * @param {string} name in lower case
 * @returns {((args: Arguments) => boolean) | undefined} a function that tells whether the command only reads,
 *   or undefined if that does not depend on its arguments
 */
function readerOf(name) {
  if (name === 'xread') return readsFromFixedId;
  const words = Object.hasOwn(SUBCOMMANDS, name) ? SUBCOMMANDS[name] : undefined;
  // COMMAND without a subcommand also only reads.
  return words && ((args) => words.has(lower(args[1])) || (name === 'command' && args.length === 1));
}

/**
 * Returns the key of a subcommand, if it has one.
 * @param {string} name
 * @param {Arguments} args
 * @returns {string[]}
 */
const keyOfSubcommand = (name, args) => (TAKES_KEY.has(name) && args.length > 2 ? [String(args[2])] : []);

module.exports = { keyOfSubcommand, readerOf };
