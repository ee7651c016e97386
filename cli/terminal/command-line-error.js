'use strict';

const { paragraph } = require('./text');

/** An error that the user can fix. It is printed without a stack trace. */
class CommandLineError extends Error {
  /**
   * @param {string | string[]} reason may contain untrusted text; an array is printed as a heading and a list
   * @param {string} [usage] of the command
   */
  constructor(reason, usage) {
    const text = [reason]
      .flat()
      .map((line, i) => paragraph(line, i > 0 ? '  - ' : ''))
      .join('\n');
    super(usage === undefined ? text : `${text}\n\n${usage}`);
    /** The lines of the reason before wrapping, for a caller that puts them into another message. */
    this.explanation = [reason].flat();
  }
}

exports.CommandLineError = CommandLineError;
