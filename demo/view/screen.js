'use strict';

const { coloursFor } = require('../../cli/terminal/colours');
const { frame, plainLine, stepLine } = require('./frame');

const REDRAW_MS = 200;
const LINE_MS = 1000;
/** Used if the terminal does not report its height. */
const DEFAULT_ROWS = 24;
const HIDE_CURSOR = '\u001b[?25l';
const SHOW_CURSOR = '\u001b[?25h';
const TO_END_OF_LINE = '\u001b[K';
const TO_END_OF_SCREEN = '\u001b[J';

/** Redraws the status in a terminal. Other streams get one line per second. */
class Screen {
  /**
   * @param {NodeJS.WriteStream} stream
   * @param {() => import('../run').Picture} picture
   */
  constructor(stream, picture) {
    this.stream = stream;
    this.picture = picture;
    this.live = Boolean(stream.isTTY);
    this.drawn = 0;
    /** @type {NodeJS.Timeout | undefined} */
    this.timer = undefined;
  }

  start() {
    if (this.live) this.stream.write(HIDE_CURSOR);
    // Restores the cursor.
    process.once('exit', () => this.stop());
    const show = () => (this.live ? this.#draw() : this.stream.write(`${plainLine(this.picture())}\n`));
    this.timer = setInterval(show, this.live ? REDRAW_MS : LINE_MS);
  }

  /** @param {import('../run').Step} step in a picture it is drawn with the rest */
  tell(step) {
    if (!this.live) this.stream.write(`${stepLine(step)}\n`);
  }

  stop() {
    if (!this.timer) return;
    clearInterval(this.timer);
    this.timer = undefined;
    if (!this.live) return;
    this.#draw();
    this.stream.write(`${SHOW_CURSOR}\n`);
  }

  #draw() {
    // What scrolled out of the window cannot be drawn over.
    const rows = (this.stream.rows || DEFAULT_ROWS) - 1;
    const lines = frame(this.picture(), coloursFor(this.stream)).slice(0, rows);
    const up = this.drawn ? `\u001b[${this.drawn}A\r` : '';
    const text = lines.map((line) => `${line}${TO_END_OF_LINE}\n`).join('');
    this.stream.write(up + text + TO_END_OF_SCREEN);
    this.drawn = lines.length;
  }
}

exports.Screen = Screen;
