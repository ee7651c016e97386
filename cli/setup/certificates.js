'use strict';

const { spawnSync } = require('node:child_process');
const { generateKeyPairSync, randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { isIP } = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { CommandLineError } = require('../shared/command-line-error');

/** @typedef {{key: string, crt: string}} Pair as PEM */

/**
 * With the options that OpenSSL 1.1, 3 and LibreSSL have in common, and without their configuration files.
 * @param {string} folder
 * @param {string} name of the files
 * @param {string} signing options of `openssl x509`
 * @param {string} extensions
 * @returns {Pair}
 */
function issue(folder, name, signing, extensions) {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
  fs.writeFileSync(path.join(folder, `${name}.key`), key);
  fs.writeFileSync(
    path.join(folder, 'config'),
    `[req]\nprompt=no\ndistinguished_name=name\n[name]\nCN=jambonz redis ${name}\n[v3]\nsubjectKeyIdentifier=hash\n${extensions}\n`
  );
  for (const command of [
    `req -new -config config -key ${name}.key -out request`,
    `x509 -req -in request -sha256 ${signing} -set_serial 0x${randomBytes(16).toString('hex')} -extfile config -extensions v3 -out ${name}.crt`
  ]) {
    const { status, error, stderr } = spawnSync('openssl', command.split(' '), { cwd: folder });
    if (error) throw new CommandLineError(`Install openssl, which makes the certificates: ${error.message}`);
    if (status !== 0) throw new CommandLineError(`openssl makes no certificate: ${stderr}`);
  }
  return { key, crt: fs.readFileSync(path.join(folder, `${name}.crt`), 'utf8') };
}

/** @param {string[]} hosts @returns {{ca: Pair, pairs: Pair[]}} an authority, and a certificate for each host */
function makeCertificates(hosts) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'redis-native-'));
  try {
    const authority = 'basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign';
    const ca = issue(folder, 'ca', '-signkey ca.key -days 3650', authority);
    const pairs = hosts.map((host) => {
      const names = `authorityKeyIdentifier=keyid\nsubjectAltName=${isIP(host) ? 'IP' : 'DNS'}:${host}`;
      return issue(folder, 'server', '-CA ca.crt -CAkey ca.key -days 800', names);
    });
    return { ca, pairs };
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

module.exports = { makeCertificates };
