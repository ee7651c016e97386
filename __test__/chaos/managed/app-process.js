'use strict';

// The process of one app. It begins phone calls at a fixed rate, whether or not the earlier ones go on.

const { setTimeout: sleep } = require('node:timers/promises');
const { serve } = require('../../../scripts/workload/client-process');
const { sharedNow } = require('../../../scripts/workload/clock');
const { Ledger } = require('../../../scripts/workload/ledger');
const { openLoop } = require('../../../scripts/workload/open-loop');
const { cachePrompts, makePhoneCall } = require('./phone-calls');

const CALLS_PER_SECOND = 10;

const ledger = new Ledger();
/** @type {string[]} */
const log = [];
/** @type {Promise<void>[]} */
const phoneCalls = [];
let stopLoad = () => {};

/** @param {string} level @returns {(details: any, text?: string) => void} */
const logAt = (level) => (details, text) =>
  log.push(`${level} ${text ?? details}${text && details?.message ? `: ${details.message}` : ''}`);

serve({
  async start({ library, account }) {
    const logger = { debug() {}, info: logAt('info'), warn: logAt('warn'), error: logAt('error') };
    const helpers = require(library)({}, logger);
    await cachePrompts(helpers, account);
    stopLoad = openLoop(CALLS_PER_SECOND, (n) => phoneCalls.push(makePhoneCall(helpers, ledger, account, n)));
  },
  waitForEndOfCall: () => Promise.race(phoneCalls),
  hasWrittenSince: ({ at }) =>
    ledger.entries.some(({ id, issued, code }) => id && issued > at && code === ''),
  async stop({ limit }) {
    stopLoad();
    await Promise.race([Promise.all(phoneCalls), sleep(limit)]);
    await ledger.stop(limit);
    return { entries: ledger.entries, stoppedAt: sharedNow(), events: [], log };
  }
});
