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

const README_STEPS = [
  "You need Node.js 24 or newer. **In an existing jambonz app,** [swap the dependency](MIGRATION.md). The app's unchanged code then loads this package under the old name.",
  block(SWAP),
  '**In any other app,** install the package under its own name:',
  block('npm install @jambonz/redis-native')
].join('\n\n');

/** @type {Record<string, Array<[tarball: RegExp, npm: string]>>} the replacements on each page */
const REPLACEMENTS = {
  // The rest of the section.
  'README.md': [[new RegExp(`${NOTICE_START}.*?(?=^## )`, 'ms'), `${README_STEPS}\n\n`]],
  'MIGRATION.md': [
    [
      new RegExp(`${NOTICE_START}.*?(?=\n\n)`, 'ms'),
      'To install a version that is not on npm, [build a tarball](docs/installation.md).'
    ],
    [/^npx --yes "file:\$TARBALL" swap .*$/m, SWAP],
    [/^npx --yes "file:\$TARBALL"/gm, 'npx @jambonz/redis-native']
  ],
  'docs/installation.md': [[new RegExp(`${NOTICE_START}.*\n\n`, 'm'), '']]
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

module.exports = { NOTICE, pagesWithNotice };
