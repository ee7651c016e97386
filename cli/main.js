'use strict';

const { parseArgs } = require('node:util');
const { version } = require('../package.json');
const { CommandLineError } = require('./terminal/command-line-error');
const { hidePasswordOf, withoutPasswords } = require('./terminal/hidden-passwords');
const { write } = require('./terminal/say');
const { escapeControlChars } = require('../lib/escape-control-chars');
const { masked } = require('../lib/options/configuration-error');
const { containsPassword } = require('../lib/options/find-password');

const USAGE = `usage: redis-native <command> [options]

  swap [dir]   replace @jambonz/realtimedb-helpers in an app with this package
  doctor       check that jambonz works with its Redis and survives a failover
  failover     promote a replica without losing any client's writes
  setup        generate the configuration for a three-node Sentinel deployment
  move         migrate a standalone Redis to that deployment without downtime

redis-native <command> --help shows the options of a command.
redis-native --version shows the version of this package.`;

/**
 * @typedef {object} Command
 * @property {string} USAGE
 * @property {import('node:util').ParseArgsConfig['options']} OPTIONS
 * @property {(flags: any, positionals: string[]) => Promise<number>} run resolves to the exit code
 */

/** @type {Record<string, () => Command>} */
const COMMANDS = {
  swap: () => require('./swap'),
  doctor: () => require('./doctor'),
  failover: () => require('./failover'),
  setup: () => require('./setup'),
  move: () => require('./move')
};

/** The options that every command accepts. */
const COMMON = /** @type {const} */ ({
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean', short: 'v' }
});

/**
 * @param {string[]} args
 * @param {Command} command
 */
function readFlags(args, command) {
  try {
    return parseArgs({ args, options: { ...command.OPTIONS, ...COMMON }, allowPositionals: true });
  } catch (error) {
    const [reason] = /** @type {Error} */ (error).message.split('. ');
    // If a space is missing, the name of an unknown option includes its value.
    throw new CommandLineError(
      reason.replace(/^(Unknown option '[\w-]*)[^\w'-].*/s, "$1...'"),
      command.USAGE
    );
  }
}

/**
 * Refuses a password in an address or a number, whose errors would quote parts of it. A path or a dependency may be
 * valid with one, so that password is only hidden.
 * @param {string} name of the command
 * @param {Record<string, unknown>} values
 * @param {string[]} positionals
 */
function checkPasswords(name, { out, spec, vendor, ...others }, positionals) {
  const paths = [out, spec, vendor, ...(name === 'swap' ? positionals : [])];
  for (const path of paths) if (typeof path === 'string') hidePasswordOf(path);

  // The other commands quote no positional argument.
  const words = [...Object.values(others), ...(name === 'setup' ? positionals : [])];
  if (words.some((word) => containsPassword(word) || String(word).includes('@'))) {
    throw new CommandLineError(
      'An argument contains a user or a password. Write an address as HOST or HOST:PORT, ' +
        'and put the credentials into variables, such as JAMBONES_REDIS_PASSWORD.'
    );
  }
}

/**
 * @param {string} text
 * @returns {0}
 */
function print(text) {
  write(text);
  return 0;
}

/**
 * @param {string[]} args of the command line
 * @returns {Promise<number>} the exit code
 */
async function main(args) {
  // `help doctor` is `doctor --help`.
  const [name = '--help', ...rest] = args[0] === 'help' ? [...args.slice(1), '--help'] : args;
  if (name === '--version' || name === '-v') return print(version);
  if (name === '--help' || name === '-h') return print(USAGE);
  if (!Object.hasOwn(COMMANDS, name)) throw new CommandLineError(`unknown command: ${masked(name)}`, USAGE);

  const command = COMMANDS[name]();
  const { values, positionals } = readFlags(rest, command);
  if (values.help || positionals[0] === 'help') return print(command.USAGE);
  if (values.version) return print(version);

  checkPasswords(name, values, positionals);
  return command.run(values, positionals);
}

/**
 * @param {Error} error
 * @returns {string} the message, with control characters escaped
 */
const textOf = (error) =>
  error instanceof CommandLineError
    ? withoutPasswords(error.message)
    : withoutPasswords(error.message).split('\n').map(escapeControlChars).join('\n');

module.exports = { main, textOf };
