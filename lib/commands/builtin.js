'use strict';

// ioredis does not know the commands of modules. They have no methods, and `keyPrefix` does not apply to their keys.

const table = require('./command-table');

/** @param {string} name */
const isModuleCommand = (name) => name.includes('.');

/** The commands that have a method. */
const BUILTIN_COMMANDS = Object.keys(table).filter((name) => !isModuleCommand(name));

module.exports = { BUILTIN_COMMANDS, isModuleCommand };
