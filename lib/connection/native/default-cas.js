'use strict';

// Keeps the addon's default CAs equal to those of Node.js, which `tls.setDefaultCACertificates` may change at any time.

const { defaultCaCertificates } = require('../../options/ca-certificates');
const { loadNative } = require('./find-native');

/** The list that the addon has. @type {readonly string[] | undefined} */
let passed;

/** Passes the default CAs to the addon, unless it has them. */
function passDefaultCas() {
  const current = defaultCaCertificates();
  if (current !== passed) loadNative().setDefaultCas(current);
  passed = current;
}

/** The same, but only if a client has needed them. */
function refreshDefaultCas() {
  if (passed) passDefaultCas();
}

module.exports = { passDefaultCas, refreshDefaultCas };
