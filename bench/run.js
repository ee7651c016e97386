'use strict';

const path = require('node:path');
const { say } = require('../scripts/common/output');
const { Worker } = require('../scripts/workload/client-process');
const { OWN } = require('./clients');
const { SETUPS, startDeployment } = require('./deployments');
const { QUIET, busyPercentage } = require('./machine');
const { markdownTable, terminalTable } = require('./report/format');
const { interleave } = require('./rounds');

/** @import { Contender, Flags, Named, Row, Sample, Target } from './types' */

/** A worker that takes longer than this for one request is killed. */
const STUCK_MS = 180_000;

/** The state of one benchmark run: its servers, its workers and its results. */
class Run {
  /** @type {string[]} */
  failures = [];
  /** The ratios that --check compares. Higher is better. @type {Record<string, number>} */
  ratios = {};
  /** Whether --check has judged a case by a fixed target. */
  hasCheckedTargets = false;
  /** Percentage of the processors that other programs took before each case. @type {number[]} */
  busy = [];
  /** Paragraphs of Markdown. @type {string[]} */
  page = [];
  /** By the name of their file. @type {Record<string, string>} */
  charts = {};
  /** The items of the README's list of results. @type {string[]} */
  readme = [];
  /** @type {Array<() => unknown>} */
  #toEnd = [];
  /** How many entries of `busy` belong to earlier tables. */
  #shown = 0;

  /** @param {Flags} flags */
  constructor(flags) {
    this.flags = flags;
  }

  /** @param {string} id @param {string} [when] `quick`: in every run; `full`: not in a quick one; `asked`: by `--only` */
  wants(id, when = 'quick') {
    const { only, quick } = this.flags;
    return only ? only.test(id) : when === 'quick' || (when === 'full' && !quick);
  }

  /** Starts empty servers, which run until `clear()`. @param {import('./types').Setup} setup */
  async deploy(setup) {
    const deployment = await startDeployment(setup);
    this.#toEnd.push(() => deployment.stop());
    return deployment;
  }

  /** Starts an empty standalone Redis, which runs until `clear()`. @returns {Promise<Target>} */
  async server(tls = false) {
    return (await this.deploy({ ...SETUPS.standalone, tls })).target;
  }

  /**
   * Starts a process for each contender, until `clear()`. If another client fails to start, the page notes it; if
   * this package does, the run fails.
   * @param {Named[]} all
   * @param {{target: Target, [more: string]: unknown}} details for the request `open`
   * @param {string} [file] the worker's script
   * @param {import('node:child_process').ForkOptions} [options]
   * @returns {Promise<Contender[]>} those that run
   */
  async open(all, details, file = 'worker.js', options = {}) {
    const opened = all.map(async ({ id, label }) => {
      const worker = new Worker(path.join(__dirname, file), options);
      this.#toEnd.push(() => worker.end());
      /** @type {Contender['ask']} */
      const ask = (type, request) => {
        const stuck = setTimeout(() => worker.end(), STUCK_MS);
        return worker.ask(type, request).finally(() => clearTimeout(stuck));
      };
      try {
        await ask('open', { id, ...details });
        return [{ id, label, ask }];
      } catch (error) {
        const remark = `${label} failed to start: ${String(error).split('\n')[0]}`;
        say(remark);
        (id === OWN ? this.failures : this.page).push(remark);
        return [];
      }
    });
    return (await Promise.all(opened)).flat();
  }

  async clear() {
    for (const end of this.#toEnd.splice(0).reverse()) await end();
  }

  /**
   * @template {Named} C
   * @param {string} what
   * @param {C[]} contenders
   * @param {(contender: C, ms: number) => Promise<Sample>} measure for a slice of that length
   * @param {{rounds?: number, warmUp?: boolean}} [how]
   */
  async compare(what, contenders, measure, { rounds = this.flags.rounds, warmUp = true } = {}) {
    const { slice } = this.flags;
    this.busy.push(await busyPercentage());
    const failed = (/** @type {string} */ why) => this.failures.push(`${what}, ${why}`);
    return interleave(contenders, measure, { rounds, warmUp, slice, failed });
  }

  /** Each sample in a new process. @param {string} id a request of `file` @param {Named[]} all @param {string} file */
  compareFresh(id, all, file, rounds = this.flags.rounds) {
    const measure = async (/** @type {Named} */ one) => {
      const [contender] = await this.open([one], { target: await this.server() }, file);
      return contender.ask(id).finally(() => this.clear());
    };
    return this.compare(id, all, measure, { rounds, warmUp: false });
  }

  /**
   * Prints a table, with a remark if other processes disturbed one of its cases, and adds it to the page.
   * @param {string} title
   * @param {Row[]} rows
   * @param {string} [caption]
   * @param {string[]} [details] the headings of the columns that only the terminal shows
   */
  show(title, rows, caption, details = []) {
    if (rows.length === 0) return;
    say(terminalTable(caption ? `${title}. ${caption}` : title, rows));
    const published = rows.map((row) => row.filter(([heading]) => !details.includes(heading)));
    this.page.push(`### ${title}`, ...(caption ? [caption] : []), markdownTable(published));
    const busy = Math.max(...this.busy.slice(this.#shown));
    this.#shown = this.busy.length;
    if (busy > QUIET) say(`  Before one of these cases, other processes used ${busy} % of the CPU.`);
  }
}

exports.Run = Run;
