'use strict';

// Runs one program on a client with one set of features.

const assert = require('node:assert/strict');
const path = require('node:path');
const { seeded } = require('../../scripts/servers/seeded');
const { asHandle } = require('../support/ioredis-handle');
const { nextEvent } = require('../support/next-event');
const { until } = require('./checks');
const { openDeployment } = require('./deployment');
const { FEATURES } = require('./features');
const { PROGRAMS } = require('./programs');

/** @typedef {import('../../scripts/servers/chaos-proxy').ChaosProxy} ChaosProxy */
/** @typedef {(...args: (string | number)[]) => Promise<any>} Server sends a command without the proxy */
/**
 * @typedef {object} Job
 * @property {string} program
 * @property {string[]} features
 * @property {number} seed for a program that makes random choices
 * @property {string} [client] 'ioredis', or the folder of another build of this package
 * @property {import('../../scripts/servers/server-config').TlsFiles} tls
 */
/**
 * @typedef {object} Context
 * @property {any} client
 * @property {() => Record<string, (...args: any[]) => any>} bindHelpers returns the helpers of `client`
 * @property {(options: Record<string, any>) => any} connect creates another client
 * @property {Server} server the master, with the database of `client`
 * @property {Server} replica
 * @property {{host: string, port: number}} replicaAddress
 * @property {() => Promise<import('../../scripts/servers/resp-client').RespClient>} connectToMaster
 * @property {() => Promise<void>} failOver lets the replica replace the master. `server` and `replica` end with that
 * @property {ReturnType<typeof networkOf>} network
 * @property {(name: string) => string} key the name of a key on the server
 * @property {(actual: unknown, expected: unknown) => void} expect `stringNumbers` makes numbers equal to their text
 * @property {() => Promise<number>} countBlocked the number of clients that BLPOP has blocked
 * @property {(others?: number) => Promise<void>} untilBlocked resolves when there is one besides these
 * @property {(bound: number) => number} random an integer below `bound`
 * @property {(file: string) => any} load requires a file of the package
 * @property {(cleanUp: () => unknown) => void} onEnd
 */

/** @type {(value: any) => any} */
function withNumbersAsText(value) {
  if (Array.isArray(value)) return value.map(withNumbersAsText);
  return typeof value === 'number' ? String(value) : value;
}

/**
 * The faults between the client and the servers.
 * @param {ChaosProxy} proxy in front of the master
 * @param {ChaosProxy} sentinelProxy
 * @param {() => any} client
 */
function networkOf(proxy, sentinelProxy, client) {
  const network = {
    proxy,
    sentinelProxy,
    /** @param {number} ms in each direction */
    delay: (ms) => proxy.setMode('delay', ms),
    /** The connections stay open, but nothing arrives. */
    hang: () => proxy.setMode('swallow'),
    /** Resolves when the client has noticed that it has no connection. */
    down: () => Promise.all([nextEvent(client(), 'close'), proxy.shutDown()]),
    /** Resolves when the client is connected again. */
    up: () => Promise.all([nextEvent(client(), 'ready'), proxy.listen()]),
    interrupt: () => network.down().then(network.up)
  };
  return network;
}

/**
 * @param {Job} job
 * @param {Context['onEnd']} onEnd
 * @returns {Promise<{context: Context, options: Record<string, any>}>} the context has no client yet
 */
async function createContext(job, onEnd) {
  const tls = job.features.includes('tls') ? job.tls : undefined;
  const {
    addresses,
    proxy,
    sentinelProxy,
    server,
    replica,
    replicaAddress,
    connectToMaster,
    failOver,
    close
  } = await openDeployment(tls);
  onEnd(close);
  const options = Object.assign(
    { host: addresses.host, port: addresses.port, reconnectDelayMax: 100 },
    ...job.features.map((name) => FEATURES[name].options?.(addresses)),
    PROGRAMS[job.program].options
  );
  await server('SELECT', options.db ?? 0);
  const isIoredis = job.client === 'ioredis';
  const folder = job.client === undefined || isIoredis ? `${__dirname}/../..` : job.client;
  const load = (/** @type {string} */ file) => require(path.resolve(folder, file));
  const { Redis } = isIoredis ? require(job.client ?? '') : load('index.js');
  const comparable = options.stringNumbers ? withNumbersAsText : (/** @type {unknown} */ value) => value;
  /** @type {Context} */
  const context = {
    client: undefined,
    bindHelpers() {
      const { bindHelpers, tolerantLogger } = load('lib/helpers/create-helpers');
      const { client } = context;
      const handle = isIoredis
        ? asHandle(client)
        : load('lib/client/handle').deriveHandle(client, { isHelper: true });
      return bindHelpers(handle, tolerantLogger(), load('lib/options/environment').callLifetimes());
    },
    connect: (given) => new Redis(given),
    server,
    replica,
    replicaAddress,
    connectToMaster,
    failOver,
    network: networkOf(proxy, sentinelProxy, () => context.client),
    key: (name) => `${options.keyPrefix ?? ''}${name}`,
    expect: (actual, expected) => assert.deepEqual(comparable(actual), comparable(expected)),
    countBlocked: () => countBlocked(server),
    untilBlocked: (others = 0) =>
      until('a client is blocked', async () => (await countBlocked(server)) > others),
    random: seeded(job.seed),
    load,
    onEnd
  };
  return { context, options };
}

/** @param {Server} server @returns {Promise<number>} */
const countBlocked = async (server) =>
  (await server('CLIENT', 'LIST')).match(/flags=\w*b.*cmd=blpop/g)?.length ?? 0;

/**
 * @param {Context} context
 * @param {Record<string, any>} options
 * @param {string[]} names
 * @param {string[]} log
 */
async function createClient(context, options, names, log) {
  const features = names.map((name) => FEATURES[name]);
  const ignore = () => undefined;
  for (const { before } of features) await before?.(context);
  context.client = context.connect(options).on('error', ignore);
  context.onEnd(() => context.client.disconnect());
  for (const { derive } of features) {
    const { client } = context;
    context.client = derive?.(client, context).on('error', ignore) ?? client;
    // A view shares the connection and the options of its client.
    if (context.client.options !== client.options) client.disconnect();
  }
  for (const event of ['error', 'lost', 'ready'])
    context.client.on(event, (detail = '') => log.push(`${event} ${detail}`.trim()));
  if (options.enableOfflineQueue === false)
    await (options.lazyConnect ? context.client.connect() : nextEvent(context.client, 'ready'));
  for (const name of names.filter((it) => FEATURES[it].prepare)) {
    log.push(name);
    await FEATURES[name].prepare?.(context);
  }
}

/**
 * Rejects if the program has a wrong result.
 * @param {Job} job
 * @param {string[]} log receives the steps of the run and the events of its client
 */
async function run(job, log) {
  /** @type {Array<() => unknown>} */
  const cleanUps = [];
  const wanted = [...job.features, ...(PROGRAMS[job.program].needs ?? [])];
  const features = Object.keys(FEATURES).filter((name) => wanted.includes(name));
  const { context, options } = await createContext({ ...job, features }, (cleanUp) =>
    cleanUps.unshift(cleanUp)
  );
  log.push('servers started');
  await createClient(context, options, features, log);
  log.push('program');
  await PROGRAMS[job.program].run(context);
  // After a failure, the worker ends instead.
  for (const cleanUp of cleanUps) await cleanUp();
}

exports.run = run;
