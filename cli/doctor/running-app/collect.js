'use strict';

// Collects the facts with the settings of a running app. Under `--watch`, the app may end at any time.

const { readConfiguration, setVariables } = require('../../connection/configuration');
const { collect } = require('../../facts');
const { noteIfSkipped } = require('../skipped-files');
const { compareWithApp, isConnectedTo } = require('./blind-spots');
const { readCredentialFiles, unreadableAmong, useCredentialFiles } = require('./credential-files');
const { effectOfRejection } = require('./unhandled-rejections');

/** @import { AppOptions } from '../../connection/types' */
/** @import { Facts } from '../../facts/types' */
/** @import { RunningApp } from '.' */

const UNKNOWN_SERVER = {
  text: "doctor cannot see the address of the app's Redis, so it has examined no server",
  advice: "Run doctor without --pid, and with the app's variables in its environment."
};

/**
 * The default address may belong to a server that has nothing to do with the app.
 * @param {RunningApp} app
 * @returns {Promise<{facts: Facts, options: undefined} | undefined>} facts without a server, if the address may be
 *   among the settings that doctor cannot see, and no connection of the app confirms the default
 */
async function withoutUnknownServer({ pid, settings, variables }) {
  const set = setVariables(variables);
  const unset = ['JAMBONES_REDIS_HOST', 'JAMBONES_REDIS_PORT'].filter((name) => !set[name]);
  const mayBeHidden = unset.length === 2 || (unset.length === 1 && settings.unreadEnvFiles.length > 0);
  if (!mayBeHidden) return undefined;

  const { facts: configuration } = readConfiguration(process.env);
  const { node } = configuration;
  const hasPortInHost = set.JAMBONES_REDIS_HOST?.includes(`:${node?.port}`);
  if (!node || hasPortInHost || (await isConnectedTo(pid, [node]))) return undefined;

  configuration.node = undefined;
  return { facts: { configuration, sentinels: [], nodes: [], tls: [], speaksTls: [] }, options: undefined };
}

/**
 * Follows renewed passwords and certificates. The last ones stay in use once the app has ended, and while the reader
 * fails, as during an upgrade of this package.
 * @param {RunningApp} app
 */
async function refreshCredentials(app) {
  if (app.hasEnded()) return;
  const files = await readCredentialFiles(app.pid, app.settings.env);
  if (app.hasEnded() || [...files.values()].some((file) => file.hasReaderFailed)) return;
  app.credentialFiles = files;
  useCredentialFiles(files);
}

/**
 * @param {RunningApp} app
 * @param {Facts} facts
 * @param {AppOptions | undefined} options of the app
 * @returns {Promise<Facts['app']>}
 */
async function describeApp(app, facts, options) {
  if (!app.hasEnded()) {
    const described = { ...(await compareWithApp(app, facts, options)), ...(await effectOfRejection(app)) };
    if (!app.hasEnded()) return described;
  }
  if (app.lastFacts) return { ...app.lastFacts, blindSpots: [], formerAddress: undefined };

  const advice = "Check the app's log, and run doctor with the app's new process id.";
  return { pid: Number(app.pid), blindSpots: [{ text: `process ${app.pid} has ended`, advice }] };
}

/**
 * @param {RunningApp} app whose settings this process has adopted
 * @param {(step: string) => void} [onProgress]
 * @returns {ReturnType<typeof collect>}
 */
async function collectForProcess(app, onProgress) {
  const isFirst = !app.lastFacts;
  if (!isFirst) await refreshCredentials(app);

  const { settings, credentialFiles, caFiles } = app;
  const files = [settings.unreadEnvFiles, unreadableAmong(credentialFiles), ...Object.values(caFiles)];
  for (const file of files.flat()) noteIfSkipped(file);

  const unexamined = isFirst && (await withoutUnknownServer(app));
  const { facts, options } =
    unexamined || (await collect(process.env, onProgress, app.hasEnded() ? undefined : app.pid));
  facts.app = await describeApp(app, facts, options);
  if (unexamined) facts.app?.blindSpots.push(UNKNOWN_SERVER);
  app.lastFacts = facts.app;
  return { facts, options };
}

module.exports = { collectForProcess };
