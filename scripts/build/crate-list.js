'use strict';

// Links the list of its crates into the addon, in the format of cargo-auditable: JSON in a zlib stream, in a section
// named `.dep-v0`. In a container image, syft and grype read no other list of crates by default. cargo-auditable itself
// would have to be compiled on each machine that builds the addon.
// https://github.com/rust-secure-code/cargo-auditable/blob/master/cargo-auditable.schema.json

const fs = require('node:fs');
const path = require('node:path');
const zlib = require('node:zlib');
const { ROOT } = require('../common/root');
const { linkedCrates } = require('./linked-crates');

const SYMBOL = 'AUDITABLE_VERSION_INFO';

/** @param {string} triple @returns {Buffer} */
function sectionContent(triple) {
  const [own, ...others] = linkedCrates(triple);
  const packages = [
    { ...own, source: 'local', root: true, dependencies: others.map((_, index) => index + 1) },
    ...others.map((crate) => ({ ...crate, source: 'crates.io' }))
  ];
  // Without compression, every version of zlib writes the same bytes.
  return zlib.deflateSync(JSON.stringify({ packages }), { level: zlib.constants.Z_NO_COMPRESSION });
}

/**
 * Writes the list as a C file. rustc links with a C compiler, which compiles that file for the right target.
 * @param {{triple: string, os: string}} target of the addon
 * @returns {string[]} the last arguments of `cargo rustc`
 */
function crateListArguments({ triple, os }) {
  const isMac = os === 'darwin';
  const attributes = `used, section("${isMac ? '__DATA,' : ''}.dep-v0")`;
  const source = `__attribute__((${attributes})) const unsigned char ${SYMBOL}[] = {${sectionContent(triple).join()}};\n`;

  const file = `.cache/crates-${triple}.c`;
  fs.mkdirSync(path.join(ROOT, '.cache'), { recursive: true });
  fs.writeFileSync(path.join(ROOT, file), source);

  // `used` is enough for Apple's linker, but the others drop a section that nothing refers to.
  const linkerArguments = isMac ? [file] : [file, `-Wl,-u,${SYMBOL}`];
  return ['--', ...linkerArguments.map((argument) => `-Clink-arg=${argument}`)];
}

module.exports = { crateListArguments };
