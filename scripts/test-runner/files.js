'use strict';

// Which test files there are, and what they need. A file declares that by its folder, and by a first line such as
// `// test: slow download:servers`.

const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('../common/root');
const { downloadNamed } = require('./downloads');

/**
 * @param {string} place a file or a folder, relative to the repository
 * @returns {string[]} the file, or all test files below the folder
 */
function testFilesIn(place) {
  const absolute = path.resolve(ROOT, place);
  if (!fs.existsSync(absolute)) throw new Error(`${place} does not exist`);
  const relative = path.relative(ROOT, absolute);
  if (fs.statSync(absolute).isFile()) return [relative];
  return fs
    .readdirSync(absolute, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.js'))
    .map((name) => path.join(relative, name))
    .sort();
}

/** What a file may declare. Without a word, it is part of `--only client`, and not of `--quick`. */
const WORDS = [
  // It runs while no other file does, because it measures time or memory, fails if a server stalls, or uses all processors.
  'alone',
  // It is part of `--only cli`: the command-line tool, the release scripts, packages, pages and third-party programs.
  'cli',
  // It is part of `--only client`, although its folder declares `cli`.
  'client',
  // It takes several minutes, so it starts first even on a machine that has not recorded its time.
  'early',
  // It starts no Redis, so `--newer-servers` does not repeat it, although it is quick.
  'no-server',
  // It is part of `--quick`, so it must not load an npm package or download a program.
  'quick',
  // It tests what differs between versions of Node.js, such as Node-API, V8, TLS or modules. So `--also` repeats it.
  'runtime',
  // It is sensitive to delays, so it gets the CPU first.
  'sensitive',
  // It tests the client, the helpers or a failover against the default server. So `--newer-servers` repeats it.
  'server',
  // A single test may install servers, make a release build or run a whole program. So it gets a longer timeout.
  'slow'
];
/** Followed by a name that scripts/test-runner/downloads.js knows, this word makes `npm test` download a program first. */
const DOWNLOAD = 'download:';

/**
 * What every file in a folder of `__test__` declares.
 * @type {Map<string, string[]>}
 */
const FOLDERS = new Map([
  ['binding', ['runtime']],
  ['chaos', ['sensitive', 'slow']],
  ['client', ['runtime', 'server']],
  ['combinations', ['slow']],
  ['commands', ['server']],
  ['connection', ['runtime', 'server']],
  ['consumers', ['cli', 'slow']],
  ['demotion', ['server']],
  ['dispatcher', ['server']],
  ['doctor', ['cli']],
  ['failover', ['sensitive', 'server']],
  ['helpers', ['server']],
  ['leaks', ['runtime', 'slow']],
  ['project', ['cli']],
  ['release', ['cli', 'slow']],
  ['resp', ['runtime', 'server']],
  ['sentinel', ['server']],
  ['session', ['server']],
  ['setup', ['cli', 'slow']],
  ['swap', ['cli', 'slow']],
  ['verdicts', ['cli']]
]);

/** @param {string[]} words @returns {string[]} the names of the downloads among them */
const downloadsIn = (words) =>
  words.filter((word) => word.startsWith(DOWNLOAD)).map((word) => word.slice(DOWNLOAD.length));

/**
 * @param {string} file
 * @returns {string[]} the words after `// test:`
 * @throws {Error} if the declaration is misplaced or has an unknown word
 */
function wordsOfFirstLine(file) {
  const text = fs.readFileSync(path.resolve(ROOT, file), 'utf8');
  const lines = [...text.matchAll(/^\/\/ *tests?:(.*)/gim)];
  if (lines.some(({ index }) => index !== 0)) throw new Error(`${file}: "// test:" must be the first line`);

  const words = (lines[0]?.[1] ?? '').split(/\s+/).filter(Boolean);
  const unknown = words.find((word) => !WORDS.includes(word) && !word.startsWith(DOWNLOAD));
  if (unknown)
    throw new Error(`${file} declares "${unknown}", which is none of ${WORDS.join(', ')}, ${DOWNLOAD}NAME`);

  const downloads = downloadsIn(words);
  const missing = downloads.find((name) => !downloadNamed(name));
  if (missing !== undefined)
    throw new Error(
      `${file} declares the download "${missing}", which scripts/test-runner/downloads.js lacks`
    );
  if (words.includes('quick') && downloads.length > 0)
    throw new Error(`${file} declares a download, so it cannot be "quick"`);
  return words;
}

/** @type {Map<string, string[]>} */
const declarations = new Map();

/** @param {string} file @returns {string[]} the words of its folder and of its first line */
function declarationOf(file) {
  let words = declarations.get(file);
  if (words === undefined) {
    const [top, folder] = file.split(path.sep);
    words = [...((top === '__test__' && FOLDERS.get(folder)) || []), ...wordsOfFirstLine(file)];
    declarations.set(file, words);
  }
  return words;
}

/** @param {string} word @returns {(file: string) => boolean} */
const declares = (word) => (file) => declarationOf(file).includes(word);

const dependsOnNodeVersion = declares('runtime');
const dependsOnServer = declares('server');
const isQuick = declares('quick');
const isRepeatedOnValkey = (/** @type {string} */ file) => isQuick(file) && !declares('no-server')(file);
const isSlow = declares('slow');
const runsAlone = declares('alone');
const startsEarly = declares('early');

/** @returns {string[]} the files of `npm test -- --quick` */
const quickFiles = () => testFilesIn('__test__').filter(isQuick);

/** @param {string} file */
const isSensitiveToDelays = (file) => declares('sensitive')(file) || runsAlone(file);

/**
 * @param {string} file
 * @returns {number} the seconds for which the file may run without a test that begins or ends
 */
const timeoutOf = (file) => (isSlow(file) ? 600 : 120);

/**
 * Divides the JavaScript tests in two.
 * @param {string} file
 * @returns {'client' | 'cli'}
 */
const partOf = (file) => (declares('cli')(file) && !declares('client')(file) ? 'cli' : 'client');

/** @param {string[]} files @returns {string[]} the names of their downloads */
const downloadsOf = (files) => [...new Set(downloadsIn(files.flatMap(declarationOf)))];

module.exports = {
  dependsOnNodeVersion,
  dependsOnServer,
  downloadsOf,
  isRepeatedOnValkey,
  isSensitiveToDelays,
  isSlow,
  partOf,
  quickFiles,
  runsAlone,
  startsEarly,
  testFilesIn,
  timeoutOf
};
