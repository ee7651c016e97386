'use strict';

const { inspect } = require('node:util');

/** A logger that records its lines by level. */
class RecordingLogger {
  lines = { debug: [], info: [], error: [] };

  debug = (...args) => this.lines.debug.push(args);
  info = (...args) => this.lines.info.push(args);
  error = (...args) => this.lines.error.push(args);

  /** Returns all lines with every nested and hidden property. */
  text() {
    return inspect(this.lines, { depth: 10, maxArrayLength: null, maxStringLength: null, showHidden: true });
  }

  clear() {
    for (const lines of Object.values(this.lines)) lines.length = 0;
  }
}

module.exports = { RecordingLogger };
