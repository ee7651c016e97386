'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { version } = require('../package.json');
const { readArguments } = require('./common/flags');
const { fail, say } = require('./common/output');
const { ROOT } = require('./common/root');
const { NOTICE, pagesWithNotice } = require('./release/announce-npm');

const USAGE = `usage: node scripts/check-release.js TAG [--notes]
  Checks the tag against the version and the changelog, and that no page says that the package is not on npm.
  --notes prints the release notes.`;

async function main() {
  const { values, positionals } = readArguments(USAGE, {
    options: { notes: { type: 'boolean' } },
    allowPositionals: true
  });
  const [tag = 'missing'] = positionals;
  if (tag !== `v${version}`) throw new Error(`the tag is ${tag}, and package.json has version ${version}`);
  const sections = fs.readFileSync(path.join(ROOT, 'CHANGELOG.md'), 'utf8').split(/^## /m);
  const section = sections.find((one) => one.split(/\s/)[0] === version);
  if (!section) throw new Error(`CHANGELOG.md has no section for ${version}`);
  const [heading, ...body] = section.split('\n');
  if (!/\d{4}-\d{2}-\d{2}$/.test(heading.trim()))
    throw new Error(
      `the heading "## ${heading}" of CHANGELOG.md does not end with a date: run node scripts/set-version.js ${version}`
    );
  const notes = body.join('\n').trim();
  if (!notes) throw new Error(`the section for ${version} in CHANGELOG.md is empty`);

  const [outdated] = pagesWithNotice();
  if (outdated)
    throw new Error(
      `${outdated} says that the package is ${NOTICE}: run node scripts/release/announce-npm.js`
    );

  if (values.notes) say(notes);
}

main().catch(fail);
