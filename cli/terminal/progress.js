'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');

/** Shorter steps are not shown. */
const PATIENCE_MS = 500;

/** Shows the present step on standard error while somebody waits at a terminal, and wipes it out at the end. */
function startProgress() {
  const { stderr } = process;
  let step = '';
  let isShown = false;
  const show = () => {
    isShown = true;
    stderr.write(`\r\u001b[K${escapeControlChars(`${step} ...`).slice(0, (stderr.columns || 80) - 1)}`);
  };
  const timer = stderr.isTTY ? setTimeout(show, PATIENCE_MS) : undefined;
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
