'use strict';

// Generates valid, nearly valid and corrupted variables and URLs. All choices come from one seeded generator,
// so that the seed reproduces a finding.

const { seeded } = require('../../../scripts/servers/seeded');

/** No message may contain this marker. */
const CANARY = 'CANARY';

const HOSTS = ['localhost', 'redis', 'redis-0.redis.ns.svc.cluster.local', 'a_b', '10.0.0.1', '127.0.0.1'];
const IPV6 = ['::1', 'fe80::1', '2001:db8::a00:1', '::ffff:a00:1'];
const WORDS = ['', '0', '1', 'true', 'false', 'no', 'off', 'yes', 'TRUE', 'Off ', 'null', 'undefined', 'NaN'];
const NUMBERS = [
  '1',
  '6379',
  '26379',
  '65535',
  '65536',
  '0',
  '-1',
  '1e3',
  '0x10',
  ' 42 ',
  '9007199254740993',
  '٣',
  '1.5'
];
/** These characters have a special meaning for at least one parser. */
const TELLING = [
  ...':,@/[]%?#&=. \t\n\0\\"\'{}|~-_+',
  '://',
  'tcp://',
  'redis://',
  'valkeys://',
  '%zz',
  '%00',
  '%40',
  'é',
  '😀',
  '\ud800',
  '\u2028'
];

/** Draws from one seeded generator. */
class Random {
  /** @param {number} seed */
  constructor(seed) {
    this.below = seeded(seed);
  }

  /** @template T @param {readonly T[]} list @returns {T} */
  pick(list) {
    return list[this.below(list.length)];
  }

  /**
   * @param {number} outOf
   * @returns {boolean} true with a probability of 1 in `outOf`
   */
  once(outOf) {
    return this.below(outOf) === 0;
  }
}

/**
 * @param {Random} random
 * @returns {string} a host, with brackets around an IPv6 address
 */
const host = (random) => (random.once(4) ? `[${random.pick(IPV6)}]` : random.pick(HOSTS));

/**
 * @param {string} written
 * @returns {string} the host without brackets
 */
const bare = (written) => written.replace(/^\[|\]$/g, '');

/** @param {Random} random */
const port = (random) => 1 + random.below(65_535);

/** @param {Random} random @returns {string} a password of any characters */
function secret(random) {
  let text = CANARY;
  for (let i = random.below(4); i > 0; i--) text += random.pick(TELLING);
  return random.once(2) ? text : random.below(1000) + text;
}

/**
 * @param {Random} random
 * @param {string} text
 * @returns {string} the text with up to three insertions or replacements
 */
function damaged(random, text) {
  for (let i = random.below(3); i >= 0; i--) {
    const at = random.below(text.length + 1);
    const piece = random.once(4) ? random.pick([...WORDS, ...NUMBERS]) : random.pick(TELLING);
    const end = random.once(2) ? at : at + 1 + random.below(3);
    text = text.slice(0, at) + piece + text.slice(end);
  }
  return text;
}

exports.CANARY = CANARY;
exports.NUMBERS = NUMBERS;
exports.Random = Random;
exports.WORDS = WORDS;
exports.bare = bare;
exports.damaged = damaged;
exports.host = host;
exports.port = port;
exports.secret = secret;
