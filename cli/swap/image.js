'use strict';

// Checks whether the package would load in an app's image, judging by the name of the base image.

const fs = require('node:fs');
const path = require('node:path');
const { PLATFORMS } = require('../../lib/connection/native/platforms');
const { engines } = require('../../package.json');
const { baseImage, dockerfilesIn } = require('./dockerfile');

const MIN_NODE_MAJOR = Number(/\d+/.exec(engines.node));

/** The code names of the Node.js versions 4, 6, 8 and so on, as used in image tags. */
const CODE_NAMES = 'argon boron carbon dubnium erbium fermium gallium hydrogen iron jod krypton'.split(' ');

/**
 * @param {string} name of an image, without its registry
 * @returns {string | undefined} such as 18.14.1 or 24
 */
function nodeIn(name) {
  const [, tag = ''] = /\bnode(?:js)?[:-]?(\d[\d.]*|(?:lts-)?[a-z]+)/.exec(name) ?? [];
  if (/^\d/.test(tag)) return tag;
  const line = CODE_NAMES.indexOf(tag.replace('lts-', ''));
  return line < 0 ? undefined : String(4 + 2 * line);
}

/**
 * @param {string} name of an image, without its registry
 * @returns {{system: string, libc?: string}}
 */
function systemIn(name) {
  if (name.includes('alpine')) return { system: 'Alpine', libc: 'musl' };
  if (/^node(?::[^$]*)?$|debian/.test(name)) return { system: 'Debian', libc: 'glibc' };
  return name.includes('ubuntu') ? { system: 'Ubuntu', libc: 'glibc' } : { system: 'an unknown Linux' };
}

/**
 * @param {{image: string, platform: string}} base
 * @param {string[]} systems the platforms that the tarball supports; empty without --vendor
 * @returns {string[]}
 */
function describe({ image, platform }, systems) {
  const name = path.posix.basename(image.split('@')[0]);
  const node = nodeIn(name);
  const { system, libc } = systemIn(name);
  const lines = [
    `${image} has Node.js ${node ?? `of an unknown version (needed: ${MIN_NODE_MAJOR} or newer)`} on ${system}.`
  ];
  const fails = 'the app would not start in this image:';
  if (node && Number.parseInt(node, 10) < MIN_NODE_MAJOR)
    lines.push(`${fails} this package needs Node.js ${MIN_NODE_MAJOR} or newer. Change the FROM line.`);
  const cpu = /amd64|arm64/.exec(platform)?.[0].replace('amd', 'x');
  const fitting = PLATFORMS.filter(
    (one) => one.os === 'linux' && one.libc === (libc ?? one.libc) && one.cpu === (cpu ?? one.cpu)
  ).map(({ abi }) => abi);
  if (systems.length > 0 && !fitting.some((abi) => systems.includes(abi)))
    lines.push(
      `${fails} the image is ${system}, but the tarball supports only ${systems.join(', ')}. Use a tarball for ` +
        `${fitting.join(' or ')}, from a release or from npm run pack:vendor -- --linux.`
    );
  return lines;
}

/**
 * These are only warnings, because jambonz apps have a Dockerfile even where they run without a container.
 * @param {string} dir of the app
 * @param {string[]} systems the platforms that the tarball supports; empty without --vendor
 * @returns {string[]} the Node.js version and distribution of each image, and what would keep the app from starting
 */
function describeRuntimes(dir, systems) {
  const lines = dockerfilesIn(dir).flatMap((file) => {
    const base = baseImage(fs.readFileSync(path.join(dir, file), 'utf8'));
    return base ? describe(base, systems).map((line) => `${file}: ${line}`) : [];
  });
  if (Number.parseInt(process.versions.node, 10) < MIN_NODE_MAJOR)
    lines.push(
      `The app would not start with the Node.js of this shell, ${process.version}: this package needs ${MIN_NODE_MAJOR} or newer.`
    );
  return lines;
}

module.exports = { describeRuntimes };
