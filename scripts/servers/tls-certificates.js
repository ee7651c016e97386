'use strict';

// Creates valid and invalid TLS certificates.

const { execFile } = require('node:child_process');
const { createHash, generateKeyPairSync } = require('node:crypto');
const fs = require('node:fs/promises');
const path = require('node:path');
const { promisify } = require('node:util');
const { cached } = require('./cache');

const run = promisify(execFile);

/** @typedef {{cert: string, key: string}} KeyPair paths of PEM files */

/**
 * @typedef {object} Certificates all values are paths of PEM files
 * @property {string} ca a root; the files of the certificates below it also contain their intermediate CA
 * @property {KeyPair} server for localhost, 127.0.0.1, ::1 and 90 other names; also valid as a client, as replicas need it
 * @property {KeyPair} client
 * @property {KeyPair} expired for the local names of `server`, ended in 2020
 * @property {KeyPair} notYetValid for the local names of `server`, begins in 2090
 * @property {KeyPair} wrongHost signed by the CA, for another name
 * @property {KeyPair} strangeClient as `client`, but signed by `wrongCa`
 * @property {string} wrongCa a CA that signed none of them
 */

const LOCAL_NAMES = 'DNS:localhost,IP:127.0.0.1,IP:::1';
/** With these names, the server's chain has more than 5 KB, as chains of company CAs and managed services do. */
const CLUSTER_NAMES = Array.from(
  { length: 90 },
  (_, n) => `DNS:redis-${n}.redis-headless.jambonz.svc.cluster.test`
);
const CA_USAGE = 'keyUsage=critical,keyCertSign,cRLSign';
const VALID_DAYS = 3650;

/** @param {string} dir @param {string} name @returns {KeyPair} */
const pairIn = (dir, name) => ({ key: path.join(dir, `${name}.key`), cert: path.join(dir, `${name}.crt`) });

/** @param {string[]} args */
async function openssl(args) {
  try {
    await run('openssl', args);
  } catch (error) {
    const { code, stderr } = /** @type {any} */ (error);
    if (code === 'ENOENT') throw new Error('making test certificates needs the openssl program; install it');
    throw new Error(`openssl ${args[0]} failed: ${stderr}`);
  }
}

/**
 * @param {string} dir
 * @param {string} name
 * @param {'RSA' | 'EC'} type RSA is the most common one, but its keys take longer to make
 * @returns {Promise<KeyPair>} whose certificate does not exist yet
 */
