'use strict';

const path = require('node:path');

/** The package folder. It is the parent of this file's folder, in the bundle too. */
exports.ROOT = path.join(__dirname, '..');
