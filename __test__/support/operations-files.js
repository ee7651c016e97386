'use strict';

const fs = require('node:fs');
const path = require('node:path');

const FOLDER = path.join(__dirname, '../..', 'docs', 'operations');
const HOST = '127.0.0.1';

/** @param {string} name @returns {string[]} */
const linesOf = (name) => fs.readFileSync(path.join(FOLDER, name), 'utf8').split('\n');

/**
 * What an operator changes: addresses, ports, paths. Everything else is tested as it stands there.
 * @param {string[]} lines
 * @param {{port: number, masterPort?: number, dir?: string, tls?: string}} place
 */
function fitted(lines, { port, masterPort = port, dir, tls = '/etc/redis/tls' }) {
  return lines.map((line) =>
    line
      .replaceAll('/etc/redis/tls', tls)
      .replace(/\/var\/lib\/[a-z-]+/, (named) => dir ?? named)
      .replace(/^(tls-port|replica-announce-port|sentinel announce-port) \d+/, `$1 ${port}`)
      .replace(/^(sentinel monitor mymaster) \S+ \d+/, `$1 ${HOST} ${masterPort}`)
      .replace(/10\.0\.0\.\d+/g, HOST)
      .replace(/^bind .*/, `bind ${HOST}`)
  );
}

module.exports = { FOLDER, HOST, fitted, linesOf };
