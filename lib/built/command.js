'use strict';

// This file is `ioredis/built/Command` if the package is installed as `ioredis`.

exports.__esModule = true;
exports.default = require('../client/command').Command;
