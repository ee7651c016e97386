'use strict';

const { paragraph } = require('../terminal/text');

/** A mistake in the command line. Shown without a stack. */
class CommandLineError extends Error {
  /**
   * @param {string | string[]} reason with the words of others as they are; of a list, the first one is said of all
   * @param {string} [usage] of the command
   */
  constructor(reason, usage) {
    const text = [reason]
      .flat()
      .map((line, i) => paragraph(line, i > 0 ? '  - ' : ''))
      .join('\n');
    super(usage === undefined ? text : `${text}\n\n${usage}`);
  }
}

exports.CommandLineError = CommandLineError;
