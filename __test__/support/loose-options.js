'use strict';

// Tries each ioredis option with a value of each type, and prints the cases in which ioredis works and this
// client does not. It runs as a separate process, because some values crash ioredis.
//
// Usage: node loose-options.js HOST PORT

const { Redis } = require('../..');
const { IGNORED, REJECTED, SUPPORTED } = require('../../lib/options/table');

const THEIRS = [require('ioredis').Redis, require('ioredis-6').Redis];

/** @type {Record<string, any>} */
const VALUES = {
  undefined,
  null: null,
  'an empty text': '',
  0: 0,
  1: 1,
  5: 5,
  '-1': -1,
  1.5: 1.5,
  '1e12': 1e12,
  infinity: Number.POSITIVE_INFINITY,
  NaN: Number.NaN,
  "'1'": '1',
  "'5'": '5',
  "'any'": 'any',
  "'true'": 'true',
  true: true,
  false: false,
  'an object': {},
  'a list': [],
  'a function': () => undefined,
  'a Buffer': Buffer.from('any'),
  'a BigInt': 1n,
  'a symbol': Symbol('any')
};

/** The timeouts for ioredis, which may hang, and for this client, which must not. */
const [THEIR_TIME, OWN_TIME] = [500, 20_000];

const [host, port] = process.argv.slice(2);

/**
 * These options are skipped, because other values could reach an unrelated server, such as the developer's
 * own Redis.
 */
const ADDRESS = new Set(['host', 'port']);

/** @param {any} Client @param {string} option @param {any} value @param {number} time @returns {Promise<string>} */
async function outcome(Client, option, value, time) {
  let client;
  try {
    client = new Client({ host, port: Number(port), [option]: value });
  } catch (error) {
    return `throws: ${error.message}`;
  }
  client.on('error', () => undefined);
  const late = new Promise((resolve) => setTimeout(resolve, time, 'is silent').unref());
  const answer = client.echo('hello').catch((/** @type {Error} */ error) => `rejects: ${error.message}`);
  const said = await Promise.race([answer, late]);
  try {
    client.disconnect();
  } catch {
    return 'cannot be ended';
  }
  return said;
}

/** @param {string} option */
async function compare(option) {
  const found = Object.entries(VALUES).map(async ([title, value]) => {
    const theirs = await Promise.all(THEIRS.map((Client) => outcome(Client, option, value, THEIR_TIME)));
    if (theirs.some((said) => said !== 'hello')) return [];
    const own = await outcome(Redis, option, value, OWN_TIME);
    return own === 'hello' ? [] : [`${option}: ${title} ${own}`];
  });
  return (await Promise.all(found)).flat();
}

async function main() {
  process.on('uncaughtException', () => undefined);
  process.on('unhandledRejection', () => undefined);
  console.warn = () => undefined;
  const differences = [];
  for (const name of Object.keys({ ...SUPPORTED, ...IGNORED, ...REJECTED })) {
    if (!ADDRESS.has(name)) differences.push(...(await compare(name)));
  }
  process.stdout.write(JSON.stringify(differences), () => process.exit());
}

main();
