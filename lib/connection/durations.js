'use strict';

// The times of clients and their connections that are no options, in milliseconds.

module.exports = {
  /** How long a closing client waits for a silent server; `disconnectTimeout` of ioredis is as long. */
  CLOSE_LIMIT: 2000,
  /** How long an exiting process waits for replies: three round trips around the world. */
  EXIT_LIMIT: 1000,
  /** When an unused second connection is closed. A worker that blocks in a loop keeps its one. */
  IDLE_LIMIT: 10_000,
  /** Between TCP probes. Without them, nobody would notice that a firewall has dropped a silent connection. */
  KEEP_ALIVE: 5000,
  /** For listeners of messages in one turn of the event loop: timers and other sockets need their turns, too. */
  SLICE: 10,
  /** Between checks of deadlines in JavaScript, which only matter if the native thread gets no CPU. */
  SWEEP_INTERVAL: 2000,
  /** What a function may need between WATCH and EXEC, unless ten round trips take longer. */
  WATCH_LIMIT: 1000
};
