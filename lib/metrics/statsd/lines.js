'use strict';

// Formats lines as hot-shots does, with DogStatsD tags. Telegraf reads them with `datadog_extensions`.

const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');

/** @typedef {Record<string, string | number>} Tags */
/** @typedef {{name: string, type: 'c' | 'g' | 'ms', value: number, tags?: Tags}} Sample */

/**
 * Replaces the characters that separate the parts of a line.
 * @param {string | number} value
 */
const sanitize = (value) => String(value).replace(/[:|@,\s]/g, '_');

/** @param {number} value */
const rounded = (value) => Math.round(value * 1000) / 1000;

/**
 * @param {Sample} sample
 * @param {{prefix: string, tags: string[]}} common a tag of the sample replaces a common one of the same name
 * @returns {string}
 */
function lineOf({ name, type, value, tags = {} }, common) {
  const kept = common.tags.filter((tag) => !(tag.split(':')[0] in tags));
  const ownTags = Object.entries(tags).map(([tag, text]) => `${sanitize(tag)}:${sanitize(text)}`);
  const all = [...kept, ...ownTags];
  return `${common.prefix}${name}:${rounded(value)}|${type}${all.length > 0 ? `|#${all.join(',')}` : ''}`;
}

/**
 * @param {string} folder
 * @returns {string | undefined} the name in its package.json
 */
function packageName(folder) {
  try {
    return JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8')).name;
  } catch {
    return undefined;
  }
}

/** @returns {string | undefined} the app's script */
function mainFile() {
  const main = require.main?.filename ?? process.argv[1];
  // pm2 imports an ES module from a script of its own, which stays the main module.
  return /\bProcessContainer\w*\.js$/.test(main ?? '') ? process.env.pm_exec_path : main;
}

/**
 * @returns {string} the name of the running package, or else its folder name, which is often the same in
 *   every container
 */
function appName() {
  const main = mainFile();
  const home = main ? path.dirname(main) : process.cwd();
  let folder = home;
  while (!packageName(folder) && folder !== path.dirname(folder)) folder = path.dirname(folder);
  return path.basename(packageName(folder) ?? home);
}

/**
 * jambonz lets pm2 write the instance number to INSTANCE_ID. Where that variable is set in another way, it or pm2's
 * number may be the same for several processes, so both are used.
 * @param {NodeJS.ProcessEnv} env
 * @returns {string} the same after a restart, unlike the process id; empty without these variables
 */
function instanceId(env) {
  const pm2Number = env[env.PM2_PROCESS_INSTANCE_VAR || env.instance_var || 'NODE_APP_INSTANCE'];
  return [...new Set([env.INSTANCE_ID, pm2Number])].filter(Boolean).join('-');
}

/**
 * Returns tags that identify the sender. Without them, the gauges of different clients would overwrite each
 * other.
 * @param {any} client
 * @param {string[]} given the operator's tags, which take precedence
 * @param {NodeJS.ProcessEnv} env
 * @returns {string[]}
 */
function tagsOf({ number, options }, given, env) {
  const instance = instanceId(env);
  const ownTags = {
    app: appName(),
    hostname: os.hostname(),
    ...(instance && { instance_id: instance }),
    client: options.connectionName ?? number
  };

  const names = given.map((tag) => tag.split(':')[0]);
  const missing = Object.entries(ownTags).filter(([name]) => !names.includes(name));
  return [...given, ...missing.map(([name, value]) => `${name}:${sanitize(value)}`)];
}

module.exports = { lineOf, tagsOf };
