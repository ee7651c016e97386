'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');

/** Prints a line for each event and, on a terminal, keeps a status line at the end. */
class Screen {
  /** @param {NodeJS.WriteStream} [stream] */
  constructor(stream = process.stdout) {
    this.stream = stream;
    this.live = Boolean(this.stream.isTTY);
    this.status = '';
    /** @type {Map<string, string>} */
    this.known = new Map();
  }

  /** @param {string} text */
  event(text) {
    const clear = this.live ? '\r\u001b[K' : '';
    this.stream.write(`${clear}${new Date().toISOString()} ${escapeControlChars(text)}\n`);
    this.show(this.status);
  }

  /**
   * Shows a value unless it is the same as last time.
   * @param {string} what
   * @param {string} value
   */
  change(what, value) {
    if (this.known.get(what) !== value) this.event(`${what} ${value}`);
    this.known.set(what, value);
  }

  /** @param {string} status */
  show(status) {
    this.status = escapeControlChars(status);
    if (this.live) this.stream.write(`\r\u001b[K${this.status.slice(0, (this.stream.columns || 80) - 1)}`);
  }

  end() {
    if (this.live) this.stream.write('\n');
  }
}

exports.Screen = Screen;
