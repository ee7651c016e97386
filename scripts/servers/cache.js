'use strict';

const fs = require('node:fs/promises');
const os = require('node:os');
const path = require('node:path');

const MAX_REASON_LENGTH = 1000;

/** The cache for downloads and generated files, shared by all clones. */
function cacheFolder() {
  const base = process.env.XDG_CACHE_HOME || path.join(os.homedir(), '.cache');
  return path.join(base, 'jambonz-redis-native');
}

/** @param {string} file */
const exists = (file) =>
  fs.access(file).then(
    () => true,
    () => false
  );

/** @returns {Record<string, string>} the reason for each download that has failed in this process or a parent */
const failedDownloads = () => JSON.parse(process.env.FAILED_DOWNLOADS ?? '{}');

/**
 * A folder of the cache, filled the first time that it is asked for. A download may take minutes to fail, so this
 * process and its children do not try it again.
 * @param {string} name
 * @param {(staging: string) => Promise<unknown>} fill puts everything into the folder it is given
 * @returns {Promise<string>} the folder
 */
async function cached(name, fill) {
  const home = path.join(cacheFolder(), name);
  if (await exists(home)) return home;
  const reason = failedDownloads()[name];
  if (reason !== undefined) throw new Error(reason);

  // `npm test` renames the variable, but npm may need it behind a proxy.
  if (process.env.DOWNLOAD_CA_CERTS) process.env.NODE_EXTRA_CA_CERTS ??= process.env.DOWNLOAD_CA_CERTS;

  await fs.mkdir(cacheFolder(), { recursive: true });
  // Filled under a temporary name and then renamed, so that concurrent or interrupted runs leave no partial folder.
  const staging = await fs.mkdtemp(path.join(cacheFolder(), 'staging-'));
  try {
    await fill(staging);
    await fs.rename(staging, home).catch(ignoreLostRace);
    return home;
  } catch (error) {
    const message = /** @type {Error} */ (error).message.slice(0, MAX_REASON_LENGTH);
    process.env.FAILED_DOWNLOADS = JSON.stringify({ ...failedDownloads(), [name]: message });
    throw error;
  } finally {
    await fs.rm(staging, { recursive: true, force: true });
  }
}

/** @param {NodeJS.ErrnoException} error from a rename; somebody else having put the folder there is fine */
function ignoreLostRace(error) {
  if (error.code !== 'ENOTEMPTY' && error.code !== 'EEXIST') throw error;
}

module.exports = { cacheFolder, cached };
