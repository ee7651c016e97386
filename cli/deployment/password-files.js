'use strict';

// Replaces passwords in the files of a deployment folder, however they are quoted.

const fs = require('node:fs');
const { USERS } = require('../facts/migration-progress');
const { CommandLineError } = require('../terminal/command-line-error');
const { readingsOf, valuesOf } = require('./env-file');
const { readFile, writeFiles } = require('./file-access');
const { INSTALL_PENDING_FILE, MASTER_NAME, confPath } = require('./folder');
const { lineValue } = require('./lines');
const { USES_PASSWORD, acceptedPassword, hashRuleOf, replaceWords, wordsOf } = require('./redis-conf');

/** @import { Files } from './file-access' */
/** @import { DeploymentFolder, Rotation } from './folder' */

const OWN_USERS = [...USERS, 'peer'];
const LOGIN_DIRECTIVES = ['masterauth', `sentinel auth-pass ${MASTER_NAME}`, 'sentinel sentinel-pass'];
const ENV_FILES = ['app.env', 'operator.env'];
const PASSWORD_VARIABLES = ['JAMBONES_REDIS_SENTINEL_PASSWORD', 'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD'];
const GENERATED_PASSWORD_VARIABLES = ['REDISCLI_AUTH', 'REDIS_PASSWORD', 'SENTINEL_PASSWORD'];

/** What precedes a value that may be a password. A weak password may be the same as a name. */
const BEFORE_VALUE = /(?:(?<!NAME|ACCOUNT)=|_PASSWORD |-pass |masterauth )[ \t]*/g;

/** @param {string} name */
const isGenerated = (name) => /\/(?:server\.env|haproxy\.cfg)$/.test(name);

/**
 * @param {string} line of redis.conf or sentinel.conf
 * @param {Map<string, string>} replacements
 */
