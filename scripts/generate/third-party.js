'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { linkedCrates } = require('../build/linked-crates');
const { readArguments } = require('../common/flags');
const { say } = require('../common/output');
const { ROOT } = require('../common/root');

// Writes docs/THIRD_PARTY.md: what is compiled into the binary, and under which terms. `--check` only compares.

const FILE = path.join(ROOT, 'docs', 'THIRD_PARTY.md');
/** Those a binary is published for; other systems' crates are in the lock file, but in no binary. */
const TARGETS = ['x86_64-unknown-linux-gnu', 'x86_64-unknown-linux-musl', 'aarch64-apple-darwin'];
const LICENCE_FILES = /^(?:licen[cs]e|copying|notice|unlicense)/i;

/** @param {string} folder */
function textsIn(folder) {
  const files = fs
    .readdirSync(folder)
    .filter((name) => LICENCE_FILES.test(name))
    .sort();
  return files
    .map((name) => path.join(folder, name))
    .filter((file) => fs.statSync(file).isFile())
    .map((file) => fs.readFileSync(file, 'utf8').replace(/\r\n/g, '\n').trim());
}

function generate() {
  const args = ['metadata', '--locked', '--format-version', '1'];
  const { packages } = JSON.parse(
    execFileSync('cargo', args, { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 26 })
  );
  const used = new Set(TARGETS.flatMap(linkedCrates).map(({ name, version }) => `${name} ${version}`));
  const crates = packages
    .filter((/** @type {any} */ one) => one.source && used.has(`${one.name} ${one.version}`))
    .sort((/** @type {any} */ a, /** @type {any} */ b) => (a.name < b.name ? -1 : 1));
  const rows = crates.map(
    (/** @type {any} */ one) =>
      `| ${one.name} | ${one.version} | ${one.license ?? '?'} | ${one.repository ?? ''} |`
  );
  /** @type {Map<string, string[]>} by text: most are the same */
  const texts = new Map();
  for (const { name, manifest_path: manifest } of crates) {
    for (const text of textsIn(path.dirname(manifest))) texts.set(text, [...(texts.get(text) ?? []), name]);
  }
  const sections = [...texts].map(([text, names]) => `## ${names.join(', ')}\n\n\`\`\`text\n${text}\n\`\`\``);
  return `# Third-party software in the binary

Written by \`node scripts/generate/third-party.js\` from Cargo.lock. The JavaScript code has no dependencies.

| crate | version | licence | source |
|---|---|---|---|
${rows.join('\n')}

${sections.join('\n\n')}
`;
}

function main() {
  const usage = 'usage: npm run third-party [-- --check]';
  const { values } = readArguments(usage, { options: { check: { type: 'boolean' } } });
  const text = generate();
  if (!values.check) {
    fs.writeFileSync(FILE, text);
    say(`${path.relative(ROOT, FILE)} written`);
  } else if (!fs.existsSync(FILE) || fs.readFileSync(FILE, 'utf8') !== text) {
    process.stderr.write(
      'docs/THIRD_PARTY.md does not match Cargo.lock; run `node scripts/generate/third-party.js`\n'
    );
    process.exitCode = 1;
  }
}

main();
