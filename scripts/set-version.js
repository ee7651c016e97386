'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { readArguments, refuse } = require('./common/flags');
const { projectFiles } = require('./common/project-files');
const { ROOT } = require('./common/root');

const USAGE = `usage: node scripts/set-version.js VERSION
  Sets the version in all manifests and lock files, and dates the unreleased section of CHANGELOG.md.`;

/** In JSON and TOML: what stands before a version of ours, and the version. */
const OWN_VERSION = /("(?:@jambonz\/redis-native[\w-]*|redis-native)",?\s+"?version"? ?[:=] ")[^"]+/g;
const MANIFESTS = /^(?:(?:npm\/[^/]+\/)?package\.json|package-lock\.json|Cargo\.toml|Cargo\.lock)$/;

/** @param {string} name @param {RegExp} old @param {string} text */
function replaceIn(name, old, text) {
  const file = path.join(ROOT, name);
  fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(old, text));
}

const [version = ''] = readArguments(USAGE, { allowPositionals: true }).positionals;
if (!/^\d+\.\d+\.\d+$/.test(version)) refuse(USAGE, `VERSION must look like 1.2.3, not "${version}".`);
for (const name of projectFiles(MANIFESTS)) replaceIn(name, OWN_VERSION, `$01${version}`);
replaceIn('CHANGELOG.md', /^## .*unreleased$/im, `## ${version} - ${new Date().toISOString().slice(0, 10)}`);
