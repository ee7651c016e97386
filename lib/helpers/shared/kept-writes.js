'use strict';

// For the helpers that take account of the writes that wait for the next master (`src/dispatcher/refused/kept_writes.rs`).

const { coreOf, deriveHandle } = require('../../client/handle');

/** @import { Client } from '../types' */

/** @type {(client: Client) => boolean} */
const isKeepingWrites = (client) => coreOf(client).router.main.native.health().keepsWrites;

/**
 * A read that decides what a helper writes must not overtake, or a removal would miss the item that is about to be added.
 * @type {(client: Client) => Client}
 */
const seeingWrites = (client) => deriveHandle(/** @type {any} */ (client), { seesWrites: true });

module.exports = { isKeepingWrites, seeingWrites };
