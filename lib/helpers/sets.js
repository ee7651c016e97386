'use strict';

const { catchAndLog } = require('./shared/catch-and-log');

/** @typedef {string} SetName */

/** @param {unknown} members */
const asArray = (members) => {
  // The array is not copied, because an oversized one could exhaust the memory before it is rejected.
  if (Array.isArray(members)) return members;
  return members instanceof Set ? [...members] : [members];
};

const createSet = catchAndLog(
  async ({ client, logger }, /** @type {SetName} */ name, /** @type {Iterable<any>} */ members) => {
    const results = await client
      .multi()
      .del(name)
      .sadd(name, Array.isArray(members) ? members : [...members])
      .exec();
    const added = results?.[1][1];
    logger.debug(`createSet: ${name} has ${added} members`);
    return added;
  },
  (name) => `createSet: error creating set ${name}`
);

const addToSet = catchAndLog(
  ({ client }, /** @type {SetName} */ name, /** @type {any} */ members) =>
    client.sadd(name, asArray(members)),
  (name) => `addToSet: error adding to set ${name}`
);

const removeFromSet = catchAndLog(
  ({ client }, /** @type {SetName} */ name, /** @type {any} */ members) =>
    client.srem(name, asArray(members)),
  (name) => `removeFromSet: error removing from set ${name}`
);

const retrieveSet = catchAndLog(
  async ({ client, logger }, /** @type {SetName} */ name) => {
    const members = await client.smembers(name);
    logger.debug(`retrieveSet: ${name} has ${members.length} members`);
    return members;
  },
  (name) => `retrieveSet: error reading set ${name}`
);

const isMemberOfSet = catchAndLog(
  ({ client }, /** @type {SetName} */ name, /** @type {any} */ member) => client.sismember(name, member),
  (name) => `isMemberOfSet: error searching set ${name}`
);

module.exports = { addToSet, createSet, isMemberOfSet, removeFromSet, retrieveSet };
