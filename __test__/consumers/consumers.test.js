'use strict';

// The part of `npm run consumers` that needs no network, and compiles nothing.

const { after, before, describe, it } = require('node:test');
const { CASES, prepare } = require('.');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { LONG } = require('../support/long-tests');

const OFFLINE = ['npm install, then npm ci --ignore-scripts', 'two copies in one process'];
/** lifecycle.test.js also starts workers. docs.test.js also replaces the helpers, and undoes that. */
const VARIANTS = [
  'twenty worker threads',
  'npm, in the place of @jambonz/realtimedb-helpers',
  'npm, and back to @jambonz/realtimedb-helpers'
];

describe('the packed tarballs, installed from a registry, work with', () => {
  let context;
  let stop;
  before(async () => {
    ({ context, stop } = await prepare(temporaryFolder('consumers-test-')));
  });
  after(() => stop());

  for (const name of [...OFFLINE, ...VARIANTS]) {
    it(name, VARIANTS.includes(name) ? LONG : {}, () => CASES.find((one) => one.name === name).try(context));
  }
});
