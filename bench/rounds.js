'use strict';

const { measureRound } = require('./host');
const { Samples } = require('./stats');

/** @import { Named, Sample } from './types' */

/**
 * Runs all contenders in every round, one after the other, in changing order, so that a machine that becomes
 * slower does so for all of them. A round in which the host of a virtual machine withheld processor time is
 * repeated, at most as often as there are rounds. A contender that fails, or returns a wrong reply, is left out.
 *
 * @template {Named} C
 * @param {C[]} contenders
 * @param {(contender: C, ms: number) => Promise<Sample>} measure
 * @param {{rounds: number, warmUp: boolean, slice: number, failed: (why: string) => void}} how `warmUp`: a short
 *   round comes first, and does not count
 */
async function interleave(contenders, measure, { rounds, warmUp, slice, failed }) {
  /** @type {Map<string, Sample[]>} */
  const samples = new Map(contenders.map(({ id }) => [id, []]));
  const play = async (/** @type {number} */ round) => {
    const played = [];
    for (let turn = 0; turn < contenders.length; turn++) {
      const contender = contenders[(round + turn) % contenders.length];
      if (!samples.has(contender.id)) continue;
      try {
        played.push({ id: contender.id, sample: await measure(contender, round === 0 ? slice / 3 : slice) });
      } catch (error) {
        failed(`${contender.label}: ${/** @type {Error} */ (error).message}`);
        samples.delete(contender.id);
      }
    }
    return played;
  };
  if (warmUp) await play(0);
  for (let round = 1, repeats = 0; round <= rounds;) {
    const played = await measureRound(() => play(round), repeats < rounds);
    for (const { id, sample } of played ?? []) samples.get(id)?.push(sample);
    if (played) round++;
    else repeats++;
  }
  return new Samples(samples);
}

module.exports = { interleave };
