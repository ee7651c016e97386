'use strict';

// Adds a restart delay to a compose.yaml that lacks one. A crashed master that restarts at once erases its recent writes.

const fs = require('node:fs');
const { readFile, writeFiles } = require('../deployment/file-access');
const { MASTER_NAME, confPath } = require('../deployment/folder');
const { lineValue } = require('../deployment/lines');
const { startOfService } = require('./compose-file');
const { template } = require('./template');

const DELAYED_START = /^ {4}entrypoint: .*\n {4}command: .*\n/m;
const UNDELAYED_START = '    command: /etc/redis/redis.conf --dir /data\n';
const DEFAULT_DOWN_AFTER_MS = 30_000;
/** How much longer than down-after-milliseconds the template waits. */
const MARGIN_SECONDS = 7;
/** @type {Record<string, number>} */
const MS_PER_UNIT = { '': 1000, m: 60_000, h: 3_600_000 };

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
 * A sleep counts only if it is longer than down-after-milliseconds, comes before the server, and is neither
 * in the background nor in a loop, which may not run at all. server.sh applies the same rule to the installed
 * file, which may differ from that of the folder.
 * @param {string} text of a compose.yaml
 * @param {number} downAfterMs
 */
function hasRestartDelay(text, downAfterMs) {
  const beforeServer = startOfService(text, 'redis').replace(/(.*)(?:redis|valkey)-server.*/, '$1');
  const inForeground = beforeServer
    .replace(/\bdo\b.*?\bdone\b/g, '')
    .replace(/&&|>&|&>|&[ ;]*wait/g, ' ')
    .replace(/(?:\([^()]*\)|[^;]*) *&/g, '');
  return [...inForeground.matchAll(/sleep +([\d.]+)([mh]?)/g)].some(
    ([, number, unit]) => Number(number) * MS_PER_UNIT[unit] > downAfterMs
  );
}

/** @param {import('../deployment/folder').Server} server */
function downAfterMsOf({ folder }) {
  const text = readFile(confPath(folder, 'sentinel'));
  return Number(lineValue(text, `sentinel down-after-milliseconds ${MASTER_NAME} `)) || DEFAULT_DOWN_AFTER_MS;
}

/**
 * @param {string} file
 * @param {number} downAfterMs
 * @returns {{file: string, missingLines?: string} | undefined} undefined if the file has a delay already
 */
function addToFile(file, downAfterMs) {
  const text = readFile(file);
  if (hasRestartDelay(text, downAfterMs)) return undefined;

  const [program] = /valkey-server/.exec(definitionOf(text)) ?? ['redis-server'];
  const needed = Math.ceil(downAfterMs / 1000) + MARGIN_SECONDS;
  const current = template('compose.yaml')
    .replaceAll('redis-server', program)
    .replace(/(?<=sleep )\d+/, (seconds) => String(Math.max(Number(seconds), needed)));
  const [lines] = DELAYED_START.exec(current) ?? [''];
  if (definitionOf(text) !== definitionOf(current.replace(lines, UNDELAYED_START)))
    return { file, missingLines: lines.trimEnd() };

  writeFiles({ [file]: text.replace(/^ {4}command: \/etc\/redis\/redis\.conf .*\n/m, lines) });
  return { file };
}

/**
 * Adds the delay to each compose.yaml that an operator has not edited.
 * @param {import('../deployment/folder').Server[]} servers
 * @returns {{file: string, missingLines?: string}[]} the files that had no delay; edited ones still lack these lines
 */
function addRestartDelay(servers) {
  const downAfterMs = Math.max(...servers.map(downAfterMsOf));
  return servers
    .map(({ folder }) => `${folder}/compose.yaml`)
    .filter((file) => fs.existsSync(file))
    .flatMap((file) => addToFile(file, downAfterMs) ?? []);
}

module.exports = { addRestartDelay, hasRestartDelay };
