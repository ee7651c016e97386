'use strict';

/**
 * Returns the parts of an error that must be equal in both libraries. The errors of ioredis have no code and
 * include the command arguments, which is a deliberate difference.
 * @param {any} error
 */
function describeError({ name, message: whole, command, previousErrors }) {
  // This package removes the arguments that the server quotes, because they may be secrets.
  const message = String(whole).replace(/, with args beginning with: .*$/s, '');
  // It does not matter whether a script was sent with EVAL or with EVALSHA.
  const described = { name, message, command: command?.name?.replace(/^evalsha$/, 'eval') };
  return { error: previousErrors ? { ...described, previousErrors: comparable(previousErrors) } : described };
}

/**
 * Returns a snapshot for `deepEqual`, because the value may change later. It also converts errors in pipeline
 * results and script replies.
 * @param {any} value
 * @returns {any}
 */
function comparable(value) {
  if (value instanceof Error) return describeError(value);
  if (Array.isArray(value)) return value.map(comparable);
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  return value;
}

/**
 * Removes the error details that only this package provides, because the errors of ioredis often name no
 * command.
 * @param {any} model the transcript of ioredis
 * @param {any} seen the transcript of this package
 * @returns {any}
 */
function withoutExtras(model, seen) {
  if (Array.isArray(model) && Array.isArray(seen))
    return seen.map((item, i) => withoutExtras(model[i], item));
  if (!model?.error || !seen?.error) return seen;
  const { name, command } = model.error;
  const plain = { ...(name === 'Error' && { name }), ...(command === undefined && { command }) };
  return { error: { ...seen.error, ...plain } };
}

module.exports = { comparable, withoutExtras };
