'use strict';

/** Returns the messages of the uncaught exceptions that occur during `work`. */
async function uncaughtDuring(work) {
  const messages = [];
  const others = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException');
  process.on('uncaughtException', ({ message }) => messages.push(message));
  try {
    await work();
    await new Promise((resolve) => setImmediate(resolve));
  } finally {
    process.removeAllListeners('uncaughtException');
    for (const listener of others) process.on('uncaughtException', listener);
  }
  return messages;
}

module.exports = { uncaughtDuring };
