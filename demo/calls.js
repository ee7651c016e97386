'use strict';

// The Redis requests of three jambonz apps during phone calls.

const { randomBytes, randomUUID } = require('node:crypto');

/** @typedef {import('./app').App} App */

/** Few enough that every account's counters and calls are shared by many calls, as in real life. */
const ACCOUNTS = 8;
const PROMPTS = 40;
const USERS = 60;
const REGISTRATIONS_PER_SECOND = 10;
const LISTINGS_PER_SECOND = 4;
const SERVICE_URL = 'http://192.0.2.1:3000';
/** An audio prompt, as speech-utils caches it. */
const AUDIO = randomBytes(60_000).toString('base64');

/** The states of a call: status, SIP status, and the ms until the next state. */
const LIFE = /** @type {const} */ ([
  ['trying', 100, 150],
  ['ringing', 180, 400],
  ['in-progress', 200, 1500],
  ['completed', 200, 0]
]);

/** @param {App} app @param {number} n */
const accountOf = ({ keys }, n) => `${keys}-acct${n % ACCOUNTS}`;

/** The feature server stores each state of a call, and plays a prompt. @param {App} app @param {number} n */
async function serveCall(app, n) {
  const { helpers } = app;
  const accountSid = accountOf(app, n);
  const call = {
    ...{ callSid: randomUUID(), callId: randomUUID(), accountSid, applicationSid: randomUUID() },
    ...{ direction: 'inbound', from: '15083084809', to: '15085710838', callerName: 'Demo Caller' },
    ...{ sbcCallid: randomUUID(), traceId: randomUUID(), originatingSipIp: '192.0.2.17' }
  };
  for (const [callStatus, sipStatus, ms] of LIFE) {
    await app.journal();
    await app.write(() => helpers.updateCallStatus({ ...call, callStatus, sipStatus }, SERVICE_URL));
    if (callStatus === 'in-progress') await playPrompt(app, n);
    await app.pause(ms);
  }
  app.phoneCalls++;
}

/** @param {App} app @param {number} n */
async function playPrompt(app, n) {
  const { client } = app.helpers;
  const key = `tts:${app.keys}:${n % PROMPTS}`;
  const audio = await app.read(() => client.get(key), AUDIO);
  if (audio === null) await app.write(() => client.setex(key, 3600, AUDIO));
}

/** The SBC counts the calls of an account. @param {App} app @param {number} n */
async function routeCall(app, n) {
  const { helpers, keys } = app;
  const counter = `incalls:account:${accountOf(app, n)}`;
  // As in sbc-inbound, each new call is counted at once, even if Redis has stopped replying.
  await Promise.all([app.count(counter, 1), app.journal()]);
  await app.read(() => helpers.retrieveSet(`${keys}:active-fs`));
  await app.pause(1500);
  await app.count(counter, -1);
  await app.journal();
  app.phoneCalls++;
}

/** As mw-registrar does: the expiry is a string, because it comes from a SIP header. @param {App} app @param {number} n */
async function register(app, n) {
  const { client } = app.helpers;
  const user = `user:u${n % USERS}@${app.keys}.example.com`;
  const contact = JSON.stringify({ contact: `sip:u${n % USERS}@198.51.100.7:${40000 + n}`, protocol: 'udp' });
  await app.write(() => client.setex(user, '3600', contact));
  await app.read(() => client.get(user));
}

/** A user logs in to the API server. @param {App} app */
async function login(app) {
  const { helpers, keys } = app;
  const token = `jwt:${keys}-${randomUUID()}`;
  await app.journal();
  await app.write(() => helpers.addKey(token, token, 3600));
  await app.read(() => helpers.retrieveKey(token), token);
}

/** A dashboard shows the calls of an account. @param {App} app @param {number} n */
async function showAccount(app, n) {
  const { helpers } = app;
  const accountSid = accountOf(app, n);
  const [call] = (await app.read(() => helpers.listCalls({ accountSid }))) ?? [];
  if (call) await app.read(() => helpers.retrieveCall(accountSid, call.callSid));
  await app.read(() => helpers.getCallCount(accountSid));
}

/** @type {Record<string, (app: App, rate: number) => void>} `rate`: phone calls a second */
const APPS = {
  'feature-server': (app, rate) => app.every(rate, serveCall),
  sbc(app, rate) {
    app.every(rate, routeCall);
    app.every(REGISTRATIONS_PER_SECOND, register);
  },
  'api-server'(app, rate) {
    app.every(rate / 2, login);
    app.every(LISTINGS_PER_SECOND, showAccount);
  }
};

module.exports = { APPS };
