'use strict';

// Node.js itself opens the files with the CAs that it trusts. So it gets copies of what the app can read.

const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { maskedPath } = require('../../../lib/options/configuration-error');
const { ifReadable, readProcLink, sharesNamespace } = require('../../shared/processes');
const { CommandLineError } = require('../../terminal/command-line-error');
const { LARGE_FILE_MIB, isMissing, isUnreadable, readFileAs, readFilesAs } = require('../process-files');

/** @import { ProcessFile } from '../process-files' */
/** @typedef {Record<string, ProcessFile[]>} CaFiles by variable */

const FOLDERS = 'SSL_CERT_DIR';
const CA_VARIABLES = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', FOLDERS];
const HASHED_NAME = /\/[0-9a-f]{8}\.\d+$/;
const PRIVATE_KEY = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----.*?(?:PRIVATE KEY-----|$)/gs;

/**
 * @param {string} pid
 * @param {string} list of folders
 * @returns {Promise<ProcessFile[]>} the folders and their files
 */
async function readFolders(pid, list) {
  const names = list.split(':').filter(Boolean);
  const folders = await readFilesAs(pid, names, { kind: 'folder' });
  const paths = folders.flatMap(({ entries = [] }, i) => entries.map((entry) => `${names[i]}/${entry}`));
  const files = await readFilesAs(pid, paths);
  // Such a folder may also have private files. OpenSSL needs only those that are named after a subject hash.
  return [...folders, ...files.filter(({ content, file }) => content || HASHED_NAME.test(file))];
}

/**
 * @param {string} pid
 * @param {string} file
 * @returns {Promise<ProcessFile>} a missing file counts as unreadable, because Node.js cannot warn about it for a copy
 */
async function readBundle(pid, file) {
  const result = await readFileAs(pid, file, { mayBePipe: true, limitMiB: LARGE_FILE_MIB });
  return isMissing(result) ? { pid, file: maskedPath(file), problem: 'it does not exist' } : result;
}

/**
 * @param {string} pid
 * @param {Record<string, string>} env of that process
 * @returns {Promise<CaFiles>}
 */
async function readCaFiles(pid, env) {
  /** @type {CaFiles} */
  const files = {};
  for (const name of CA_VARIABLES.filter((one) => env[one]))
    files[name] = name === FOLDERS ? await readFolders(pid, env[name]) : [await readBundle(pid, env[name])];
  return files;
}

/**
 * @param {import('.').RunningApp} app
 * @returns {boolean} whether doctor was started with the same files as the app, as under `docker exec`
 */
function hasSameCaFiles({ pid, variables, caFiles }) {
  const sharesFiles = sharesNamespace(pid, 'mnt') && readProcLink(`${pid}/root`) === '/';
  const sharesFolder = readProcLink(`${pid}/cwd`) === readProcLink('self/cwd');
  return (
    CA_VARIABLES.every((name) => variables[name] === process.env[name]) &&
    Object.entries(caFiles).every(
      ([name, files]) =>
        sharesFiles && (sharesFolder || path.isAbsolute(variables[name])) && !files.some(isUnreadable)
    )
  );
}

/** @returns {string} a private folder, which is removed when this process exits */
function temporaryFolder() {
  // /dev/shm is writable even in a read-only container.
  for (const parent of [os.tmpdir(), '/dev/shm']) {
    const folder = ifReadable(() => fs.mkdtempSync(path.join(parent, 'redis-native-')));
    if (!folder) continue;
    process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
    return folder;
  }
  throw new CommandLineError(
    "--pid: doctor cannot copy the app's CA certificates. Set TMPDIR to a writable folder."
  );
}

/**
 * @param {string} target
 * @param {ProcessFile} source
 */
function copyCertificates(target, { content }) {
  const text = content?.toString('latin1').replace(PRIVATE_KEY, '') ?? '';
  // Two folders may have a file of the same name.
  fs.appendFileSync(target, text.includes('CERTIFICATE-----') ? `${text}\n` : '', 'latin1');
}

/**
 * @param {CaFiles} caFiles
 * @returns {Record<string, string>} the variables that name the copies
 */
function copyCaFiles(caFiles) {
  /** @type {Record<string, string>} */
  const variables = {};
  for (const [name, files] of Object.entries(caFiles)) {
    const folder = temporaryFolder();
    variables[name] = name === FOLDERS ? folder : path.join(folder, name);
    if (name !== FOLDERS) copyCertificates(variables[name], files[0]);
    else
      for (const source of files.filter(({ content }) => content))
        copyCertificates(path.join(folder, path.basename(source.file)), source);
  }
  return variables;
}

module.exports = { CA_VARIABLES, copyCaFiles, hasSameCaFiles, readCaFiles };
