'use strict';

// Tape readers for the options that change the types of replies.

const { toObject } = require('./hash-object');
const { TOKENS } = require('../native/shared');
const { KIND_MASK, TapeReader } = require('./tape');

const { BIG_NUMBER, BOOLEAN, DOUBLE, INTEGER, INTEGER64 } = TOKENS;
const NUMBERS = [INTEGER, INTEGER64, DOUBLE, BIG_NUMBER];

/** Returns booleans, doubles, big numbers and maps as JavaScript values (`replyMapping: 'resp3'`). */
class TypedTapeReader extends TapeReader {
  /**
   * @override
   * @param {any[]} flat
   */
  finishMap(flat) {
    return toObject(flat);
  }

  /**
   * @override
   * @param {number} kind
   * @param {number} payload
   */
  otherValue(kind, payload) {
    if (kind === BOOLEAN) return payload === 1;
    if (kind === DOUBLE) return toDouble(String(this.value()));
    return kind === BIG_NUMBER ? BigInt(this.value()) : super.otherValue(kind, payload);
  }
}

/** @param {string} text a double in RESP3 */
const toDouble = (text) => Number(text.replace(/^(-?)inf.*$/i, '$1Infinity'));

/**
 * Returns numbers as strings (`stringNumbers`).
 * @param {typeof TapeReader} Base
 */
const withStringNumbers = (Base) =>
  class extends Base {
    /** @override */
    value() {
      const kind = this.words[this.at] & KIND_MASK;
      // The next token is the text of the double.
      if (kind === DOUBLE) this.at++;
      return NUMBERS.includes(kind) ? String(super.value()) : super.value();
    }
  };

/**
 * @param {{stringNumbers?: boolean, replyMapping?: string}} options
 * @param {Uint32Array} memory shared with the addon
 * @param {(number: number) => string[]} fieldsOfShape see `TapeReader`
 */
function createReader({ stringNumbers, replyMapping }, memory, fieldsOfShape) {
  const Typed = replyMapping === 'resp3' ? TypedTapeReader : TapeReader;
  const Reader = stringNumbers ? withStringNumbers(Typed) : Typed;
  return new Reader(memory, fieldsOfShape);
}

exports.createReader = createReader;
