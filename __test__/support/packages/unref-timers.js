'use strict';

const { mock } = require('node:test');

/**
 * Keeps new timers from holding the process open, for packages whose timers cannot be stopped.
 * @returns {() => void} a function that restores the timers
 */
function unrefTimers() {
  const mocks = ['setInterval', 'setTimeout'].map((name) => {
    const original = globalThis[name];
    return mock.method(globalThis, name, (...args) => original(...args).unref());
  });
  return () => {
    for (const one of mocks) one.mock.restore();
  };
}

exports.unrefTimers = unrefTimers;
