'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { readArguments } = require('../common/flags');
const { ROOT } = require('../common/root');

const USAGE = `usage: node scripts/release/announce-npm.js
  Replaces the notice that the package is not on npm, and the commands that build a tarball, with the npm commands.`;

const NOTICE = 'not on npm yet';
const NOTICE_START = `^\\*\\*This package is ${NOTICE}`;

/** @param {string} commands */
const block = (commands) => `\`\`\`\n${commands}\n\`\`\``;
const SWAP = 'npx @jambonz/redis-native swap\nnpm install';

const INSTALL = 'npm install @jambonz/redis-native';

const README_STEPS = [
  'You need Node.js 24 or newer. In a jambonz app, these commands make the swap:',
  block(SWAP),
  'In any other app, install the package under its own name:',
  block(INSTALL)
].join('\n\n');

/** The beginning of docs/installation.md. */
const FROM_REGISTRY = [
  '## From the registry',
  'Only a version that npm lists can be installed from there. For any other version, and for servers that reach no registry, [build a tarball](#build-the-tarball), which each app keeps in its folder `vendor`.',
  'This command installs the package from npm:',
  block(INSTALL),
  'In a jambonz app, swap it in instead:',
  block(SWAP),
  'That writes `"@jambonz/realtimedb-helpers": "npm:@jambonz/redis-native@^0.8.100"` into `package.json`.\n' +
    'To move a swapped app from a tarball to the registry, pass that value (`npm:...`) to `swap --spec`, and run the install command that it prints.',
  'The addon comes from an optional package for your platform, such as `@jambonz/redis-native-linux-x64-musl`. ' +
    'Recent yarn 4 versions reject releases less than a day old, unless you set `npmPreapprovedPackages: ["@jambonz/*"]`.',
  'The lock file must list the packages of all platforms. Older npm versions omit some if `node_modules` exists when they write the lock file. ' +
    'If this command prints nothing, delete `node_modules` and the lock file, and run `npm install` again.',
  block('grep node_modules/@jambonz/redis-native-linux-x64-musl package-lock.json')
].join('\n\n');

/** @type {Record<string, Array<[tarball: RegExp | string, npm: string]>>} the replacements on each page */
const REPLACEMENTS = {
  'README.md': [[new RegExp(`${NOTICE_START}.*?^The build prints .*?$`, 'ms'), README_STEPS]],
  'MIGRATION.md': [
    [
      /^## 1\. Build the package$.*?(?=^## )/ms,
      '## 1. Get the package\n\nThe commands below download the package from npm. For a version that npm does not list, [build a tarball](docs/installation.md).\n\n'
    ],
    [/^npx --yes "file:\$TARBALL" swap .*$/m, SWAP],
    [
      'run only the part before `&&`, and then the install',
      'run only the first command, and then the install'
    ],
    ['copies the tarball into `vendor/`, changes `package.json`, and', 'changes `package.json`, and'],
    [/^npx --yes "file:\$TARBALL"/gm, 'npx @jambonz/redis-native']
  ],
  'docs/installation.md': [[new RegExp(`${NOTICE_START}.*`, 'm'), FROM_REGISTRY]]
};

/** @param {string} page */
const read = (page) => fs.readFileSync(path.join(ROOT, page), 'utf8');

/** @returns {string[]} the pages that still say that the package is not on npm */
const pagesWithNotice = () => Object.keys(REPLACEMENTS).filter((page) => read(page).includes(NOTICE));

if (require.main === module) {
  readArguments(USAGE, {});
  for (const [page, replacements] of Object.entries(REPLACEMENTS)) {
    const text = replacements.reduce((old, [tarball, npm]) => old.replace(tarball, npm), read(page));
    fs.writeFileSync(path.join(ROOT, page), text);
  }
}

module.exports = { FROM_REGISTRY, NOTICE, pagesWithNotice };