function replaceInDirective(line, replacements) {
  if (USES_PASSWORD.test(line))
    return replaceWords(line, (word, isLast) => (isLast ? replacements.get(word) : undefined));
  if (!/^(?:# *)?user /.test(line)) return line;

  return replaceWords(line, (rule) => {
    // Redis saves a user's password as a hash.
    const [, next] = [...replacements].find(([old]) => [`>${old}`, hashRuleOf(old)].includes(rule)) ?? [];
    return next && `>${next}`;
  });
}

/**
 * @param {string} line of an env file or haproxy.cfg
 * @param {Map<string, string>} replacements
 * @returns {string}
 */
function replaceInVariable(line, replacements) {
  for (const { 0: before, index } of line.matchAll(BEFORE_VALUE)) {
    const start = index + before.length;
    const rest = line.slice(start);
    // The password may also end an option within quotes, as in ARGS="--pass=PASSWORD".
    const readings = [rest, rest.replace(/["'](?:[ \t].*)?$/, '')].flatMap(readingsOf);
    const old = readings.find(({ value }) => replacements.has(value));
    if (!old) continue;
    const after = replaceInVariable(rest.slice(old.written.length), replacements);
    return line.slice(0, start) + replacements.get(old.value) + after;
  }
  return line;
}

/**
 * @param {string} text of redis.conf or sentinel.conf
 * @param {string[]} valid the passwords that the servers will accept
 * @returns {string | undefined} a directive that has none of them
 */
function staleDirectiveIn(text, valid) {
  return [...LOGIN_DIRECTIVES, ...OWN_USERS.map((user) => `user ${user}`)].find((directive) => {
    const words = wordsOf(lineValue(text, `${directive} `) ?? '');
    if (words.length === 0) return false;
    if (LOGIN_DIRECTIVES.includes(directive)) return !valid.includes(words[0]);
    return words.some((rule) => /^[>#]/.test(rule)) && !valid.includes(acceptedPassword(words, valid) ?? '');
  });
}

/**
 * @param {string} text of an env file or haproxy.cfg
 * @param {string} variable for a password
 */
function isForAddedUser(text, variable) {
  const [user] = variable.endsWith('PASSWORD')
    ? valuesOf(text, variable.replace('PASSWORD', 'USERNAME'))
    : [];
  return Boolean(user) && !OWN_USERS.includes(user);
}

/**
 * @param {string} text of an env file
 * @param {string} variable
 * @returns {boolean} whether its value comes from a command, or from a variable that this file does not set
 */
const isComputed = (text, variable) => /^[$`]/.test(valuesOf(text, variable)[0] ?? '');

/** @returns {string[]} the variables that read a password of the deployment from a place that only the operator changes */
function externalPasswords() {
  return ENV_FILES.filter((name) => fs.existsSync(name)).flatMap((name) => {
    const text = readFile(name);
    return PASSWORD_VARIABLES.filter((variable) => !isForAddedUser(text, variable)).flatMap((variable) => {
      if (valuesOf(text, `${variable}_FILE`)[0]) return `${variable}_FILE in ${name}`;
      return isComputed(text, variable) ? `${variable} in ${name}` : [];
    });
  });
}

/**
 * @param {string} text of an env file or haproxy.cfg
 * @param {string[]} variables
 * @param {string[]} valid the passwords that the servers will accept
 * @returns {string | undefined} a variable that has none of them, unless it is for a user that the operator has added
 */
function staleVariableIn(text, variables, valid) {
  return variables.find((variable) => {
    if (isForAddedUser(text, variable)) return false;
    const values = valuesOf(text, variable);
    return Boolean(values[0]) && !values.some((value) => valid.includes(value));
  });
}

/**
 * @param {string} name
 * @param {Map<string, string>} replacements
 * @param {string[]} valid the passwords that the servers will accept
 * @returns {string} the new contents of the file
 */
function withNewPasswords(name, replacements, valid) {
  const isConf = name.endsWith('.conf');
  const replace = isConf ? replaceInDirective : replaceInVariable;
  const text = readFile(name).replace(/[^\n]+/g, (line) => replace(line, replacements));

  const variables = isGenerated(name)
    ? GENERATED_PASSWORD_VARIABLES
    : PASSWORD_VARIABLES.filter((variable) => !isComputed(text, variable));
  const stale = isConf ? staleDirectiveIn(text, valid) : staleVariableIn(text, variables, valid);
  if (!stale) return text;
  const advice = isGenerated(name)
    ? 'Run redis-native setup --update'
    : 'Write the current password there in plain text';
  throw new CommandLineError(
    `Cannot replace the password of "${stale}" in ${name}, because it is not a known password of this deployment. ` +
      `${advice}, and run this command again.`
  );
}

/**
 * Throws if a password that a server, proxy or app needs cannot be replaced. Changes no file.
 * @param {DeploymentFolder} folder
 * @param {Rotation} rotation
 * @returns {Files} the files that change
 */
function planPasswordFiles(folder, rotation) {
  const replacements = new Map(Object.entries(rotation.replacements));
  const valid = [folder.passwords('redis'), folder.passwords('sentinel')]
    .flatMap(Object.values)
    .map((password) => replacements.get(password) ?? password);

  const ofServers = folder.servers.flatMap((server) => [
    confPath(server.folder, 'redis'),
    confPath(server.folder, 'sentinel'),
    `${server.folder}/server.env`
  ]);
  const files = Object.fromEntries(
    [...ofServers, ...ENV_FILES, 'proxy/haproxy.cfg']
      .filter((name) => fs.existsSync(name))
      .map((name) => [name, withNewPasswords(name, replacements, valid)])
      .filter(([name, text]) => text !== readFile(name))
  );

  writeFiles(files, '.', { dryRun: true });
  return files;
}

/**
 * @param {DeploymentFolder} folder
 * @param {Rotation} rotation
 */
function replaceInFolder(folder, rotation) {
  const files = planPasswordFiles(folder, rotation);
  // The servers get their passwords at runtime, but server.env and haproxy.cfg must be installed.
  const needsInstall = Object.keys(files).some(isGenerated) && !fs.existsSync(INSTALL_PENDING_FILE);
  writeFiles({ ...(needsInstall && { [INSTALL_PENDING_FILE]: '' }), ...files });
}

module.exports = { externalPasswords, planPasswordFiles, replaceInFolder };
