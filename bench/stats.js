'use strict';

/**
 * @param {ArrayLike<number>} values need not be sorted
 * @param {number} fraction 0.5 is the median
 */
function quantile(values, fraction) {
  if (values.length === 0) return Number.NaN;
  const sorted = Float64Array.from(values).sort();
  const position = fraction * (sorted.length - 1);
  const below = Math.floor(position);
  const above = Math.min(below + 1, sorted.length - 1);
  return sorted[below] + (sorted[above] - sorted[below]) * (position - below);
}

/** The samples of all rounds. A missing measure is NaN. */
class Samples {
  /** @param {Map<string, import('./types').Sample[]>} byId */
  constructor(byId) {
    this.byId = byId;
  }

  /** The median of the rounds, or another quantile. @param {string} id @param {string} measure */
  of(id, measure, fraction = 0.5) {
    return quantile(this.byId.get(id)?.map((sample) => sample[measure]) ?? [], fraction);
  }

  /**
   * For a cost that only some rounds have, such as a full garbage collection. A median has all or none of it.
   * @param {string} id
   * @param {string} measure
   */
  mean(id, measure) {
    const samples = this.byId.get(id) ?? [];
    return samples.reduce((sum, sample) => sum + sample[measure], 0) / samples.length;
  }

  /** @param {string} id @param {string} other @param {string} measure */
  ratio(id, other, measure) {
    return this.of(id, measure) / this.of(other, measure);
  }
}

exports.Samples = Samples;
exports.quantile = quantile;
