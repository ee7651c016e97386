'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { readArguments } = require('../common/flags');
const { ROOT } = require('../common/root');

const USAGE = `usage: node scripts/release/announce-npm.js
  Replaces the notice that the package is not on npm, and the commands that build a tarball, with the npm commands.`;

const NOTICE = 'not on npm yet';
const NOTICE_START = `^\\*\\*This package is ${NOTICE}`;
/** @type {Record<string, RegExp>} */
const TARBALL_STEPS = {
  // The rest of the section.
  'README.md': new RegExp(`${NOTICE_START}.*?(?=^## )`, 'ms'),
  // The paragraph with the notice, the commands below it, and the paragraph that explains their output.
  'MIGRATION.md': new RegExp(`${NOTICE_START}.*?^\`{3}\n.*?^\`{3}\n\n.*?\n\n`, 'ms')
};

/** @param {string} commands */
const block = (commands) => `\`\`\`\n${commands}\n\`\`\``;
const SWAP = block('npx @jambonz/redis-native swap\nnpm install');

/** The paragraphs that replace those steps on each page. */
const NPM_STEPS = {
  'README.md': [
    "You need Node.js 20 or newer. **In an existing jambonz app,** [swap the dependency](MIGRATION.md). The app's unchanged code then loads this package under the old name.",
    SWAP,
    '**In any other app,** install the package under its own name:',
    block('npm install @jambonz/redis-native')
  ],
  'MIGRATION.md': [
    "Run this in the app's folder. To install a version that is not on npm, [build a tarball](docs/installation.md) instead.",
    SWAP
  ]
};

/** @param {string} page */
const read = (page) => fs.readFileSync(path.join(ROOT, page), 'utf8');

/** @returns {string[]} the pages that still say that the package is not on npm */
const pagesWithNotice = () => Object.keys(NPM_STEPS).filter((page) => read(page).includes(NOTICE));

if (require.main === module) {
  readArguments(USAGE, {});
  for (const [page, paragraphs] of Object.entries(NPM_STEPS))
    fs.writeFileSync(
      path.join(ROOT, page),
      read(page).replace(TARBALL_STEPS[page], `${paragraphs.join('\n\n')}\n\n`)
    );
}

module.exports = { NOTICE, pagesWithNotice };
