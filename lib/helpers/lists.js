'use strict';

const { catchAndLog, returnIfExecuted } = require('./shared/catch-and-log');

/** @typedef {string} ListName */

const pushBack = catchAndLog(
  ({ client }, /** @type {ListName} */ name, /** @type {any} */ item) => client.rpush(name, item),
  (name) => `pushBack: error appending to list ${name}`
);

const popFront = returnIfExecuted(
  ({ client }, /** @type {ListName} */ name) => client.lpop(name),
  (item) => item,
  (name) => `popFront: error popping from list ${name}`
);

const lengthOfList = catchAndLog(
  ({ client }, /** @type {ListName} */ name) => client.llen(name),
  (name) => `lengthOfList: error reading the length of list ${name}`
);

const removeFromList = catchAndLog(
  ({ client }, /** @type {ListName} */ name, /** @type {any} */ item) => client.lrem(name, 0, item),
  (name) => `removeFromList: error removing from list ${name}`
);

// LPOS would do this on the server, but it needs Redis 6.0.6 and this package supports Redis 5.
const getListPosition = catchAndLog(
  async ({ client }, /** @type {ListName} */ name, /** @type {string} */ item) =>
    (await client.lrange(name, 0, -1)).indexOf(item),
  (name) => `getListPosition: error reading list ${name}`
);

module.exports = { getListPosition, lengthOfList, popFront, pushBack, removeFromList };
