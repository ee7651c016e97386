'use strict';

// Generates random requests on a few keys, so that most of them depend on earlier ones.

/** @typedef {(bound: number) => number} Random */
/** @typedef {[name: string, ...args: any[]]} Call a method of the client or a helper, and its arguments */
/**
 * @typedef {object} Request
 * @property {'command' | 'pipeline' | 'transaction' | 'helper'} kind
 * @property {Call[]} calls
 */

const WRITE_IF_ODD = `
local n = tonumber(redis.call('GET', KEYS[1]) or 0)
if n % 2 == 1 then return redis.call('INCR', KEYS[1]) end
return n`;
const APPEND_TO_UNDECLARED = "return redis.call('APPEND', ARGV[1], ARGV[2])";

/** The option `scripts` of the clients. */
const SCRIPTS = {
  writeIfOdd: { numberOfKeys: 1, lua: `${WRITE_IF_ODD} -- called by its digest` },
  lengthOf: { numberOfKeys: 1, readOnly: true, lua: "return redis.call('STRLEN', KEYS[1])" }
};
const DATABASES = [0, 1];

/**
 * @param {Random} random
 * @returns {() => Request[]} returns the requests of one step
 */
function requestGenerator(random) {
  /** @type {<T>(choices: T[]) => T} */
  const pick = (choices) => choices[random(choices.length)];
  let count = 0;
  const value = () => `v${count++}`;
  const [text, number, list, hash] = ['text', 'number', 'list', 'hash'].map(
    (type) => () => `${type}:${random(3)}`
  );
  /** @type {Array<() => Call>} */
  const reads = [
    () => ['get', text()],
    () => ['get', number()],
    () => ['mget', text(), number()],
    () => ['lrange', list(), 0, -1],
    () => ['hget', hash(), 'field'],
    () => ['exists', list(), hash()]
  ];
  /** @type {Array<() => Call>} */
  const writes = [
    () => ['set', text(), value()],
    () => ['mset', text(), value(), text(), value()],
    () => ['append', text(), value()],
    () => ['incr', number()],
    () => ['rpush', list(), value()],
    () => ['lpop', list()],
    () => ['rpoplpush', list(), list()]
  ];
  /** @type {Array<() => Call>} */
  const scripts = [
    () => ['eval', WRITE_IF_ODD, 1, number()],
    () => ['eval', APPEND_TO_UNDECLARED, 0, text(), value()],
    () => ['writeIfOdd', number()],
    () => ['lengthOf', text()]
  ];
  /** @type {Array<() => Call>} */
  const helpers = [
    () => ['addKey', text(), value()],
    () => ['addKeyNx', text(), value()],
    () => ['retrieveKey', text()],
    () => ['deleteKey', pick([hash, number])()],
    () => ['incrKey', number(), pick([0, 600])],
    () => ['decrKeyIfExists', number()],
    () => ['createSet', 'set', [value()]],
    () => ['createHash', hash(), { field: value() }, pick([0, 600])],
    () => ['retrieveHash', hash()],
    () => ['pushBack', list(), value()],
    () => ['popFront', list()]
  ];
  /** @type {(kind: Request['kind'], ...calls: Call[]) => Request} */
  const request = (kind, ...calls) => ({ kind, calls });
  const some = (/** @type {Array<() => Call>} */ makers) =>
    Array.from({ length: 1 + random(4) }, () => pick(makers)());
  const plain = [...reads, ...writes];

  /** @type {Array<() => Request[]>} */
  const common = [
    () => [request('command', pick(reads)())],
    () => [request('command', pick(writes)())],
    () => [request('helper', pick(helpers)())]
  ];
  /** @type {Array<() => Request[]>} */
  const special = [
    () => [request('command', pick(scripts)())],
    () => [request('pipeline', ...some([...plain, ...scripts]))],
    () => [request('pipeline', ['brpoplpush', list(), list(), 0.02], ...some(plain))],
    () => [request('transaction', ...some(plain))],
    () => [
      random(2)
        ? request('command', ['watch', pick([text, number])()])
        : request('transaction', ...some(plain))
    ],
    () => [request('command', ['select', pick(DATABASES)])],
    () => [
      request('command', pick([['ping'], ['dbsize'], ['unwatch'], ['publish', 'channel', 'message']])),
      request('command', ['hscan', hash(), 0])
    ],
    () => [request('command', ['xread', 'BLOCK', 1 + random(50), 'STREAMS', 'stream', '0'])],
    () => {
      // Later commands do not wait for a blocking command, so they do not use its key.
      const key = `job:${count++}`;
      const push = random(2) ? [request('command', ['rpush', key, 'first', 'second'])] : [];
      return [...push, request('command', ['blpop', key, 0.03])];
    }
  ];
  // Each seed uses only some kinds. Otherwise the strictest kind would hide the faults of the others.
  const chosen = [...common, ...special.filter(() => random(2) === 0)];
  return () => pick(random(3) === 0 ? common : chosen)();
}

module.exports = { DATABASES, SCRIPTS, requestGenerator };
