'use strict';

// What Ctrl-C, SIGTERM, a closed terminal and a closed pipe do to a command that changes servers.

const { paragraph } = require('./text');

const SIGNALS = /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP']);

/**
 * The event has a listener at all times, because a signal would otherwise end the process.
 * @param {NodeJS.EventEmitter} emitter
 * @param {string} event
 * @param {() => void} listener
 * @returns {() => void} restores the previous listeners
 */
function replaceListeners(emitter, event, listener) {
  const previous = /** @type {Array<() => void>} */ (emitter.listeners(event));
  emitter.on(event, listener);
  for (const other of previous) emitter.off(event, other);

  return () => {
    for (const other of previous) emitter.on(event, other);
    emitter.off(event, listener);
  };
}

/**
 * For work that must not stop halfway. Until `end` is called, neither a signal nor a closed pipe ends this process.
 * @returns {{signal: AbortSignal, end: () => void}} `signal` is aborted when a signal arrives
 */
function deferSignals() {
  const controller = new AbortController();
  const restorers = [
    ...SIGNALS.map((name) => replaceListeners(process, name, () => controller.abort())),
    ...[process.stdout, process.stderr].map((stream) => replaceListeners(stream, 'error', () => {}))
  ];
  const end = () => {
    for (const restore of restorers) restore();
  };
  return { signal: controller.signal, end };
}

/**
 * For work that a second run completes. A signal or a closed pipe still ends this process at once, but with a notice.
 * @template T
 * @param {string} notice
 * @param {() => Promise<T>} action
 * @returns {Promise<T>}
 */
function withInterruptionNotice(notice, action) {
  const print = () => process.stderr.write(`${paragraph(notice)}\n`);
  const onSignal = (/** @type {NodeJS.Signals} */ name) => {
    print();
    stopListening();
    process.kill(process.pid, name);
  };
  const stopListening = () => {
    process.off('exit', print);
    for (const name of SIGNALS) process.off(name, onSignal);
  };

  process.on('exit', print);
  for (const name of SIGNALS) process.on(name, onSignal);
  return action().finally(stopListening);
}

module.exports = { deferSignals, withInterruptionNotice };
