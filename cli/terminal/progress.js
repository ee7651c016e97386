'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');

/** Progress is shown only if the command takes longer than this. */
const SHOW_AFTER_MS = 500;

/** Shows the current step on standard error if that is a terminal, and erases it at the end. */
function startProgress() {
  const { stderr } = process;
  let step = '';
  let isShown = false;

  const show = () => {
    isShown = true;
    stderr.write(`\r\u001b[K${escapeControlChars(`${step} ...`).slice(0, (stderr.columns || 80) - 1)}`);
  };
  const timer = stderr.isTTY ? setTimeout(show, SHOW_AFTER_MS) : undefined;

  return {
    /** @param {string} now */
    tell(now) {
      step = now;
      if (isShown) show();
    },
    end() {
      clearTimeout(timer);
      if (isShown) stderr.write('\r\u001b[K');
    }
  };
}

module.exports = { startProgress };
