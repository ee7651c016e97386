'use strict';

// Each package is required on first use, so one that does not load affects only its own row.

const { once } = require('node:events');

/** @import { Client, Target } from '../types' */
/** @typedef {(target: Target) => Promise<Client>} Connect */

/** @param {any} client @param {Partial<Client>} [others] @returns {Client} */
const adapted = (client, others) => ({
  get: (key) => client.get(key),
  set: (key, value) => client.set(key, value),
  hgetall: (key) => client.hgetall(key),
  hashOf: (reply) => reply,
  ...others
});

/** @param {string} module @param {object} [options] @param {(client: any) => void} [observe] @returns {Connect} */
const likeIoredis =
  (module, options, observe) =>
  async ({ host, port, ca }) => {
    const client = new (require(module).Redis)({ host, port, ...(ca && { tls: { ca } }), ...options });
    observe?.(client);
    await once(client, 'ready');
    return adapted(client);
  };

/** @param {object} [options] @returns {Connect} */
const nodeRedis =
  (options) =>
  async ({ host, port, ca }) => {
    const { createClient } = require('redis');
    const client = createClient({ socket: ca ? { host, port, tls: true, ca } : { host, port }, ...options });
    // Without a listener an error would end the process before it is reported.
    await client.on('error', () => {}).connect();
    return adapted(client, { hgetall: (key) => client.hGetAll(key) });
  };

/** @type {Connect} */
async function glide({ host, port, ca }) {
  const client = await require('@valkey/valkey-glide').GlideClient.createClient({
    addresses: [{ host, port }],
    // Its defaults, 1000 commands and 250 ms, would cause errors here.
    inflightRequestsLimit: 4000,
    requestTimeout: 20_000,
    useTLS: Boolean(ca),
    ...(ca && { advancedConfiguration: { tlsAdvancedConfiguration: { rootCertificates: Buffer.from(ca) } } })
  });
  const hashOf = (/** @type {any[]} */ all) => Object.fromEntries(all.map((one) => [one.field, one.value]));
  return adapted(client, { hashOf });
}

/** @param {Target} target @returns {object} options as ioredis takes them */
function optionsFor({ host, port, ca, sentinels, name }) {
  const tls = ca ? { ca } : undefined;
  if (!sentinels) return { host, port, ...(tls && { tls }) };
  return { sentinels, name, ...(tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true }) };
}

/**
 * Creates the helpers of one library. The logger drops the debug line of each call, as that of an app does.
 * @param {string} id
 * @param {Target} target
 * @param {object} [options]
 */
async function openLibrary(id, target, options) {
  const create = require(id === 'original' ? '@jambonz/realtimedb-helpers' : '../..');
  const helpers = create(
    { ...optionsFor(target), ...options },
    { info() {}, debug() {}, error() {}, warn() {} }
  );
  await helpers.client.ping();
  return helpers;
}

module.exports = { glide, likeIoredis, nodeRedis, openLibrary };
