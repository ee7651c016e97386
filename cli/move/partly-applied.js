'use strict';

const { CommandLineError } = require('../terminal/command-line-error');

/**
 * Reads or writes the folder in a step that has already changed a server. `move` prints a `CommandLineError` as it is,
 * so this turns one into an ordinary error, for which `move` says that the step is only partly applied.
 * @template T
 * @param {() => T | Promise<T>} useFolder
 * @returns {Promise<T>}
 */
async function afterServerChange(useFolder) {
  try {
    return await useFolder();
  } catch (error) {
    if (!(error instanceof CommandLineError)) throw error;
    throw new Error(error.explanation.join(' ').replace(/\.$/, ''));
  }
}

module.exports = { afterServerChange };
