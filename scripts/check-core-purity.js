'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { ROOT, say } = require('./lib');

const NAPI = /\bnapi(_derive|_sys)?\b/;

/** @param {string} file in src @returns {string[]} the lines that name napi outside comments */
function offences(file) {
  const lines = fs.readFileSync(path.join(ROOT, 'src', file), 'utf8').split('\n');
  return lines.flatMap((line, i) =>
    NAPI.test(line.replace(/\/\/.*$/, '')) ? [`src/${file}:${i + 1}: ${line.trim()}`] : []
  );
}

/**
 * The core must build, test and be fuzzed without Node.js, so napi is for src/binding alone.
 * @returns {boolean} whether that holds; offending lines are printed
 */
function isCorePure() {
  const files = fs.readdirSync(path.join(ROOT, 'src'), { recursive: true, encoding: 'utf8' });
  const found = files.filter((file) => file.endsWith('.rs') && !/^binding\b/.test(file)).flatMap(offences);
  for (const line of found) say(line);
  return found.length === 0;
}

module.exports = { isCorePure };
