// test: download:servers
'use strict';

const { before, test } = require('node:test');
const assert = require('node:assert/strict');
const delivery = require('../../lib/commands/delivery');
const table = require('../../lib/commands/command-table');
const { readerOf } = require('../../lib/commands/read-only');
const { CAN_UNPACK, condaServer } = require('../../scripts/servers/conda-forge');
const { startRedis } = require('../../scripts/servers/redis-server');

/**
 * The manually reviewed writes that must not run twice. They pop, count, append, move, run code, report the
 * previous state, or would delete what other clients have stored since.
 */
const NOT_REPEATABLE = new Set(
  `append bitop copy decr decrby delifeq flushall flushdb geosearchstore getdel
  getset hgetdel hincrby hincrbyfloat hpersist hsetnx incr incrby incrbyfloat linsert lmove lmpop lpop lpush lpushx lrem ltrim migrate move
  msetex msetnx persist pfdebug rename renamenx restore restore-asking rpop rpoplpush rpush rpushx sdiffstore setbit setnx smove spop
  swapdb vadd vrem vsetattr xackdel xadd xautoclaim xclaim xdelex xgroup xtrim zdiffstore zincrby zinterstore zmpop zpopmax zpopmin zrangestore zremrangebyrank zunionstore
  arinsert arring arseek delex increx trimslots xcfgset xidmprecord xnack
  blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin xreadgroup`.split(/\s+/)
);

/**
 * The commands of the installed server and of the newest servers.
 * @type {Array<[string, number, string[]]>}
 */
const commands = [];

before(async () => {
  const newest = CAN_UNPACK ? [await condaServer('redis-8.8'), await condaServer('valkey-9.1')] : [];
  for (const binary of [undefined, ...newest]) {
    const redis = await startRedis({ binary });
    commands.push(...(await redis.cli('COMMAND')));
    await redis.stop();
  }
});

const flagged = (flag) =>
  commands.filter(([, , flags]) => flags.includes(flag)).map(([name]) => name.toLowerCase());
const repeatable = (name, ...args) =>
  Boolean(delivery.deliveryFlags(name, [name, ...args]) & delivery.IDEMPOTENT);
const isWrite = (name) => Boolean(delivery.deliveryFlags(name, [name]) & delivery.WRITE);

test('read-only commands are retried and not held, and write commands are held', () => {
  // Redis 6 does not describe subcommands, and flags XREAD as a read regardless of its arguments.
  const reads = flagged('readonly').filter(
    (name) => table[name] && readerOf(name) === undefined && !flagged('blocking').includes(name)
  );
  assert.ok(reads.length > 50);
  assert.deepEqual(
    reads.filter((name) => !repeatable(name) || isWrite(name)),
    []
  );
  assert.deepEqual(
    flagged('write').filter((name) => !isWrite(name)),
    []
  );
});

test('every write command of the server is classified as idempotent or not', () => {
  const reviewed = (name) => delivery.IDEMPOTENT_WRITES.has(name) || NOT_REPEATABLE.has(name);
  assert.deepEqual(
    flagged('write').filter((name) => !reviewed(name)),
    []
  );
  assert.deepEqual(
    [...NOT_REPEATABLE].filter((name) => delivery.IDEMPOTENT_WRITES.has(name)),
    []
  );
});

test('commands that are neither reads nor writes are retried only if they are listed as harmless', () => {
  const others = Object.keys(table).filter((name) => table[name][0] === '-' || table[name][0] === 'p');
  const repeated = others.filter((name) => repeatable(name)).sort();
  assert.deepEqual(repeated, [...delivery.STATUS_COMMANDS, 'command', 'unwatch'].sort());
});

test('options that make a write conditional prevent its retry', () => {
  for (const [line, expected] of Object.entries({
    'set k v EX 10': true,
    'set k v NX': false,
    'set k v nx': false,
    'set k v EX 10 XX': false,
    'set k v GET': false,
    'set k v IFEQ w': false,
    'set nx nx': true,
    'zadd k 1 m': true,
    'zadd k 1 nx': true,
    'zadd k GT 1 m': true,
    'zadd k NX 1 m': false,
    'zadd k GT CH 1 m': false,
    'zadd k GT INCR 1 m': false,
    'geoadd k CH 1 1 m': false,
    'expire k 10': true,
    'expire k 10 nx': false,
    'pexpire k 10 GT': false,
    'expireat k 4102444800 LT': false,
    'expire k 0': false,
    'pexpireat k 1': false,
    'hexpire k 10 FIELDS 1 f': true,
    'hexpire k 10 NX FIELDS 1 f': false,
    'hpexpire k 10 FIELDS 1 f XX': false,
    'hsetex k EX 10 FIELDS 1 f v': true,
    'hsetex k FNX FIELDS 1 f v': false,
    'hsetex k NX EX 10 FIELDS 1 f v': false,
    'getex k': true,
    'getex k EX 100': true,
    'getex k EXAT 1': false,
    'getex k PX 10': false,
    'hgetex k EX 1 FIELDS 1 f': false,
    'sort k BY w': true,
    'sort k STORE l': false,
    'bitfield k GET u8 0': true,
    'bitfield k GET u8 0 INCRBY u8 0 1': false,
    'georadius k 1 1 9 m WITHDIST': true,
    'georadiusbymember k a 9 m STOREDIST l': false,
    'setbit k 7 1': false,
    persist: false
  })) {
    const [name, ...args] = line.split(' ');
    assert.equal(repeatable(name, ...args), expected, line);
  }
  assert.ok(!repeatable('set', 'k', 'v', Buffer.from('NX')));
});

test('the flags tell which arguments are keys, unless a command may access others', () => {
  const { KEYLESS, NAMES_KEYS, ONE_KEY } = delivery;
  for (const [expected, lines] of [
    [ONE_KEY | NAMES_KEYS, ['get k', 'zadd k 0 m', 'json.get k']],
    [
      NAMES_KEYS,
      ['mget a b', 'zunion 2 a b', 'georadius a 0 0 1 m STORE b', 'xread STREAMS s 0', 'OBJECT freq k']
    ],
    [KEYLESS, ['ping', 'info', 'client id', 'publish c m']],
    [
      0,
      [
        'keys *',
        'dbsize',
        'flushall',
        'sort_ro k BY w*',
        'eval_ro s 1 k',
        'select 1',
        'ft.search i q',
        'new k'
      ]
    ]
  ]) {
    for (const args of lines.map((line) => line.split(' '))) {
      const flags = delivery.deliveryFlags(args[0].toLowerCase(), args);
      assert.equal(flags & (KEYLESS | NAMES_KEYS | ONE_KEY), expected, args.join(' '));
    }
  }
});

test('read-only subcommands are retried and not held', () => {
  for (const line of [
    'xread STREAMS s 0',
    'xread COUNT 5 BLOCK 100 STREAMS s t 1-1 0',
    'xinfo stream s',
    'object ENCODING k',
    'memory usage k',
    'script exists abc',
    'config get maxmemory',
    'client list',
    'command',
    'function list'
  ]) {
    const [name, ...args] = line.split(' ');
    const keyFlags = delivery.NAMES_KEYS | delivery.KEYLESS;
    assert.equal(delivery.deliveryFlags(name, [name, ...args]) & ~keyFlags, delivery.IDEMPOTENT, line);
  }
  for (const line of [
    'xread STREAMS s $',
    'xread STREAMS s t 0 $',
    'config set a b',
    'script flush',
    'xgroup create s g 0'
  ]) {
    const [name, ...args] = line.split(' ');
    assert.ok(!repeatable(name, ...args), line);
  }
});
