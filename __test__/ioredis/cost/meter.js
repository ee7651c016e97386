'use strict';

// Counts what clients exchange with servers through proxies.

/** The measures that grow with each call. */
const TRAFFIC = ['commands', 'bytesSent', 'bytesReceived'];

class Meter {
  #proxies;
  /** @type {Set<import('node:net').Socket>} includes the closed sockets */
  #sockets = new Set();
  #bytesReceived = 0;
  /** @type {string[]} */
  #names = [];
  #bytesSentBefore = 0;

  /** @param {import('../../../scripts/servers/chaos-proxy').ChaosProxy[]} proxies */
  constructor(proxies) {
    this.#proxies = proxies;
    for (const proxy of proxies) {
      proxy.faultFor = ([name]) => {
        this.#names.push(name.toUpperCase());
        for (const { client } of proxy.open) this.#sockets.add(client);
      };
      proxy.rewriteReply = (reply) => {
        this.#bytesReceived += reply.length;
        return reply;
      };
    }
  }

  /** All connections that were ever opened. */
  get connections() {
    return this.#proxies.reduce((sum, { accepted }) => sum + accepted, 0);
  }

  /** Returns the traffic since the previous call, and the names of its commands. */
  take() {
    const bytesSent = [...this.#sockets].reduce((sum, { bytesRead }) => sum + bytesRead, 0);
    const traffic = {
      commands: this.#names.length,
      bytesSent: bytesSent - this.#bytesSentBefore,
      bytesReceived: this.#bytesReceived,
      names: this.#names.splice(0)
    };
    this.#bytesSentBefore = bytesSent;
    this.#bytesReceived = 0;
    return traffic;
  }
}

module.exports = { Meter, TRAFFIC };
