'use strict';

// In an outage, an operator must see at a glance what not to do, and what to run. So the text report gives each of these
// instructions its own line. `--json` and `--watch` print the advice as one line, so it must also read well that way.

/** @import { Instruction, UrgentAdvice } from './types' */

/** @param {Instruction[]} instructions */
const inOneLine = (instructions) =>
  instructions.map((one) => (typeof one === 'string' ? one : one.toCopy)).join(' ');

/**
 * @param {Instruction[]} instructions
 * @param {string} reasons
 * @returns {UrgentAdvice}
 */
const urgentAdvice = (instructions, reasons) => ({
  advice: `${inOneLine(instructions)} ${reasons}`,
  instructions
});

/** @type {(urgent: UrgentAdvice, text: string) => UrgentAdvice} */
const followedBy = (urgent, text) => ({ ...urgent, advice: `${urgent.advice} ${text}` });

/**
 * @param {string} advice
 * @param {Instruction[]} [instructions] are ignored if a later check has replaced the start of the advice
 * @returns {Instruction[]} the parts of the advice that each begin a line
 */
function partsOf(advice, instructions) {
  if (!instructions) return [advice];
  const start = inOneLine(instructions);
  return advice.startsWith(start) ? [...instructions, advice.slice(start.length)] : [advice];
}

module.exports = { followedBy, partsOf, urgentAdvice };
