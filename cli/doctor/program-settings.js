'use strict';

// Reads the options and the configuration files of other programs on this machine.

const { readSettingsFile } = require('../shared/settings-file');
const { readOrSkip } = require('./skipped-files');

/** @param {string} file a fixed path, never one that a process names */
const readText = (file) => readOrSkip(() => readSettingsFile(file).toString()) ?? '';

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
