'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { say } = require('../scripts/lib');
const { temporaryFolder } = require('../scripts/servers/child-registry');
const { startRedis } = require('../scripts/servers/redis-server');
const { makeCertificates } = require('../scripts/servers/tls-certificates');
const { Worker } = require('../scripts/worker');
const { OWN } = require('./clients');
const { markdownTable, terminalTable } = require('./report/format');
const { interleave } = require('./rounds');

/** @import { Contender, Flags, Named, Row, Sample, Target } from './types' */

/** Nothing that a worker is asked takes this long, the original helpers with a round trip included. */
const STUCK_MS = 180_000;

/** What the sections of a run measure with, and what they have found. */
class Run {
  /** @type {string[]} */
  failures = [];
  /** More is better in each, whatever the machine is like. @type {Record<string, number>} */
  ratios = {};
  /** Percentage of the processors that other programs took before each case. @type {number[]} */
  busy = [];
  /** Paragraphs of Markdown. @type {string[]} */
  page = [];
  /** By the name of their file. @type {Record<string, string>} */
  charts = {};
  /** @type {Array<() => unknown>} */
  #toEnd = [];

  /** @param {Flags} flags */
  constructor(flags) {
    this.flags = flags;
  }

  /** @param {string} id @param {string} [when] `quick`: in every run; `full`: not in a quick one; `asked`: by `--only` */
  wants(id, when = 'quick') {
    const { only, quick } = this.flags;
    return only ? only.test(id) : when === 'quick' || (when === 'full' && !quick);
  }

  /** An empty Redis, until `clear()`. @returns {Promise<Target>} */
  async server(isEncrypted = false) {
    const files = isEncrypted ? await makeCertificates(temporaryFolder('bench-tls-')) : undefined;
    const server = await startRedis(files && { tls: { ca: files.ca, ...files.server } });
    this.#toEnd.push(() => server.stop());
    const { host, port } = server;
    return files ? { host: 'localhost', port, ca: fs.readFileSync(files.ca, 'utf8') } : { host, port };
  }

  /**
   * A process for each, until `clear()`. A peer that does not run on this machine is a remark, this package a failure.
   * @param {Named[]} all
   * @param {{target: Target, [more: string]: unknown}} details for the request `open`
   * @param {string} [file] that serves it
   * @returns {Promise<Contender[]>} those that run
   */
  async open(all, details, file = 'worker.js') {
    const opened = all.map(async ({ id, label }) => {
      const worker = new Worker(path.join(__dirname, file));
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
        const remark = `${label} does not run here: ${String(error).split('\n')[0]}`;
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
  compare(what, contenders, measure, { rounds = this.flags.rounds, warmUp = true } = {}) {
    const { slice } = this.flags;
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

  /** A table for the terminal and the page. @param {string} title @param {Row[]} rows */
  show(title, rows) {
    if (rows.length === 0) return;
    say(terminalTable(title, rows));
    this.page.push(`### ${title}`, markdownTable(rows));
  }
}

exports.Run = Run;
