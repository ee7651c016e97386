'use strict';

// This file is `ioredis/built/Pipeline` if the package is installed as `ioredis`.

exports.__esModule = true;
exports.default = require('../client/pipeline').Pipeline;
