'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { quantile } = require('./stats');

/** @typedef {{date: string, versions: string, ratios: Record<string, number>}} Entry */

const HISTORY = path.join(__dirname, '..', 'target', 'bench-history.json');
const LOSS = 0.2;
/** A run is compared with the median of this many earlier runs on the same major version of Node.js. */
const RECENT = 5;
const KEPT = 100;

/**
 * @param {string} file
 * @returns {Entry[]} oldest first; none where nothing was recorded yet
 */
function readHistory(file) {
  return fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : [];
}

/**
 * Compares each ratio that the recorded runs have too.
 *
 * @param {Entry} run
 * @param {string} file
 * @returns {{compared: number, losses: string[]}} how many ratios were compared, and a message for each worse one
 */
function compareWithHistory(run, file) {
  const line = run.versions.split('.', 1)[0];
  const recent = readHistory(file)
    .filter(({ versions }) => versions.startsWith(`${line}.`))
    .slice(-RECENT);
  const pairs = Object.entries(run.ratios).flatMap(([name, ratio]) => {
    const recorded = recent.map(({ ratios }) => ratios[name]).filter(Number.isFinite);
    return recorded.length > 0 && Number.isFinite(ratio)
      ? [{ name, ratio, usual: quantile(recorded, 0.5) }]
      : [];
  });
  const losses = pairs
    .filter(({ ratio, usual }) => ratio < usual * (1 - LOSS))
    .map(
      ({ name, ratio, usual }) =>
        `lost more than 20 %, ${name}: ${ratio.toFixed(2)}x, was ${usual.toFixed(2)}x`
    );
  return { compared: pairs.length, losses };
}

/** @param {Entry} run @param {string} file */
function addToHistory(run, file) {
  const measured = Object.entries(run.ratios).filter(([, ratio]) => Number.isFinite(ratio));
  const ratios = Object.fromEntries(measured.map(([name, ratio]) => [name, Number(ratio.toFixed(3))]));
  const history = [...readHistory(file), { ...run, ratios }].slice(-KEPT);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, `${JSON.stringify(history, null, 2)}\n`);
}

module.exports = { HISTORY, addToHistory, compareWithHistory };
