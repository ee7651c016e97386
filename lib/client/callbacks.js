'use strict';

// What an application adds to calls: Node.js callbacks, and transformers of arguments and replies.

const { nextTick } = require('../clock');

/**
 * Also passes the result of a promise to a Node.js callback. An exception in the callback is an uncaught
 * exception.
 * @template T
 * @param {Promise<T>} promise
 * @param {((error: any, value?: T) => void) | undefined} callback
 * @returns {Promise<T>}
 */
function nodeify(promise, callback) {
  if (typeof callback !== 'function') return promise;
  promise.then(
    (value) => answer(callback, null, value),
    (error) => answer(callback, error)
  );
  return promise;
}

/**
 * Called directly: as in ioredis, the callback runs before code that awaits the promise. Its exception must
 * not affect the caller.
 * @param {(error: any, value?: any) => void} callback
 * @param {unknown} error
 * @param {unknown} [value]
 */
function answer(callback, error, value) {
  try {
    callback(error, value);
  } catch (thrown) {
    nextTick(() => {
      throw thrown;
    });
  }
}

/**
 * @param {any[]} given
 * @returns {((error: any, value?: any) => void) | undefined} the callback, which is removed from the
 *   arguments
 */
function takeCallback(given) {
  return typeof given[given.length - 1] === 'function' ? given.pop() : undefined;
}

/** Those of `Command.setArgumentTransformer`, for all clients of the process. @type {Map<string, (args: any[]) => any[]>} */
const ofArguments = new Map();
/** Those of `Command.setReplyTransformer`. @type {Map<string, (reply: any) => any>} */
const ofReplies = new Map();

/**
 * @param {string} name of a command
 * @param {(args: any[]) => any[]} transform receives the flat list of arguments and returns those to send
 */
function setArgumentTransformer(name, transform) {
  ofArguments.set(name.toLowerCase(), transform);
}

/**
 * @param {string} name of a command
 * @param {(reply: any) => any} transform receives the server's reply and returns the value for the caller
 */
function setReplyTransformer(name, transform) {
  ofReplies.set(name.toLowerCase(), transform);
}

/**
 * @param {string} name
 * @param {any[]} given
 */
function transformArguments(name, given) {
  const transform = ofArguments.size > 0 ? ofArguments.get(name) : undefined;
  // As one list, so that lists in it are not flattened again.
  return transform === undefined ? given : [transform(given.flat())];
}

/** @param {string} name @returns {((reply: any) => any) | undefined} */
const replyTransformer = (name) => (ofReplies.size > 0 ? ofReplies.get(name) : undefined);

/**
 * @param {import('./pipeline').Queued[]} queue
 * @param {import('./pipeline').Outcome[]} outcomes
 * @param {number} first position of the command that the first outcome belongs to
 */
function answerCallbacks(queue, outcomes, first) {
  for (let i = 0; i < outcomes.length; i++) {
    const { callback } = queue[first + i];
    if (callback) answer(callback, outcomes[i][0], outcomes[i][1]);
  }
  return outcomes;
}

module.exports = {
  answerCallbacks,
  nodeify,
  replyTransformer,
  setArgumentTransformer,
  setReplyTransformer,
  takeCallback,
  transformArguments
};
