'use strict';

const net = require('node:net');
const { performance } = require('node:perf_hooks');
const { Push, RespParser, encodeCommand } = require('./resp-parser');

/**
 * Commands of a handshake or a heartbeat. Cutting these would keep a client from ever reconnecting, and a
 * test counts the commands it sent, not the ones its client sends on its own.
 */
const HANDSHAKE = new Set(
  'HELLO AUTH CLIENT SELECT ROLE INFO PING ECHO COMMAND READONLY QUIT SENTINEL SUBSCRIBE PSUBSCRIBE'.split(
    ' '
  )
);
const EMPTY_LINE_INTERVAL_MS = 1000;

/** One direction of a connection. Chunks are delivered in order, each after its delay. */
class Direction {
  /**
   * @param {net.Socket} destination
   * @param {import('./chaos-proxy').ChaosProxy} proxy
   */
  constructor(destination, proxy) {
    this.destination = destination;
    this.proxy = proxy;
    /** @type {Array<{due: number, chunk: Buffer | undefined}>} an undefined chunk stands for the end */
    this.queue = [];
    /** @type {NodeJS.Timeout | undefined} */
    this.timer = undefined;
    this.isHeld = false;
  }

  /** @param {Promise<unknown>} until */
  async hold(until) {
    this.isHeld = true;
    await until;
    this.isHeld = false;
    this.pump();
  }

  /** @param {Buffer | undefined} chunk */
  push(chunk) {
    this.queue.push({ due: performance.now() + this.proxy.delay, chunk });
    this.pump();
  }

  pump() {
    clearTimeout(this.timer);
    while (this.queue.length > 0 && this.proxy.mode !== 'swallow' && !this.isHeld) {
      const wait = this.queue[0].due - performance.now();
      if (wait > 0) {
        this.timer = setTimeout(() => this.pump(), wait);
        return;
      }
      const { chunk } = /** @type {{chunk: Buffer | undefined}} */ (this.queue.shift());
      if (chunk) this.destination.write(chunk);
      else this.destination.destroySoon();
    }
  }

  clear() {
    clearTimeout(this.timer);
    this.queue.length = 0;
  }
}

/** A client's connection and the one to the target that belongs to it. */
class ProxyConnection {
  /**
   * @param {net.Socket} client
   * @param {import('./chaos-proxy').ChaosProxy} proxy
   */
  constructor(client, proxy) {
    this.client = client;
    this.proxy = proxy;
    this.upstream = net.connect({ ...proxy.target, noDelay: true });
    this.toServer = new Direction(this.upstream, proxy);
    this.toClient = new Direction(client, proxy);
    this.requests = new RespParser();
    this.replies = new RespParser();
    /** @type {boolean[]} for each request without a reply yet: is it a handshake command? */
    this.unanswered = [];
    this.readable = true;
    this.cutting = false;
    /** @type {(() => void) | undefined} is called when a step that ends in a reset has all its replies */
    this.onAnswered = undefined;
    this.isResetting = false;
    this.closed = new Promise((resolve) => client.once('close', resolve));
    this.#wire();
  }

  modeChanged() {
    this.toServer.pump();
    this.toClient.pump();
  }

  destroy() {
    this.toServer.clear();
    this.toClient.clear();
    this.client.destroy();
    this.upstream.destroy();
  }

  /** Drops the bytes in transit, and resolves when the client has closed its side too. */
  end() {
    this.toServer.clear();
    this.toClient.clear();
    this.upstream.removeAllListeners('data').removeAllListeners('close').destroy();
    this.client.end();
    return this.closed;
  }

