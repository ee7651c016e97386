'use strict';

// Runs the jobs of a workflow file on this machine: each in a fresh clone, and only if those that it needs have passed.

const fs = require('node:fs');
const path = require('node:path');
const { say } = require('../../scripts/common/output');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { run } = require('../consumers/project');

/** They compile, or need Docker or a Mac. The nightly workflow runs them on GitHub. */
const JOBS_LEFT_OUT = ['build', 'container', 'images', 'macos', 'test'];
const STEPS_LEFT_OUT = /^(?:brew|cargo|docker) /;

/** In the place of GitHub's command: the files of a release go into a folder. */
const GH = 'gh() { for word; do if [ -f "$word" ]; then cp "$word" "$RELEASE"; fi; done; }';

class WorkflowRun {
  artifacts = temporaryFolder('artifacts-');
  release = temporaryFolder('release-');
  /** @type {Set<string>} */
  passed = new Set();

  /** @param {{repository: string, ref: string, binaries: string, redis: string}} setting */
  constructor(setting) {
    this.setting = setting;
    fs.cpSync(setting.binaries, path.join(this.artifacts, 'binary-all'), { recursive: true });
  }

  /**
   * A second call is "Re-run failed jobs".
   * @param {string} file of the workflow
   * @param {NodeJS.ProcessEnv} env
   * @throws {unknown} the first failure, after all jobs that do not depend on it
   */
  async start(file, env) {
    const { parse } = require(await npmTool('yaml@2.8.1', 'dist/index.js'));
    const { jobs } = parse(fs.readFileSync(path.join(ROOT, file), 'utf8'));
    const isDone = (/** @type {string} */ name) => this.passed.has(name) || JOBS_LEFT_OUT.includes(name);
    let failure;
    for (const [name, { needs = [], uses, steps }] of Object.entries(jobs)) {
      if (isDone(name) || ![needs].flat().every(isDone)) continue;
      try {
        await (uses ? this.start(uses, env) : this.job(steps, env));
        this.passed.add(name);
      } catch (error) {
        failure ??= error;
      }
      say(`  job ${name} ${isDone(name) ? 'passed' : 'stopped'}`);
    }
    if (failure) throw failure;
  }

  /** @param {any[]} steps @param {NodeJS.ProcessEnv} env */
  async job(steps, env) {
    const { repository, ref, redis } = this.setting;
    const folder = temporaryFolder('job-');
    const variables = { ...env, GITHUB_REF_NAME: ref, ARTIFACTS: this.artifacts, RELEASE: this.release };
    const shell = (/** @type {string} */ script) =>
      run(folder, ['bash', '-ec', `${GH}\n${script}`], variables);
    await run(folder, ['git', 'clone', '--branch', ref, repository, '.']);
    // For esbuild, which the registry of a rehearsal does not have.
    fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
    for (const { uses = '', with: given = {}, run: script } of steps) {
      const artifact = `"$ARTIFACTS"/${given.name ?? given.pattern}`;
      if (uses.includes('/upload-artifact')) await shell(`mkdir ${artifact}; cp ${given.path} ${artifact}`);
      // Debug symbols come from the job that compiles.
      if (uses.includes('/download-artifact') && given.pattern !== 'debug-*')
        await shell(`mkdir -p ${given.path}; cp ${artifact}/* ${given.path}`);
      if (script && !STEPS_LEFT_OUT.test(script)) await shell(script.replaceAll('127.0.0.1:6379', redis));
    }
  }
}

module.exports = { WorkflowRun };
