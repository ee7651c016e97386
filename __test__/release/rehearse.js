'use strict';

// Runs the commands of docs/building.md and the steps of the workflows in a copy of the clone. It publishes to a
// local Verdaccio registry, and does not use your credentials. The addons for other platforms are placeholders unless
// you pass `-- --binaries FOLDER`.
//
// The rehearsal skips the jobs that compile, or that need Docker or macOS. It does not test `gh`, the crates' SBOM,
// trusted publishing or provenance.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { host } = require('../../lib/connection/native/host');
const { PLATFORMS } = require('../../lib/connection/native/platforms');
const { ensureBuilt } = require('../../scripts/build');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { ensureDependencies } = require('../../scripts/common/npm-packages');
const { fail, say } = require('../../scripts/common/output');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { commandsWith } = require('../support/docs');
const { readersShell } = require('../support/readers-shell');
const { createProject, run, write } = require('../consumers/project');
const { copyCheckout } = require('../consumers/repository');
const { packageManager } = require('../consumers/tools');
const { use } = require('../consumers/use');
const { startVerdaccio } = require('./verdaccio');
const { WorkflowRun } = require('./workflow');
const { name: NAME, version: FIRST } = require('../../package.json');

const USAGE = `usage: npm run rehearse [-- --binaries FOLDER]
  Releases a copy of this clone to a local Verdaccio registry, with the commands of docs/building.md and the
  workflows, then installs the result in apps. Without FOLDER, only this platform's addon is built.`;

const HELPERS = '@jambonz/realtimedb-helpers';
const SECOND = FIRST.replace(/\d+$/, (patch) => String(Number(patch) + 1));
const RELEASE = '.github/workflows/release.yml';

/** @param {string} from @returns {string} a folder with a file for each platform */
function binariesAtHand(from) {
  const folder = temporaryFolder('binaries-');
  for (const { abi } of PLATFORMS) {
    const name = `redis-native.${abi}.node`;
    if (fs.existsSync(path.join(from, name))) fs.copyFileSync(path.join(from, name), path.join(folder, name));
    else if (abi === host().abi) refuse(USAGE, `${from} lacks ${name}, the binary of this machine.`);
    else {
      write(folder, name, 'built elsewhere');
      say(`No binary for ${abi}: its package gets a placeholder.`);
    }
  }
  return folder;
}

/** A copy of this checkout, and the repository that it pushes to. @param {NodeJS.ProcessEnv} env */
async function maintainer(env) {
  const [checkout, repository] = [copyCheckout(), temporaryFolder('origin-')];
  // It could name another registry.
  fs.rmSync(path.join(checkout, '.npmrc'), { force: true });
  /** @param {string} commands @param {NodeJS.ProcessEnv} more */
  const shell = (commands, more) =>
    run(checkout, readersShell(commands), { ...env, GIT_CONFIG_GLOBAL: '/dev/null', ...more });
  const begin = `git init --bare "$repository"; git init --initial-branch main; git remote add origin "$repository"
    git config user.name Rehearsal; git config user.email rehearsal@localhost; git add --all`;
  await shell(begin, { repository });
  /** @param {string} part of a block of commands @param {NodeJS.ProcessEnv} [more] */
  const follow = (part, more = {}) => shell(commandsWith('docs/building.md', part), more);
  return { checkout, repository, follow };
}

/** @param {string} binaries @param {{host: string, port: number}} redis */
async function rehearse(binaries, redis) {
  const { command, env } = await packageManager('npm 11');
  const logins = await startVerdaccio();
  const [guest, publisher] = [logins.guest, logins.publisher].map((login) => ({ ...env, ...login }));
  const { checkout, repository, follow } = await maintainer(publisher);
  const runOn = (/** @type {string} */ ref) =>
    new WorkflowRun({ repository, ref, binaries, redis: `${redis.host}:${redis.port}` });
  /** @param {string} how @param {string} name that the app requires @param {string} install */
  async function app(how, name, install) {
    const folder = createProject(undefined, { dependencies: name === HELPERS ? { [name]: '^0.8.21' } : {} });
    await run(folder, readersShell(`${install}; npm install; npm ci`), guest);
    await use(folder, { servers: { plain: redis }, version: SECOND }, { name, runner: [command[0]] });
    say(`  an app runs with ${SECOND}, installed ${how}`);
  }

  say(`${FIRST}, by hand`);
  await follow('set-version.js', { version: FIRST });
  const byHand = runOn('main');
  await byHand.start('.github/workflows/artifacts.yml', guest);
  fs.cpSync(path.join(byHand.artifacts, 'packages'), path.join(checkout, 'packages'), { recursive: true });
  await follow('--by-hand');

  say(`${FIRST}, the tag: nothing is left to publish`);
  await follow('git tag', { version: FIRST });
  await runOn(`v${FIRST}`).start(RELEASE, guest);

  say(`${SECOND}, the tag, while the registry refuses the workflow`);
  await run(checkout, [process.execPath, 'scripts/set-version.js', SECOND]);
  const changelog = fs.readFileSync(path.join(checkout, 'CHANGELOG.md'), 'utf8');
  write(checkout, 'CHANGELOG.md', changelog.replace(`## ${SECOND}\n`, '$&\nRehearsed.\n'));
  await follow('set-version.js', { version: SECOND });
  // Verdaccio knows no trusted publishers.
  await follow('npm trust', { npm_config_dry_run: 'true' });
  await follow('git tag', { version: SECOND });
  const second = runOn(`v${SECOND}`);
  await assert.rejects(second.start(RELEASE, guest), /ENEEDAUTH/);
  const files = fs.readdirSync(second.release).filter((name) => name.endsWith('.tgz'));
  assert.equal(files.length, 1, 'the GitHub release must have one file for vendor/');
  const file = path.join(second.release, files[0]);
  assert.ok((await run(second.release, ['sha256sum', '--check', 'SHA256SUMS'])).includes(`${files[0]}: OK`));
  await app('from the file', HELPERS, `npx --yes "file:${file}" swap --yes --vendor "${file}"`);

  say(`${SECOND}, the failed jobs again`);
  await second.start(RELEASE, publisher);
  await app('by name', NAME, `npm install ${NAME}`);
  await app('by alias', HELPERS, `npx --yes ${NAME} swap --yes`);
}

async function main() {
  const { values } = readArguments(USAGE, { options: { binaries: { type: 'string' } } });
  if (!values.binaries) await ensureBuilt();
  const binaries = binariesAtHand(values.binaries ?? ROOT);
  await ensureDependencies(['esbuild']);
  const redis = await startRedis();
  await rehearse(binaries, redis).finally(() => redis.stop());
}

main().catch(fail);
