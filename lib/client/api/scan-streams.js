'use strict';

const { Readable } = require('node:stream');
const { CURSOR_AT } = require('../../commands/delivery');

/**
 * @typedef {object} ScanOptions in addition to those of Readable
 * @property {string | Buffer} [match] glob pattern
 * @property {number | string} [count] approximate number of elements in a page
 * @property {string} [type] only for SCAN: keys of this type
 * @property {boolean} [noValues] only for HSCAN: without values; Redis 7.4 or later
 */

/** Streams the pages of a scan. A page is requested when the consumer reads. */
class ScanStream extends Readable {
  /**
   * @param {(args: any[]) => Promise<[string | Buffer, any[]]>} scan
   * @param {string | Buffer | undefined} key
   * @param {ScanOptions & import('node:stream').ReadableOptions} options
   */
  constructor(scan, key, { match, count, type, noValues, ...options }) {
    super({ ...options, objectMode: true });
    this.scan = scan;
    this.before = key === undefined ? [] : [key];
    this.after = [
      ...(match ? ['MATCH', match] : []),
      ...(type ? ['TYPE', type] : []),
      ...(count ? ['COUNT', count] : []),
      ...(noValues ? ['NOVALUES'] : [])
    ];
    this.cursor = '0';
    this.finished = false;
  }

  /** @override */
  _read() {
    if (this.finished) this.push(null);
    else
      this.scan([...this.before, this.cursor, ...this.after]).then(
        (page) => this.takePage(page),
        (error) => this.destroy(error)
      );
  }

  /** @param {[string | Buffer, any[]]} page */
  takePage([cursor, elements]) {
    this.cursor = String(cursor);
    if (this.cursor === '0') this.finished = true;
    // A page may be empty in the middle of a scan. It must be pushed, too, so that the stream requests the
    // next one.
    this.push(elements);
  }

  /** Ends the stream after the page that was already requested. */
  close() {
    this.finished = true;
  }
}

/**
 * Adds `scanStream`, `scanBufferStream` and so on.
 * @param {any} Class
 */
function addScanStreams(Class) {
  for (const method of Object.keys(CURSOR_AT).flatMap((name) => [name, `${name}Buffer`])) {
    /**
     * @this {any}
     * @param {...any} args a key, except for SCAN, and options
     */
    Class.prototype[`${method}Stream`] = function (...args) {
      const key = method.startsWith('scan') ? undefined : args.shift();
      const given = Object.entries(args[0] ?? {}).filter(
        ([, value]) => value !== undefined && value !== null
      );
      return new ScanStream((list) => this[method](list), key, Object.fromEntries(given));
    };
  }
}

exports.ScanStream = ScanStream;
exports.addScanStreams = addScanStreams;
