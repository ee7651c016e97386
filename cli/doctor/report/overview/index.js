'use strict';

// The table at the top of doctor's report, with one line for each node and Sentinel.

const { table } = require('../../../terminal/table');
const { lineWidth } = require('../../../terminal/text');
const { nodeRows } = require('./nodes');
const { sentinelRows } = require('./sentinels');

const HEADINGS = ['server', 'role', 'state', 'version'];

/**
 * @param {import('../../../facts/types').Facts} facts
 * @param {import('../../../terminal/colours').Colours} colours
 * @returns {string[]} the lines of the table, or none if doctor knows no server
 */
function overview(facts, colours) {
  const rows = [...nodeRows(facts), ...sentinelRows(facts)];
  if (rows.length === 0) return [];

  const cells = [
    HEADINGS.map((text) => ({ text, paint: colours.dim })),
    ...rows.map(({ address, role, state, version }) => [
      // A valid address has no spaces. With them, one from a Sentinel could look like the start of a finding.
      { text: address.replaceAll(' ', '\\u0020') },
      { text: role },
      { text: state.text, paint: colours[state.colour] },
      { text: version }
    ])
  ];

  // The versions are left out if that makes the table fit. If nothing does, the lines stay long and complete.
  const layouts = [table(cells), table(cells.map((row) => row.slice(0, -1)))];
  return (layouts.find(({ width }) => width <= lineWidth()) ?? layouts[0]).lines;
}

module.exports = { overview };
