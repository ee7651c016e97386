'use strict';

// This file is `ioredis/built/Command` if the package is installed as `ioredis`.

const { Command } = require('../../index.js');

// @ts-expect-error TypeScript 7 rejects an exported class that has named exports.
module.exports = Object.assign(Command, { default: Command });
// The types allow ESM to import the static methods by name. Node.js finds such names by reading this text.
module.exports.setArgumentTransformer = Command.setArgumentTransformer;
module.exports.setReplyTransformer = Command.setReplyTransformer;
