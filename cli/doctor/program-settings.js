'use strict';

// Reads the options and the configuration files of other programs on this machine.

const fs = require('node:fs');
const { ifReadable } = require('../shared/processes');

/** @param {string} file */
const readText = (file) => ifReadable(() => fs.readFileSync(file, 'utf8')) ?? '';

/**
 * @param {string[]} args
 * @param {string} name
 * @returns {string | undefined} the value in `NAME VALUE` or `NAME=VALUE`
 */
function optionValue(args, name) {
  if (args.includes(name)) return args[args.indexOf(name) + 1];
  return args.find((arg) => arg.startsWith(`${name}=`))?.slice(name.length + 1);
}

module.exports = { optionValue, readText };
