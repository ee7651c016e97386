'use strict';

// An install in an image needs the folder vendor/. With a warm cache it works without, so nobody sees what is missing.

const fs = require('node:fs');

const LINE = 'COPY vendor ./vendor';
/** With the lines that continue it. */
const INSTRUCTION = /(?:.*\\\r?\n)*.+/g;
const BRINGS_FOLDER = /^\s*(?:COPY|ADD)\b(?!.*--from=).*\s(?:\.\/?|(?:\.\/)?vendor\/?\S*)(?=\s+\S)/i;
const BRINGS_MANIFEST = /^\s*(?:COPY|ADD)\b(?!.*--from=).*package/i;
const FROM = /^\s*FROM\s+(?:--platform=(\S+)\s+)?(\S+)(?:\s+AS\s+(\S+))?\s*$/i;
const VARIABLE = /\$(\w+)|\$\{(\w+)(?::-([^}]*))?\}/g;
const INSTALLS = /^\s*RUN\s.*\b(?:npm|pnpm|yarn)\b/is;

/** @param {string} dir of the app @returns {string[]} */
const dockerfilesIn = (dir) =>
  fs
    .readdirSync(dir)
    .filter(
      (name) =>
        /^Dockerfile(?:$|\.)/.test(name) && fs.statSync(`${dir}/${name}`, { throwIfNoEntry: false })?.isFile()
    );

/**
 * @param {string} text of a Dockerfile
 * @returns {{image: string, platform: string} | undefined} what its last stage is made from, with the defaults of ARG
 */
function baseImage(text) {
  const [defaults, stages] = [new Map(), new Map()];
  let last;
  for (const written of text.replace(/\\\r?\n/g, ' ').split('\n')) {
    const line = written
      .replace(VARIABLE, (all, bare, name, otherwise) => defaults.get(bare ?? name) ?? otherwise ?? all)
      .replace(/["']/g, '');
    if (!last && /^\s*ARG\s/i.test(line))
      for (const [, name, value] of line.matchAll(/(\w+)=(\S*)/g)) defaults.set(name, value);
    const [, platform = '', image, stage] = FROM.exec(line) ?? [];
    if (!image) continue;
    last = stages.get(image.toLowerCase()) ?? { image, platform };
    stages.set(stage?.toLowerCase(), last);
  }
  return last;
}

/** @param {string} text of a Dockerfile @returns {string} with the line, unless the folder comes into the image already */
function withFolder(text) {
  let hasManifest = false;
  for (const { 0: instruction, index } of text.matchAll(INSTRUCTION)) {
    if (BRINGS_FOLDER.test(instruction)) return text;
    hasManifest ||= BRINGS_MANIFEST.test(instruction);
    if (!hasManifest || !INSTALLS.test(instruction)) continue;
    const end = text.includes('\r\n') ? '\r\n' : '\n';
    return text.slice(0, index) + LINE + end + text.slice(index);
  }
  return text;
}

/** @param {string} text of a Dockerfile @returns {string} without the line, which stops a build where there is no folder */
const withoutFolder = (text) => text.replace(new RegExp(`^${LINE}\\r?\\n`, 'gm'), '');

module.exports = { baseImage, dockerfilesIn, withFolder, withoutFolder };
