'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { latestOf, nodeProgram } = require('../../scripts/downloads/node-versions');

/**
 * Runs one test on Node.js 24, which jambonz uses. A test calls this if the running Node.js lacks a feature.
 * @param {string} file
 * @param {string} name of the test, without special characters of regular expressions
 */
async function runOnNode24(file, name) {
  const program = await nodeProgram(latestOf('24'));
  // With NODE_TEST_CONTEXT, the child would report in a binary format.
  const { NODE_TEST_CONTEXT, ...env } = process.env;
  const args = ['--test', '--test-reporter=tap', `--test-name-pattern=^${name}$`, file];
  const output = await new Promise((resolve) =>
    execFile(program, args, { env }, (_, stdout) => resolve(stdout))
  );
  assert.match(output, new RegExp(`^ *ok \\d+ - ${name}$`, 'm'));
}

module.exports = { runOnNode24 };
