'use strict';

// Where a command goes is decided once for each name. Most have no route of their own: they take the client's `way`.

const { commandArguments } = require('../commands/arguments');
const { BYTES, OBJECT, contractOf, flagsUnder, wantedAs, withRetry } = require('../commands/delivery');
const { runBlocking } = require('./blocking');
const { ANSWERED, authenticate, notHere, runClientCommand, selectDatabase } = require('./connection-state');
const { waitForReplicas } = require('./wait');
const { legacyShape } = require('../connection/replies/legacy-shapes');
const { RedisError } = require('../errors');
const { replyTransformer } = require('./callbacks');
const { Command } = require('./command');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('./handle').Face} Face */
/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {(core: Core, face: Face, name: string, args: Argument[], flags: number) => Promise<any>} Run */

/** @type {Run} */
const plain = (core, face, name, args, flags) => core.way.request(name, args, flags, face.deadline);

/** @type {Run} */
const subscription = (core, { deadline }, name, args) =>
  core.reportUnhandled(core.subscriber.run(name, args, deadline));

/** @type {Run} */
const scan = (core, face, name, args, flags) =>
  core.cursors.page(name, args, (own) => plain(core, face, name, own, flags));

/** Closes the client, too: otherwise it would connect again when the server ends the connection. @type {Run} */
const quit = async ({ client }, _, __, ___, flags) => {
  const reply = await client.quit();
  return flags & BYTES ? Buffer.from(reply) : reply;
};

/** Ends the transaction of `multi({ pipeline: false })`. @type {Run} */
const end = (core, face, name, args, flags) => {
  const { transaction } = core;
  if (transaction === undefined) return plain(core, face, name, args, flags);
  core.transaction = undefined;
  core.steer();
  if (name === 'discard') return core.watches.unwatch(flags & BYTES, face.deadline);
  if (flags & BYTES) for (const queued of transaction.pipeline._queue.slice(1)) queued.asBytes = true;
  return transaction.pipeline.exec();
};

/** Commands that would break the connection, and what to do instead. @type {Record<string, string>} */
const REFUSED = {
  hello: 'the protocol is chosen with the connection',
  reset: 'use disconnect() and connect()',
  sync: 'this client is no replica',
  psync: 'this client is no replica',
  replconf: 'this client is no replica',
  monitor: 'use monitor(), which has a connection of its own',
  multi: 'use multi() and its exec()'
};

/** @type {Run} */
const refused = (core, _, name) =>
  core.reportUnhandled(Promise.reject(notHere(name.toUpperCase(), REFUSED[name])));

/** For routes with a promise of their own; those of a connection report themselves. @type {(run: Run) => Run} */
const reported =
  (run) =>
  (core, ...command) =>
    core.reportUnhandled(run(core, ...command));

/** @type {Record<string, Run>} */
const ROUTES = {
  ...ofAll(
    runBlocking,
    'blpop brpop brpoplpush blmove bzpopmin bzpopmax blmpop bzmpop blmovem bzmove xread xreadgroup'
  ),
  ...ofAll(subscription, 'subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe'),
  ...ofAll(reported(scan), 'scan hscan sscan zscan'),
  ...ofAll(reported(waitForReplicas), 'wait waitaof'),
  ...ofAll(end, 'exec discard'),
  watch: reported((core, { deadline }, _, args, flags) =>
    core.watches.watch(args.slice(1), flags & BYTES, deadline)
  ),
  unwatch: (core, { deadline }, _, __, flags) => core.watches.unwatch(flags & BYTES, deadline),
  select: reported(selectDatabase),
  auth: reported(authenticate),
  client: runClientCommand,
  quit: reported(quit),
  ...ofAll(refused, Object.keys(REFUSED).join(' '))
};

/** @param {Run} run @param {string} names @returns {Record<string, Run>} */
function ofAll(run, names) {
  return Object.fromEntries(names.split(' ').map((name) => [name, run]));
}

/**
 * What is known about a command: how it may be delivered, and its route.
 * @typedef {import('../commands/delivery').Contract & {run: Run | undefined}} Route
 */

/** @type {Map<string, Route>} */
const routes = new Map();

