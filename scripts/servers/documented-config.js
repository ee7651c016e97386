'use strict';

// The configuration of docs/operations/, for servers that share one machine. Passwords keep their placeholders.

const fs = require('node:fs');
const path = require('node:path');

const FOLDER = path.join(__dirname, '../../docs/operations');

/** Directives with the addresses and paths of a real machine. The caller supplies its own. */
const LOCATION =
  /^(bind|port|dir|tls-(port|cert-file|key-file|ca-cert-file)|replica-announce-\w+|sentinel (monitor|announce-(ip|port))) /;

/** @param {string} file @returns {string[]} without comments and empty lines */
function readLines(file) {
  const lines = fs.readFileSync(path.join(FOLDER, file), 'utf8').split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}

/**
 * @param {'redis.conf' | 'sentinel.conf'} file
 * @param {import('./server-config').TlsFiles} [tls] without it, the TLS directives are removed
 */
function documentedLines(file, tls) {
  const lines = readLines(file).filter((line) => !LOCATION.test(line) && (tls || !line.startsWith('tls-')));
  return tls?.clientAuth ? [...lines, 'tls-auth-clients yes'] : lines;
}

/** @param {'app.env' | 'operator.env'} file @returns {import('./sentinel-deployment').Login} */
function documentedLogin(file) {
  const env = Object.fromEntries(readLines(file).map((line) => line.split('=')));
  return {
    username: env.JAMBONES_REDIS_SENTINEL_USERNAME,
    password: env.JAMBONES_REDIS_SENTINEL_PASSWORD,
    sentinelUsername: env.JAMBONES_REDIS_SENTINEL_SERVER_USERNAME,
    sentinelPassword: env.JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD
  };
}

module.exports = { documentedLines, documentedLogin };
