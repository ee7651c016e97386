'use strict';

const { spawnSync } = require('node:child_process');
const { generateKeyPairSync, randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { isIP } = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { CommandLineError } = require('../terminal/command-line-error');

/** @typedef {{key: string, crt: string}} KeyPair a private key and its certificate, as PEM */

const CA_DAYS = 3650;
const SERVER_DAYS = 800;

/**
 * Uses only options that OpenSSL 1.1, OpenSSL 3 and LibreSSL have in common, and none of their configuration files.
 * @param {string} name the common name
 * @param {string} extensions
 * @param {KeyPair} [ca] without it, the certificate is self-signed
 * @returns {KeyPair}
 */
function issue(name, extensions, ca) {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));

  const config =
    `[req]\nprompt=no\ndistinguished_name=name\n[name]\nCN=${name}\n` +
    `[v3]\nsubjectKeyIdentifier=hash\n${extensions}\n`;
  const inputs = { key, config, ...(ca && { 'ca.key': ca.key, 'ca.crt': ca.crt }) };
  const signing = ca ? `-CA ca.crt -CAkey ca.key -days ${SERVER_DAYS}` : `-signkey key -days ${CA_DAYS}`;

  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'redis-native-'));
  // Otherwise openssl would spend most of its time reading the system's CA certificates.
  const env = { ...process.env, SSL_CERT_FILE: os.devNull };
  try {
    for (const [file, text] of Object.entries(inputs)) fs.writeFileSync(path.join(folder, file), text);
    for (const command of [
      'req -new -config config -key key -out request',
      `x509 -req -in request -sha256 ${signing} -set_serial 0x${randomBytes(16).toString('hex')} ` +
        '-extfile config -extensions v3 -out crt'
    ]) {
      const { status, error, stderr } = spawnSync('openssl', command.split(' '), { cwd: folder, env });
      if (error)
        throw new CommandLineError(`Install openssl, which creates the certificates: ${error.message}`);
      if (status !== 0) throw new CommandLineError(`openssl failed to create a certificate: ${stderr}`);
    }
    return { key, crt: fs.readFileSync(path.join(folder, 'crt'), 'utf8') };
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

/**
 * Each CA has a name of its own, because an old and a new one are trusted side by side.
 * @returns {KeyPair}
 */
const createCa = () =>
  issue(
    `jambonz redis ca ${randomBytes(4).toString('hex')}`,
    'basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign'
  );

/**
 * @param {import('../deployment/folder').Server} server
 * @param {KeyPair} ca
 * @returns {import('../deployment/file-access').Files} a new key and certificate for its node and Sentinel
 */
function certificateFiles({ host, folder }, ca) {
  const extensions = `authorityKeyIdentifier=keyid\nsubjectAltName=${isIP(host) ? 'IP' : 'DNS'}:${host}`;
  const { key, crt } = issue('jambonz redis server', extensions, ca);
  return {
    [`${folder}/redis/tls/redis.key`]: key,
    [`${folder}/redis/tls/redis.crt`]: crt,
    [`${folder}/sentinel/tls/redis.key`]: key,
    [`${folder}/sentinel/tls/redis.crt`]: crt
  };
}

module.exports = { SERVER_DAYS, certificateFiles, createCa };
