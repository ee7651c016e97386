'use strict';

// This file is `ioredis/built/Pipeline` if the package is installed as `ioredis`.

const { Pipeline } = require('../../index.js');

module.exports = Object.assign(Pipeline, { default: Pipeline });
