'use strict';

// Redis, Valkey and two linters from conda-forge, each in a folder of the cache: nothing is installed on the system.

const { execFile } = require('node:child_process');
const { createHash } = require('node:crypto');
const fs = require('node:fs/promises');
const path = require('node:path');
const { promisify } = require('node:util');
const { cached } = require('./cache');

const run = promisify(execFile);

/**
 * The servers that README names, with the packages for machines that have neither micromamba nor conda.
 * @type {Record<string, [file: string, sha256: string]>}
 */
const SERVERS = {
  'redis-6.2': [
    'redis-server-6.2.6-h28343ad_0.tar.bz2',
    'ee982c33f084375641edf8b4c2beae6141905e3f7f15e8d74afab00b7d8bc090'
  ],
  'redis-7.0': [
    'redis-server-7.0.12-h06160fa_0.conda',
    '249629ac67a149179cb30bfa98802a61c2b8d6ed46e467c040bcc83f36401f60'
  ],
  'redis-8.8': [
    'redis-server-8.8.0-h9a70dda_0.conda',
    '5b3e688329464e616cb933e24486ddb267390a742d37a4a72be98ddf586f51a7'
  ],
  'valkey-9.1': [
    'valkey-server-9.1.0-h519b1b1_0.conda',
    '0246587170f378baf8f72175e680b049abe39cf5ce412b6f1635fa12f93a1806'
  ]
};

/** @type {Record<string, [file: string, sha256: string]>} */
const LINTERS = {
  actionlint: [
    'actionlint-1.7.12-h8bc977c_0.conda',
    '1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209'
  ],
  shellcheck: [
    'shellcheck-0.11.0-ha770c72_1.conda',
    '09335c4ce927c3c47ffbe4f13c18b21cc0bf7b661dba8f7caba699f9e9f26bf3'
  ]
};

/** The only thing that the servers need beside the C library. @type {[string, string]} */
const OPENSSL = [
  'openssl-3.6.5-h781a0a9_0.conda',
  '9c1533f1cf784f0e250919c0c9762d0b0e6bc727a79290ffb7cea1ceca1d038c'
];

/** Elsewhere, a machine needs micromamba or conda. */
const CAN_UNPACK = process.platform === 'linux' && process.arch === 'x64';
const CHANNEL = 'https://conda.anaconda.org/conda-forge/linux-64';

/** @param {[string, string]} content @param {string} folder */
async function unpack([file, sha256], folder) {
  const response = await fetch(`${CHANNEL}/${file}`);
  if (!response.ok) throw new Error(`${response.url} answers ${response.status}`);
  const bytes = Buffer.from(await response.arrayBuffer());
  const found = createHash('sha256').update(bytes).digest('hex');
  if (found !== sha256) throw new Error(`${file} has the checksum ${found}, and not ${sha256}`);
  const archive = path.join(folder, file);
  await fs.writeFile(archive, bytes);
  if (!file.endsWith('.conda')) return run('tar', ['-xf', archive, '-C', folder]);
  // A zip file, with the content as a tar file in it.
  await run('python3', ['-m', 'zipfile', '-e', archive, folder]);
  await run('tar', ['-xf', path.join(folder, `pkg-${file.replace(/conda$/, 'tar.zst')}`), '-C', folder]);
}

/**
 * @param {string} spec such as `redis-server=7.0`
 * @param {[string, string][]} files the same packages, for a machine that has neither micromamba nor conda
 * @param {string} folder
 */
async function install(spec, files, folder) {
  const from = ['--override-channels', '--channel', 'conda-forge', spec];
  for (const program of ['micromamba', 'conda']) {
    try {
      return await run(program, ['create', '--yes', '--quiet', '--prefix', folder, ...from]);
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'ENOENT') throw error;
    }
  }
  if (!CAN_UNPACK) throw new Error('neither micromamba nor conda is installed');
  for (const file of files) await unpack(file, folder);
}

/**
 * @param {string} name of SERVERS
 * @param {(line: string) => void} [log]
 * @returns {Promise<string>} the path of its program, which is downloaded the first time
 */
async function condaServer(name, log = () => {}) {
  if (!Object.hasOwn(SERVERS, name))
    throw new Error(`unknown server ${name}; the servers are ${Object.keys(SERVERS).join(', ')}`);
  const home = await cached(name, async (staging) => {
    log(`downloading ${name} from conda-forge`);
    await install(name.replace('-', '-server='), [OPENSSL, SERVERS[name]], staging);
  });
  return path.join(home, 'bin', `${name.split('-')[0]}-server`);
}

/**
 * @param {string} name of LINTERS
 * @param {(line: string) => void} log
 * @returns {Promise<string>} the path of its program, which is downloaded the first time
 */
async function condaLinter(name, log) {
  const [, version] = LINTERS[name][0].split('-');
  const home = await cached(`${name}-${version}`, async (staging) => {
    log(`downloading ${name} from conda-forge`);
    await install(`${name}=${version}`, [LINTERS[name]], staging);
  });
  return path.join(home, 'bin', name);
}

module.exports = { CAN_UNPACK, SERVERS: Object.keys(SERVERS), condaLinter, condaServer };