/** @param {string} name lower case @returns {Route} */
function routeOf(name) {
  let route = routes.get(name);
  if (route === undefined) {
    route = { ...contractOf(name), run: Object.hasOwn(ROUTES, name) ? ROUTES[name] : undefined };
    routes.set(name, route);
  }
  return route;
}

/**
 * Sends one command, through `sendCommand()` if the application has overridden it.
 * @param {import('./redis').Redis & {sendCommand?: Function}} face
 * @param {string} name lower case
 * @param {Argument[]} args with the name first
 * @param {boolean} asBytes
 * @param {number} [given] flags; by default those of the command
 * @returns {Promise<any>}
 */
function send(face, name, args, asBytes, given) {
  if (face.sendCommand === sendCommand) return sendOn(face, name, args, asBytes, given);
  const command = new Command(name, args.slice(1), { replyEncoding: asBytes ? null : 'utf8' });
  flagsOf.set(command, given);
  // What is put in its place may settle the command and return nothing.
  return face.sendCommand?.(command) ?? command.promise;
}

/** Flags of commands that `send` has made. @type {WeakMap<Command, number | undefined>} */
const flagsOf = new WeakMap();

/**
 * The method of ioredis: sends a command and settles its promise. If the application overrides it and calls this one,
 * all commands of the client pass here.
 * @this {import('./redis').Redis}
 * @param {Command} command
 * @returns {Promise<any>}
 */
function sendCommand(command) {
  const args = commandArguments(command.name, [[...command.args]], command.keyPrefix ?? '');
  const asBytes = (command.replyEncoding ?? null) === null;
  const reply = sendOn(this, command.name, args, asBytes, flagsOf.get(command));
  reply.then(command.resolve, command.reject);
  return this.core.reportUnhandled(command.promise);
}

/**
 * @param {Face} face
 * @param {string} name
 * @param {Argument[]} args
 * @param {boolean} asBytes
 * @param {number} [given]
 * @returns {Promise<any>}
 */
function sendOn(face, name, args, asBytes, given) {
  const { core } = face;
  const route = routeOf(name);
  let flags = given ?? flagsUnder(route, args);
  if (face.retry !== 'idempotent') flags = withRetry(flags, face.retry);
  flags |= wantedAs(name, asBytes) | face.strict;
  const transform = replyTransformer(name);
  // As in ioredis, it gets a hash as a list.
  if (transform !== undefined) flags &= ~OBJECT;
  const reply =
    route.run === undefined
      ? core.way.request(name, args, flags, face.deadline)
      : runOn(core, face, name, args, flags);
  if (!core.hasLegacyShapes && transform === undefined) return reply;
  const shaped = core.hasLegacyShapes ? reply.then((value) => legacyShape(name, value)) : reply;
  return core.reportUnhandled(transform === undefined ? shaped : shaped.then(transform));
}

/** For commands that have a route of their own. @type {Run} */
function runOn(core, face, name, args, flags) {
  if (core.status === 'wait') core.open();
  const run = core.way.passes?.has(name) === false ? plain : ROUTES[name];
  return run(core, face, name, args, flags);
}

/** Commands that change the connection, which a transaction shares with all others. */
const NOT_WITHIN = new Set([subscription, ROUTES.quit, ROUTES.select]);

/**
 * @param {string} name
 * @param {Argument[]} args with the name first
 * @returns {number} its flags in a transaction
 * @throws {Error} if it is not allowed there
 */
function flagsWithin(name, args) {
  const route = routeOf(name);
  const { run } = route;
  if (run === refused && name !== 'multi') throw notHere(name.toUpperCase(), REFUSED[name]);
  if (name === 'auth') throw notHere('AUTH', 'call auth() by itself');
  if (name === 'client' && /^reply$/i.test(String(args[1]))) throw notHere('CLIENT REPLY', ANSWERED);
  if (run === undefined || !NOT_WITHIN.has(run)) return flagsUnder(route, args);
  throw new RedisError(
    `${name.toUpperCase()} in a transaction would change the connection that all commands of this client share`,
    'ERR_REDIS_NOT_SUPPORTED'
  );
}

module.exports = { flagsWithin, send, sendCommand };
