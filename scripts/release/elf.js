'use strict';

// Reads what a Linux addon needs from the system. `readelf` shows the same, but macOS does not have it.

const fs = require('node:fs');
const { readElf } = require('../../lib/connection/native/host');

const SHT_DYNAMIC = 6;
const SHT_GNU_VERNEED = 0x6ffffffe;
const DT_NEEDED = 1n;
const DYNAMIC_ENTRY_BYTES = 16;

/**
 * @typedef {object} Section
 * @property {number} type
 * @property {Buffer} data
 * @property {number} link the index of the section with its strings
 */

/** @param {Buffer} elf @returns {Section[]} */
function sectionsOf(elf) {
  const table = Number(elf.readBigUInt64LE(40));
  return Array.from({ length: elf.readUInt16LE(60) }, (_, index) => {
    const header = elf.subarray(table + index * elf.readUInt16LE(58));
    const [start, size] = [24, 32].map((field) => Number(header.readBigUInt64LE(field)));
    return {
      type: header.readUInt32LE(4),
      data: elf.subarray(start, start + size),
      link: header.readUInt32LE(40)
    };
  });
}

/** @param {Buffer} data of the dynamic section @returns {number[]} the offsets of the libraries' names */
function libraryNames(data) {
  const names = [];
  for (let at = 0; at < data.length; at += DYNAMIC_ENTRY_BYTES)
    if (data.readBigUInt64LE(at) === DT_NEEDED) names.push(Number(data.readBigUInt64LE(at + 8)));
  return names;
}

/**
 * @param {Buffer} first entry of a linked list, in which each entry has the distance to the next at byte 12
 * @returns {Buffer[]}
 */
function linkedEntries(first) {
  const distance = first.readUInt32LE(12);
  return distance === 0 ? [first] : [first, ...linkedEntries(first.subarray(distance))];
}

/** @param {Buffer} data a list of libraries, each with a list of versions @returns {number[]} the offsets of their names */
const versionNames = (data) =>
  linkedEntries(data)
    .flatMap((library) => linkedEntries(library.subarray(library.readUInt32LE(8))))
    .map((version) => version.readUInt32LE(8));

/**
 * @param {string} file
 * @returns {{libraries: string[], versions: string[]}} such as `libc.so.6`, and `GLIBC_2.17`
 */
function readDependencies(file) {
  const elf = fs.readFileSync(file);
  const sections = readElf(file)?.complete ? sectionsOf(elf) : [];
  if (!sections.some(({ type }) => type === SHT_DYNAMIC))
    throw new Error(`${file} is not a complete shared library for 64-bit Linux`);
  /** @param {number} wanted a type of section @param {(data: Buffer) => number[]} offsetsIn */
  const namesIn = (wanted, offsetsIn) =>
    sections
      .filter(({ type }) => type === wanted)
      .flatMap(({ data, link }) => {
        const strings = sections[link].data;
        return offsetsIn(data).map((at) => strings.toString('latin1', at, strings.indexOf(0, at)));
      });
  return { libraries: namesIn(SHT_DYNAMIC, libraryNames), versions: namesIn(SHT_GNU_VERNEED, versionNames) };
}

module.exports = { readDependencies };
