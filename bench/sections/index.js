'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { say } = require('../../scripts/lib');
const { addToHistory, findLosses } = require('../history');
const { describeLoad, describeMachine, describeVersions } = require('../machine');
const { Run } = require('../run');
const { calls } = require('./calls');
const { commands, observers } = require('./commands');
const { extremes, growth } = require('./growth');
const { helpers } = require('./helpers');
const { loading, memory } = require('./memory');

const FOLDER = path.join(__dirname, '../../docs/performance');
const BEGIN = '<!-- bench:begin, written by npm run bench -->';
const END = '<!-- bench:end -->';

/** Replaces what stands between the two markers. @param {string} name @param {string[]} paragraphs */
function writePage(name, paragraphs) {
  const file = path.join(FOLDER, name);
  const [before, rest] = fs.readFileSync(file, 'utf8').split(BEGIN);
  const after = rest?.split(END)[1];
  if (after === undefined) throw new Error(`${file} has lost its markers, ${BEGIN} and ${END}`);
  fs.writeFileSync(file, [before + BEGIN, ...paragraphs, END + after].join('\n\n'));
  say(`Written to ${file}`);
}

/** @param {import('../types').Flags} flags @returns {Promise<number>} exit code */
async function measureAll(flags) {
  const run = new Run(flags);
  const date = new Date().toISOString().slice(0, 10);
  const versions = await describeVersions();
  const where = `${date}. ${describeMachine()}. ${versions}.`;
  const how = `${flags.rounds} rounds of ${flags.slice} ms for each client and case, interleaved; medians of the rounds.`;
  say(`${where}\n${how}`);
  const sections = flags.growth ? [] : [calls, commands, observers, helpers, memory, loading];
  if (flags.growth || flags.only) sections.push(growth, extremes);
  for (const section of sections) await section(run).finally(() => run.clear());

  const { sentences, isQuiet } = describeLoad(run.busy);
  const entry = { date, versions, ratios: run.ratios };
  say(`\n${sentences}\n`);
  if (run.page.length === 0) run.failures.push(`--only ${flags.only?.source} matches no id`);
  if (flags.check) run.failures.push(...findLosses(entry, flags.history));
  for (const failure of run.failures) say(`FAILED: ${failure}`);
  if (run.failures.length > 0) return 1;
  if (!flags.write) return 0;

  const took = `The run took ${Math.round(process.uptime() / 60)} minutes.`;
  writePage(flags.growth ? 'growth.md' : 'README.md', [where, `${how} ${took} ${sentences}`, ...run.page]);
  for (const [name, svg] of Object.entries(run.charts)) fs.writeFileSync(path.join(FOLDER, name), svg);
  if (flags.growth) return 0;
  if (isQuiet) addToHistory(entry, flags.history);
  else say(`Not added to ${flags.history}: the machine was busy with other things`);
  return 0;
}

module.exports = { measureAll };
