'use strict';

const { longOnly } = require('./long-tests');

/** The major versions of pm2 that are tested. A test file declares each as a download. */
const PM2_VERSIONS = ['pm2@7', ...longOnly('pm2@6')];

module.exports = { PM2_VERSIONS };
