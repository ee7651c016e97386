'use strict';

const { readFileSync } = require('node:fs');
const path = require('node:path');
const { tracingChannel } = require('node:diagnostics_channel');
const { glide, likeIoredis, nodeRedis } = require('./connect');

/**
 * The compared clients, with their defaults and with their fastest documented settings. `--clients` takes the `id`.
 */
const CLIENTS = [
  {
    id: 'redis-native',
    label: 'this package',
    module: '.',
    settings: 'defaults',
    connect: likeIoredis('../..')
  },
  {
    id: 'ioredis',
    label: 'ioredis 5',
    module: 'ioredis',
    settings: 'defaults',
    connect: likeIoredis('ioredis')
  },
  {
    id: 'ioredis-auto',
    label: 'ioredis 5, auto-pipelining',
    module: 'ioredis',
    settings: 'enableAutoPipelining: true',
    connect: likeIoredis('ioredis', { enableAutoPipelining: true })
  },
  {
    id: 'ioredis-6',
    label: 'ioredis 6',
    module: 'ioredis-6',
    settings: 'defaults',
    connect: likeIoredis('ioredis-6')
  },
  {
    id: 'node-redis',
    label: 'node-redis 6',
    module: 'redis',
    settings: 'defaults (5 s timeout for each command)',
    connect: nodeRedis()
  },
  {
    id: 'node-redis-no-timeout',
    label: 'node-redis 6, no timeout',
    module: 'redis',
    settings: 'commandOptions: { timeout: undefined }',
    // Its AbortSignal.timeout() for each command costs more than the command.
    connect: nodeRedis({ commandOptions: { timeout: undefined } })
  },
  {
    id: 'glide',
    label: 'valkey-glide 2',
    module: '@valkey/valkey-glide',
    settings: 'inflightRequestsLimit 4000, requestTimeout 20 s, otherwise defaults',
    connect: glide
  },
  {
    id: 'bare-socket',
    label: 'raw socket',
    module: '.',
    settings: 'baseline: one promise per command, no parsing',
    // Loaded late, because it needs ioredis, which may not be installed yet.
    connect: (/** @type {import('../types').Target} */ target) => require('./raw-socket').connect(target)
  }
];

const OWN = 'redis-native';
const BASELINE = 'ioredis';
/** The raw-socket baseline. It is not a client, but shows how much is left to gain. */
const LIMIT = 'bare-socket';
const ORIGINAL = 'original';
const HELPERS = '@jambonz/realtimedb-helpers';
const LIBRARIES = [CLIENTS[0], { id: ORIGINAL, label: 'realtimedb-helpers', module: HELPERS }];

/** The difference between the first two is noise. @type {Record<string, (client: any) => void>} */
const OBSERVERS = {
  none: () => {},
  'none, again': () => {},
  'metricsText() ten times a second': () => setInterval(require('../../lib/metrics').metricsText, 100),
  'measureLatency()': (client) => require('../../lib/metrics').measureLatency(client),
  'a subscriber of the tracing channel': () =>
    tracingChannel('jambonz:redis-native:command').subscribe(
      /** @type {any} */ ({ start() {}, asyncEnd() {} })
    ),
  'OpenTelemetry without an exporter': () => require('../../lib/telemetry').instrument()
};
const OBSERVED = Object.entries(OBSERVERS).map(([id, observe]) => ({
  id,
  label: id,
  connect: likeIoredis('../..', {}, observe)
}));

/** This package, and another client. @param {string} other */
const beside = (other) => CLIENTS.filter(({ id }) => id === OWN || id === other);

/**
 * Connects one client, or `count` clients that take turns.
 * @param {string} id
 * @param {import('../types').Target} target
 * @returns {Promise<import('../types').Client>}
 */
async function connect(id, target, count = 1) {
  const entry = [...CLIENTS, ...OBSERVED].find((client) => client.id === id);
  if (!entry) throw new Error(`unknown client ${id}; the clients are ${CLIENTS.map((client) => client.id)}`);
  const clients = await Promise.all(Array.from({ length: count }, () => entry.connect(target)));
  if (count === 1) return clients[0];
  let turn = 0;
  const next = () => clients[turn++ % count];
  return { ...clients[0], get: (key) => next().get(key), set: (key, value) => next().set(key, value) };
}

/**
 * Read as a file: not every package exports its package.json.
 * @param {string} name
 */
function versionOf(name) {
  const root = path.join(__dirname, '..', '..');
  const directory = name === '.' ? root : path.join(root, 'node_modules', name);
  try {
    return String(JSON.parse(readFileSync(path.join(directory, 'package.json'), 'utf8')).version);
  } catch {
    return 'not installed';
  }
}

module.exports = { BASELINE, CLIENTS, LIBRARIES, LIMIT, OBSERVED, ORIGINAL, OWN, beside, connect, versionOf };