  #wire() {
    const { client, upstream } = this;
    client.on('data', (chunk) => this.#fromClient(chunk));
    upstream.on('data', (chunk) => this.#fromServer(chunk));
    // An error is followed by 'close', which says all that is needed.
    for (const socket of [client, upstream]) socket.on('error', () => {});
    client.on('close', () => this.#clientGone());
    upstream.on('close', () => this.toClient.push(undefined));
  }

  /** The close follows the held bytes, because a kernel also delivers the bytes of a closed socket after a partition. */
  #clientGone() {
    this.toClient.clear();
    this.toServer.push(undefined);
  }

  /** @param {Buffer} chunk */
  #fromClient(chunk) {
    if (this.isResetting) return;

    const commands = this.#parse(this.requests, chunk);
    if (this.proxy.faultFor && this.readable) return this.#applyFaults(commands);

    let isStep = false;
    for (const { value } of commands) {
      const isHandshake = HANDSHAKE.has(String(Array.isArray(value) ? value[0] : value).toUpperCase());
      this.unanswered.push(isHandshake);
      isStep ||= !isHandshake;
    }

    const reset = isStep ? this.proxy.takeStep() : undefined;
    // The start of the next command is not a part of the step.
    if (reset) this.#reset(reset, chunk.subarray(0, chunk.length - this.requests.takeRest().length));
    else this.toServer.push(chunk);
  }

  /** @param {Array<{value: any, bytes: Buffer}>} commands */
  #applyFaults(commands) {
    for (const { value, bytes } of commands) {
      this.unanswered.push(HANDSHAKE.has(String(value[0]).toUpperCase()));
      const fault = this.proxy.faultFor?.(value);
      if (fault && 'arrives' in fault) return void this.#reset(fault, bytes);
      if (fault && 'until' in fault) void this.toServer.hold(fault.until);
      this.toServer.push(fault && 'instead' in fault ? Buffer.from(encodeCommand(fault.instead)) : bytes);
    }
  }

  /**
   * @param {import('./chaos-proxy').Reset} reset
   * @param {Buffer} chunk the step at which it happens
   */
  async #reset({ arrives, meanwhile }, chunk) {
    this.isResetting = true;
    this.upstream.removeAllListeners('close');
    if (arrives) {
      this.toServer.push(chunk);
      // After a pause, Valkey 9 ignores the rest of a large step until more bytes arrive. An empty line gets no reply.
      const timer = setInterval(() => this.toServer.push(Buffer.from('\r\n')), EMPTY_LINE_INTERVAL_MS);
      await new Promise((resolve) => {
        this.onAnswered = () => resolve(undefined);
        this.upstream.once('close', resolve);
      });
      clearInterval(timer);
    }

    await meanwhile?.();
    this.client.resetAndDestroy();
    this.destroy();
  }

  /** @param {Buffer} chunk */
  #fromServer(chunk) {
    const values = this.#parse(this.replies, chunk);
    if (!this.readable) {
      this.toClient.push(Buffer.concat([this.replies.takeRest(), chunk]));
      return;
    }
    for (const { value, bytes } of values) this.#reply(value, bytes);
    if (this.unanswered.length > 0) return;
    if (this.cutting) this.destroy();
    this.onAnswered?.();
  }

  /**
   * Forwards whole replies only, so that a cut falls exactly between two replies.
   * @param {unknown} value
   * @param {Buffer} bytes
   */
  #reply(value, bytes) {
    const outOfBand = value instanceof Push;
    // RESP3 confirms a subscription with a push message.
    if (outOfBand && String(value.items[0]).endsWith('subscribe')) this.unanswered.shift();
    const handshake = outOfBand || this.unanswered.shift();
    if (this.isResetting) return;
    if (!handshake && !this.cutting) this.cutting = this.proxy.takeReply();
    if (!this.cutting) this.toClient.push(this.proxy.rewriteReply(bytes));
  }

  /**
   * Anything that is not RESP, such as TLS, still passes, byte for byte, but can no longer be cut.
   * @param {RespParser} parser
   * @param {Buffer} chunk
   */
  #parse(parser, chunk) {
    if (!this.readable) return [];
    try {
      return parser.push(chunk);
    } catch {
      this.readable = false;
      return [];
    }
  }
}

exports.ProxyConnection = ProxyConnection;
