'use strict';

// `setup --renew` issues new server certificates, or creates a new CA if its key is missing.

const { X509Certificate, createPrivateKey } = require('node:crypto');
const fs = require('node:fs');
const { ifReadable } = require('../shared/processes');
const { Refusal } = require('../deployment/servers');
const { readFile, writeFiles } = require('../deployment/file-access');
const { INSTALL_PENDING_FILE } = require('../deployment/folder');
const { SERVER_DAYS, certificateFiles, createCa } = require('./certificates');
const { CA_FILE } = require('./files');
const { currentFolder, inspectFolder, refresh } = require('./refresh');

/** The contents of the marker file while a new CA has not been installed. */
const NEW_CA = 'new CA\n';

function readCa() {
  const ca = { key: readFile('ca.key'), crt: readFile('ca.crt') };
  if (ifReadable(() => new X509Certificate(ca.crt).checkPrivateKey(createPrivateKey(ca.key)))) return ca;
  throw new Refusal(
    'ca.key is not the key of the current CA, in PEM format and without a passphrase. ' +
      'Copy the right one here, or delete it and run redis-native setup --renew to create a new CA.'
  );
}

/** A certificate from a CA that the other servers or the apps do not trust yet would lock them out. */
function checkCaIsDistributed() {
  if (fs.existsSync(INSTALL_PENDING_FILE) && readFile(INSTALL_PENDING_FILE) === NEW_CA) {
    throw new Refusal('The servers do not have the new CA certificate yet. First run:', [
      './servers.sh install'
    ]);
  }

  const [currentCa, ...earlierCas] = readFile('ca.crt').split(/(?=-----BEGIN)/);
  const isRollover = earlierCas.length > 0;
  if (isRollover && fs.existsSync(CA_FILE) && !readFile(CA_FILE).includes(currentCa)) {
    throw new Refusal(
      `${CA_FILE} does not have the new CA certificate. Copy ca.crt there, on every host with apps.`
    );
  }
}

/** @returns {Promise<string>} the message for the operator */
async function renew() {
  const differing = inspectFolder({ issuesCertificates: fs.existsSync('ca.key') });
  const folder = await currentFolder();
  if (!fs.existsSync('ca.key')) {
    // Everybody has to trust the new CA before a server presents a certificate from it.
    const ca = createCa();
    writeFiles({ 'ca.crt': ca.crt + readFile('ca.crt'), 'ca.key': ca.key, [INSTALL_PENDING_FILE]: NEW_CA });
    folder.addRevision('new CA');
    await refresh(differing);
    return (
      'ca.key was missing, so a new CA was created. ' +
      'ca.crt now has the new and the old CA certificate. ' +
      `Next: ./servers.sh install, and copy ca.crt to ${CA_FILE} on every host with apps. ` +
      'Only then run redis-native setup --renew again.'
    );
  }

  checkCaIsDistributed();
  writeFiles(Object.assign({}, ...folder.servers.map((server) => certificateFiles(server, readCa()))));
  folder.addRevision('new certificates');
  await refresh(differing);
  return `Each server has a new certificate, valid for ${SERVER_DAYS} days. Next: ./servers.sh install`;
}

module.exports = { checkCaIsDistributed, readCa, renew };
