'use strict';

const { execSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { gitOutput } = require('../../scripts/common/git');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { unlessLongRun } = require('../support/long-tests');

/** Two early builds of 0.8.100. Their Compose folders have no restart delay, and each needs a migration of its own. */
const WITHOUT_DELAY = [
  // It has no repl-diskless-sync-delay, no proxy and no server.env, so an update reads the settings from server.sh.
  // It also has all three settings that "Older deployments" in docs/earlier-builds.md corrects.
  '938bfc32900950871fe815c94301f7abaf96b92f',
  // It has repl-diskless-sync-delay 0, which an update replaces.
  'cb5b646d3c482142d3757cde3c901c19051892d2'
];

/** Those builds, and the released commit of each version. The last one is the latest release. */
const COMMITS = [
  ...WITHOUT_DELAY,
  '0f2bcede35eb3919a1634caff3f333bb6efb70c7', // 0.8.100
  '1bfbad703dd18773cd33f4c595dbf0a9a54a4a68', // 0.8.101
  'df614e27415e3c7b7065334b7a6d423bfee7fbaf', // 0.8.102
  'e9f8d090d48390b6f9cb76a2bce113711d006f7f', // 0.8.103
  'ac8e2aceca8d6c90713609a6c39135bd0eb8f174', // 0.8.104
  '91bb2000e0f615546d8e632d95b2f5c07840154e', // 0.8.105
  '71e6c5f8110b4ca6cd728a4b7eeb493ee18d4f99', // 0.8.106
  '2c9f5bc233e3a9349e3eb62dc34ce9a17b4ff6b6', // 0.8.107
  'cbff7bf6354bb65439e82417b2c276c4feb0adb5', // 0.8.108
  'b789af5c183316f964179a5e0787096e9e4724f2' // 0.8.109
];

/** Takes the place of a commit, for the code in this folder. It needs no history. */
const CURRENT = 'current';

/**
 * Returns the option `skip` of a test that unpacks these commits. CI skips nothing: it fetches a commit that a shallow
 * clone lacks, or fails.
 */
function unlessInHistory(...commits) {
  const isMissing = (commit) => commit !== CURRENT && gitOutput('cat-file', '-e', commit) === undefined;
  return (
    process.env.CI !== 'true' &&
    commits.some(isMissing) &&
    "needs earlier commits of the project's git history"
  );
}

/** Returns the options of a test that runs for many commits. All except `usual` are slow variants. */
const optionsFor = (commit, usual) => ({
  skip: (commit !== usual && unlessLongRun) || unlessInHistory(commit)
});

/** @type {Map<string, string>} the folder of each commit that has been unpacked */
const builds = new Map([[CURRENT, ROOT]]);

/** Returns a new folder with these paths of the commit, or with all its files if no path is given. */
function unpackCommit(commit, ...paths) {
  const build = temporaryFolder('earlier-build-');
  const script = `git cat-file -e ${commit} || git fetch --depth 1 origin ${commit}
    git archive ${commit} ${paths.join(' ')} | tar -xf - -C "$BUILD"`;
  execSync(script, { cwd: ROOT, env: { ...process.env, BUILD: build } });
  return build;
}

function buildOf(commit) {
  if (!builds.has(commit))
    builds.set(commit, unpackCommit(commit, 'package.json', 'cli', 'lib', 'docs/operations'));
  return builds.get(commit);
}

/** The openssl of an earlier build would spend most of its time reading the system's CA certificates. */
function withoutSystemCas(create) {
  const { env } = process;
  process.env = { ...env, SSL_CERT_FILE: os.devNull };
  try {
    return create();
  } finally {
    process.env = env;
  }
}

/** Creating the certificates is slow, so folders with the same commit and options get the same files. */
const generated = new Map();

function filesAt(commit, { hosts, compose }) {
  const { serversOf } = require(path.join(buildOf(commit), 'cli/setup/addresses'));
  const { filesOf } = require(path.join(buildOf(commit), 'cli/setup/files'));
  const key = JSON.stringify([commit, hosts, compose]);
  const create = () => filesOf({ servers: serversOf(hosts), compose });
  if (!generated.has(key)) generated.set(key, withoutSystemCas(create));
  return generated.get(key);
}

/**
 * Writes a deployment folder with the code and the templates of that commit.
 * @param {{hosts: string[], compose?: boolean}} options
 */
function writeFolder(commit, folder, options) {
  for (const [name, text] of Object.entries(filesAt(commit, options))) {
    fs.mkdirSync(path.join(folder, name, '..'), { recursive: true });
    fs.writeFileSync(path.join(folder, name), text, { mode: 0o700 });
  }
}

module.exports = { COMMITS, CURRENT, WITHOUT_DELAY, optionsFor, unlessInHistory, unpackCommit, writeFolder };
