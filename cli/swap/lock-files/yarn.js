'use strict';

// yarn.lock of yarn 1 and of later versions. An entry is a block of text, whose first line lists the requests that it
// answers, such as `"debug@^4.1.0", "debug@^4.3.4":`.

const { commitIn, isGitUrl } = require('../git-urls');
const { HELPERS } = require('../names');

/** @param {string} text @returns {string[]} the blocks and comments, each with the empty lines after it */
const blocksOf = (text) => text.split(/^(?=\S)/m);

/** @param {string} block @returns {string[]} */
const requestsOf = (block) =>
  /^([^#].*):$/.exec(block.split('\n')[0])?.[1].replaceAll('"', '').split(', ') ?? [];

/** @param {string} block */
const bodyOf = (block) => block.slice(block.indexOf('\n')).trimEnd();

/** Later versions write the protocol before a range. @param {string} request */
const withoutProtocol = (request) => request.replace('@npm:', '@');

/** @param {string[]} blocks @param {string} request */
const answerTo = (blocks, request) =>
  blocks.find((block) => requestsOf(block).some((one) => withoutProtocol(one) === withoutProtocol(request)));

/** @param {string} block */
const isHelpers = (block) => requestsOf(block).some((request) => request.startsWith(`${HELPERS}@`));

/** A local tarball can have any name. If it is another one, the install finds it again. @param {string} block */
const mayBeOurs = (block) => isHelpers(block) && /@file:|\bredis-native\b/.test(block);

/** @param {string} text */
const nameOf = (text) => `yarn ${/^__metadata:\n +version: (\d+)/m.exec(text)?.[1] ?? 1}`;

/** @type {import('.').Format['read']} */
function read(text, _app, range) {
  const blocks = blocksOf(text).filter((block) => !mayBeOurs(block));
  const own = answerTo(blocks, `${HELPERS}@${range}`);
  const [, version] = /^ +version:? "?([^\s"]+)/m.exec(own ?? '') ?? [];
  if (!version) return undefined;

  // The loop also visits the blocks that it adds.
  const needed = new Set(blocks.filter(isHelpers));
  for (const block of needed)
    for (const [, name, wanted] of block.matchAll(/^ {4}"?([^\s":]+)"?:? "?(.*?)"?$/gm)) {
      const found = answerTo(blocks, `${name}@${wanted}`);
      if (found) needed.add(found);
    }
  // yarn 1 writes the checksum of a tarball in the same form.
  const isFromGit = requestsOf(String(own)).some((it) => isGitUrl(it.slice(`${HELPERS}@`.length)));
  const commit = isFromGit ? commitIn(own) : undefined;
  return { version, commit, entries: [...needed].map((block) => block.trimEnd()) };
}

/**
 * Adds the requests of an earlier block that no block answers any more.
 * @param {string[]} blocks
 * @param {string} earlier
 * @param {boolean} isYarn1
 * @returns {string[]}
 */
function withBlock(blocks, earlier, isYarn1) {
  const requests = requestsOf(earlier);
  // The install after the swap has removed only some requests from this block.
  const isRemainder = (/** @type {string} */ block) =>
    bodyOf(block) === bodyOf(earlier) && requestsOf(block).every((one) => requests.includes(one));
  const others = blocks.filter((block) => !isRemainder(block));
  const answered = new Set(others.flatMap(requestsOf));
  const missing = requests.filter((request) => !answered.has(request));
  if (missing.length === 0) return blocks;

  const added =
    missing.length === requests.length
      ? earlier
      : `"${missing.join(isYarn1 ? '", "' : ', ')}":${bodyOf(earlier)}`;
  const next = others.findIndex(
    (block) => !block.startsWith('__metadata') && requestsOf(block)[0] > missing[0]
  );
  return others.toSpliced(next < 0 ? others.length : next, 0, added);
}

/**
 * @param {string} text
 * @param {string} _app
 * @param {string[]} [entries]
 * @returns {string}
 */
function restore(text, _app, entries = []) {
  let blocks = blocksOf(text).filter((block) => !mayBeOurs(block));
  if (entries.length === 0) return blocks.join('');

  for (const earlier of entries) blocks = withBlock(blocks, earlier, nameOf(text) === 'yarn 1');
  const separated = blocks.map((block) => (requestsOf(block).length > 0 ? `${block.trimEnd()}\n\n` : block));
  return `${separated.join('').trimEnd()}\n`;
}

/**
 * yarn would keep the entries of the helpers in spite of a new override.
 * @param {string} text
 */
const withoutHelpers = (text) =>
  blocksOf(text)
    .filter((block) => !block.replace(/^"/, '').startsWith(`${HELPERS}@`))
    .join('');

module.exports = { nameOf, read, restore, withoutHelpers };