async function makeKey(dir, name, type) {
  const pair = pairIn(dir, name);
  // Node.js makes the key, so that its encoding does not depend on the installed `openssl`.
  const { privateKey } =
    type === 'RSA'
      ? generateKeyPairSync('rsa', { modulusLength: 2048 })
      : generateKeyPairSync('ec', { namedCurve: 'P-256' });
  await fs.writeFile(pair.key, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  return pair;
}

/**
 * @param {string} dir
 * @param {string} name
 * @returns {Promise<KeyPair>}
 */
async function makeRoot(dir, name) {
  const pair = await makeKey(dir, name, 'EC');
  // The default configuration of LibreSSL, which is the `openssl` of macOS, would not make it a CA.
  const folder = `${pair.cert}-signing`;
  const config = await prepareSigning(folder, `basicConstraints=critical,CA:true\n${CA_USAGE}`);
  const files = ['-config', config, '-key', pair.key, '-out', pair.cert];
  const fields = ['-days', `${VALID_DAYS}`, '-subj', `/CN=test ${name}`, '-extensions', 'own'];
  await openssl(['req', '-x509', '-new', ...files, ...fields]);
  await fs.rm(folder, { recursive: true });
  return pair;
}

/** @param {string} names */
const leafExtensions = (names) =>
  `basicConstraints=critical,CA:false\nsubjectAltName=${names}\n` +
  'keyUsage=critical,digitalSignature\nextendedKeyUsage=serverAuth,clientAuth';

/**
 * `openssl x509 -req` of the versions still in use cannot date a certificate back; `openssl ca` can, and
 * wants a small folder of its own.
 * @param {string} folder
 * @param {string} extensions
 */
async function prepareSigning(folder, extensions) {
  await fs.mkdir(folder);
  await fs.writeFile(path.join(folder, 'index'), '');
  const config = [
    '[req]\ndistinguished_name = any\n[ca]\ndefault_ca = this',
    `[this]\ndatabase = ${folder}/index\nnew_certs_dir = ${folder}\nserial = ${folder}/serial`,
    'default_md = sha256\npolicy = any\nx509_extensions = own\nunique_subject = no',
    '[any]\ncommonName = supplied',
    `[own]\n${extensions}`,
    'subjectKeyIdentifier = hash\nauthorityKeyIdentifier = keyid'
  ];
  const file = path.join(folder, 'config');
  await fs.writeFile(file, `${config.join('\n')}\n`);
  return file;
}

/**
 * Writes the certificate of `pair`, named after its file.
 * @param {KeyPair} pair
 * @param {KeyPair} authority
 * @param {string} extensions
 * @param {string[]} [validity]
 */
async function sign(pair, authority, extensions, validity = ['-days', `${VALID_DAYS}`]) {
  const folder = `${pair.cert}-signing`;
  const config = await prepareSigning(folder, extensions);
  const request = path.join(folder, 'request');
  const subject = `/CN=${path.basename(pair.cert, '.crt')}`;
  await openssl(['req', '-new', '-key', pair.key, '-subj', subject, '-out', request]);
  const signer = ['-config', config, '-create_serial', '-cert', authority.cert, '-keyfile', authority.key];
  await openssl(['ca', '-batch', '-notext', ...signer, ...validity, '-in', request, '-out', pair.cert]);
  await fs.rm(folder, { recursive: true });
}

/** @param {string} dir gets the files of all `Certificates` */
async function generate(dir) {
  const [root, intermediate, serverKey, stranger] = await Promise.all([
    makeRoot(dir, 'ca'),
    makeKey(dir, 'intermediate', 'EC'),
    makeKey(dir, 'server', 'RSA'),
    makeRoot(dir, 'wrong-ca')
  ]);
  await sign(intermediate, root, `basicConstraints=critical,CA:true,pathlen:0\n${CA_USAGE}`);
  /** @param {KeyPair | string} own a key, or the name for a new one @param {string} names @param {string[]} [validity] */
  const makeLeaf = async (own, names, validity) => {
    const pair = typeof own === 'string' ? await makeKey(dir, own, 'EC') : own;
    await sign(pair, intermediate, leafExtensions(names), validity);
    await fs.appendFile(pair.cert, await fs.readFile(intermediate.cert));
  };
  const strangeClient = await makeKey(dir, 'strange-client', 'EC');
  const past = ['-startdate', '20190101000000Z', '-enddate', '20200101000000Z'];
  const future = ['-startdate', '20900101000000Z', '-enddate', '20950101000000Z'];
  await Promise.all([
    makeLeaf(serverKey, [LOCAL_NAMES, ...CLUSTER_NAMES].join()),
    makeLeaf('client', 'DNS:client.test'),
    makeLeaf('expired', LOCAL_NAMES, past),
    makeLeaf('not-yet-valid', LOCAL_NAMES, future),
    makeLeaf('wrong-host', 'DNS:elsewhere.test'),
    sign(strangeClient, stranger, leafExtensions('DNS:client.test'))
  ]);
}

/**
 * Provides everything that a TLS test needs. Generating it takes a second, so every caller gets a copy of the same files.
 * @param {string} dir an existing folder
 * @returns {Promise<Certificates>}
 */
async function makeCertificates(dir) {
  const source = await fs.readFile(__filename);
  const version = createHash('sha256').update(source).digest('hex').slice(0, 12);
  const originals = await cached(`certificates-${version}`, generate);
  for (const name of await fs.readdir(originals))
    await fs.copyFile(path.join(originals, name), path.join(dir, name));

  return {
    ca: pairIn(dir, 'ca').cert,
    wrongCa: pairIn(dir, 'wrong-ca').cert,
    server: pairIn(dir, 'server'),
    client: pairIn(dir, 'client'),
    expired: pairIn(dir, 'expired'),
    notYetValid: pairIn(dir, 'not-yet-valid'),
    wrongHost: pairIn(dir, 'wrong-host'),
    strangeClient: pairIn(dir, 'strange-client')
  };
}

module.exports = { makeCertificates };
