'use strict';

// Finds the Dockerfiles of an app and splits them into instructions.

const fs = require('node:fs');
const path = require('node:path');

/**
 * @typedef {object} Instruction
 * @property {string} keyword in upper case
 * @property {string[]} flags the leading `--name=value` words
 * @property {string} body everything after the flags, including continuation lines and here-documents
 * @property {number} line the number of its first line, starting at 1
 */

const DOCKERFILE_NAME = /^(?:docker|container)file(?:$|[._-])|\.(?:docker|container)file$/i;
const OTHER_FILE_TYPE = /\.(?:dockerignore|containerignore|md|js|json|bak|orig)$/i;
const SKIPPED_FOLDERS = ['node_modules', '.git', 'vendor'];
const MAX_FOLDER_DEPTH = 4;

const COMMENT_OR_EMPTY = /^\s*(?:#|$)/;
const HERE_DOCUMENT = /(?<!<)<<-?["']?([A-Za-z_]\w*)/g;
const VARIABLE = /\$(\w+)|\$\{(\w+)(?::-([^}]*))?\}/g;

/**
 * @param {string} dir
 * @returns {fs.Dirent[]} empty if the folder cannot be read
 */
function entriesOf(dir) {
  try {
    return fs.readdirSync(dir, { withFileTypes: true });
  } catch {
    return [];
  }
}

/**
 * Lists the Dockerfiles and Containerfiles. A subfolder with its own package.json is another package, and is skipped.
 * @param {string} dir
 * @param {number} [depth] how many levels of subfolders to search
 * @returns {string[]} paths relative to `dir`
 */
function dockerfilesIn(dir, depth = MAX_FOLDER_DEPTH) {
  return entriesOf(dir).flatMap((entry) => {
    const file = path.join(dir, entry.name);
    if (entry.isDirectory()) {
      const isOtherPackage = fs.existsSync(path.join(file, 'package.json'));
      if (depth === 0 || isOtherPackage || SKIPPED_FOLDERS.includes(entry.name)) return [];
      return dockerfilesIn(file, depth - 1).map((name) => path.join(entry.name, name));
    }
    if (!DOCKERFILE_NAME.test(entry.name) || OTHER_FILE_TYPE.test(entry.name)) return [];
    return fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? [entry.name] : [];
  });
}

/**
 * @param {string} text of a Dockerfile
 * @returns {Instruction[]}
 */
function parseInstructions(text) {
  const lines = text.replace(/^(?:\uFEFF|\xEF\xBB\xBF)/, '').split(/\r?\n/);
  const continuation = /^#\s*escape\s*=\s*`/im.test(text) ? /`\s*$/ : /\\\s*$/;

  const instructions = [];
  for (let index = 0; index < lines.length; index++) {
    if (COMMENT_OR_EMPTY.test(lines[index])) continue;
    const line = index + 1;

    // Join the continuation lines.
    let source = lines[index];
    while (continuation.test(source) && index + 1 < lines.length) {
      index++;
      if (!COMMENT_OR_EMPTY.test(lines[index])) source = source.replace(continuation, '') + lines[index];
    }

    // Append each here-document, whose lines are not instructions.
    for (const [, delimiter] of source.matchAll(HERE_DOCUMENT)) {
      const end = lines.findIndex((other, at) => at > index && other.trim() === delimiter);
      if (end < 0) continue;
      source += `\n${lines.slice(index + 1, end).join('\n')}`;
      index = end;
    }

    const [, keyword = '', flags = '', body = ''] = /^\s*(\S+)\s*((?:--\S+\s+)*)(.*)$/s.exec(source) ?? [];
    instructions.push({ keyword: keyword.toUpperCase(), flags: flags.match(/\S+/g) ?? [], body, line });
  }
  return instructions;
}

/**
 * Splits the shell form or the JSON form of arguments into words, without quotes.
 * @param {string} text
 * @returns {string[]}
 */
function wordsOf(text) {
  const plain = /^\s*\[\s*"/.test(text) ? text.replace(/^\s*\[|\]\s*$|(?<=")\s*,/g, ' ') : text;
  return plain.replace(/["']/g, '').match(/\S+/g) ?? [];
}

/**
 * Replaces the variables whose value is known, and leaves the others as they are.
 * @param {string} text
 * @param {Map<string, string>} variables
 */
const expand = (text, variables) =>
  text.replace(
    VARIABLE,
    (_, bare, braced, fallback) => variables.get(bare ?? braced) ?? fallback ?? `$${bare ?? braced}`
  );

/**
 * Records the values that an ARG or ENV instruction sets.
 * @param {Instruction} instruction
 * @param {Map<string, string>} variables
 */
function assignVariables({ keyword, body }, variables) {
  const words = wordsOf(expand(body, variables));
  if (keyword === 'ENV' && words.length === 2 && !words[0].includes('=')) variables.set(words[0], words[1]);
  for (const word of words) {
    const [, name, value] = /^(\w+)=(.*)$/.exec(word) ?? [];
    if (name) variables.set(name, value);
  }
}

/**
 * @param {string[]} flags
 * @param {string} name such as `--from`
 * @returns {string | undefined}
 */
const flagValue = (flags, name) => flags.find((flag) => flag.startsWith(`${name}=`))?.slice(name.length + 1);

/**
 * @param {string} text of a Dockerfile
 * @returns {{image: string, platform: string} | undefined} the base image of the last stage, with the defaults of ARG
 */
function baseImage(text) {
  const variables = new Map();
  const stages = new Map();
  let last;
  for (const instruction of parseInstructions(text)) {
    if (!last && instruction.keyword === 'ARG') assignVariables(instruction, variables);
    if (instruction.keyword !== 'FROM') continue;
    const [image, , stage] = wordsOf(expand(instruction.body, variables));
    if (!image) continue;
    const platform = expand(flagValue(instruction.flags, '--platform') ?? '', variables);
    last = stages.get(image.toLowerCase()) ?? { image, platform };
    stages.set(stage?.toLowerCase(), last);
  }
  return last;
}

module.exports = { assignVariables, baseImage, dockerfilesIn, expand, flagValue, parseInstructions, wordsOf };
