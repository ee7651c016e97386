'use strict';

// The times of clients and their connections that are no options, in milliseconds.

module.exports = {
  /** How long a closing client waits for a silent server; `disconnectTimeout` of ioredis is as long. */
  CLOSE_TIMEOUT_MS: 2000,
  /** How long an exiting process waits for replies: three round trips around the world. */
  EXIT_FLUSH_TIMEOUT_MS: 1000,
  /** When an unused second connection is closed. A worker that blocks in a loop keeps its one. */
  AUX_IDLE_TIMEOUT_MS: 10_000,
  /** Between TCP probes. Without them, nobody would notice that a firewall has dropped a silent connection. */
  TCP_KEEP_ALIVE_MS: 5000,
  /** For listeners of messages in one turn of the event loop: timers and other sockets need their turns, too. */
  PUSH_DELIVERY_BUDGET_MS: 10,
  /** Between checks of deadlines in JavaScript, which only matter if the native thread gets no CPU. */
  DEADLINE_SWEEP_INTERVAL_MS: 2000,
  /** What a function may need between WATCH and EXEC, unless ten round trips take longer. */
  MIN_WATCH_TIMEOUT_MS: 1000
};
