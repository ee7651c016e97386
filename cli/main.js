'use strict';

const { parseArgs } = require('node:util');
const { version } = require('../package.json');
const { CommandLineError } = require('./terminal/command-line-error');
const { write } = require('./terminal/say');
const { escapeControlChars } = require('../lib/escape-control-chars');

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
    throw new CommandLineError(reason, command.USAGE);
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
  if (!Object.hasOwn(COMMANDS, name)) throw new CommandLineError(`unknown command: ${name}`, USAGE);

  const command = COMMANDS[name]();
  const { values, positionals } = readFlags(rest, command);
  if (values.help || positionals[0] === 'help') return print(command.USAGE);
  if (values.version) return print(version);
  return command.run(values, positionals);
}

/**
 * @param {Error} error
 * @returns {string} the message, with control characters escaped
 */
const textOf = (error) =>
  error instanceof CommandLineError
    ? error.message
    : error.message.split('\n').map(escapeControlChars).join('\n');

module.exports = { main, textOf };
