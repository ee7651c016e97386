'use strict';

// The compose.yaml of earlier builds restarts a crashed node at once, which erases its recent writes.

const fs = require('node:fs');
const { readFile, writeFiles } = require('../deployment/folder');
const { startOfService } = require('./compose-file');
const { template } = require('./template');

const DELAYED_START = /^ {4}entrypoint: .*\n {4}command: .*\n/m;
const EARLIER_START = '    command: /etc/redis/redis.conf --dir /data\n';

/**
 * @param {string} text of a compose.yaml
 * @returns {string} without comments and empty lines, and without the values that differ among unedited files
 */
const definitionOf = (text) =>
  text
    .split('\n')
    .map((line) => line.replace(/(?:^|\s)#.*/, '').trimEnd())
    .filter((line) => !/^(?:$|name: | {2}image: )/.test(line))
    .join('\n');

/**
 * A sleep counts only if it comes before the server, and is not in the background. server.sh has the same rule.
 * @param {string} text of a compose.yaml
 */
function hasRestartDelay(text) {
  const beforeServer = startOfService(text, 'redis').replace(/(.*)(?:redis|valkey)-server.*/, '$1');
  const inForeground = beforeServer
    .replace(/&&|>&|&>|&[ ;]*wait/g, ' ')
    .replace(/(?:\([^()]*\)|[^;]*) *&/g, '');
  return /sleep +[1-9]/.test(inForeground);
}

/**
 * @param {string} file
 * @returns {{file: string, missingLines?: string} | undefined} undefined if the file has a delay already
 */
function addToFile(file) {
  const text = readFile(file);
  if (hasRestartDelay(text)) return undefined;

  const [program] = /valkey-server/.exec(definitionOf(text)) ?? ['redis-server'];
  const current = template('compose.yaml').replaceAll('redis-server', program);
  const [lines] = DELAYED_START.exec(current) ?? [''];
  if (definitionOf(text) !== definitionOf(current.replace(lines, EARLIER_START)))
    return { file, missingLines: lines.trimEnd() };

  writeFiles({ [file]: text.replace(/^ {4}command: \/etc\/redis\/redis\.conf .*\n/m, lines) });
  return { file };
}

/**
 * Adds the delay to each compose.yaml that an operator has not edited.
 * @param {import('../deployment/folder').Server[]} servers
 * @returns {{file: string, missingLines?: string}[]} the files that had no delay; edited ones still lack these lines
 */
const addRestartDelay = (servers) =>
  servers
    .map(({ folder }) => `${folder}/compose.yaml`)
    .filter((file) => fs.existsSync(file))
    .flatMap((file) => addToFile(file) ?? []);

module.exports = { addRestartDelay, hasRestartDelay };
