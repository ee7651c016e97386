'use strict';

const { createHash } = require('node:crypto');
const { execFile } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const path = require('node:path');
const { json } = require('node:stream/consumers');
const { promisify } = require('node:util');

const run = promisify(execFile);
const PUBLISHED = new Date().toISOString();

/** @typedef {{manifest: any, bytes: Buffer, file: string}} Package */

/** @param {string} tarball @returns {Promise<Package>} */
async function read(tarball) {
  const { stdout } = await run('tar', ['-xzOf', tarball, 'package/package.json']);
  return { manifest: JSON.parse(stdout), bytes: fs.readFileSync(tarball), file: path.basename(tarball) };
}

/** @param {Package} content @param {string} url of the registry @returns {object} all that a registry says of a package */
function packument({ manifest, bytes, file }, url) {
  const { name, version } = manifest;
  const dist = {
    tarball: `${url}/tarballs/${file}`,
    shasum: createHash('sha1').update(bytes).digest('hex'),
    integrity: `sha512-${createHash('sha512').update(bytes).digest('base64')}`
  };
  const time = { [version]: PUBLISHED };
  return { name, 'dist-tags': { latest: version }, versions: { [version]: { ...manifest, dist } }, time };
}

/**
 * A package registry on this machine that knows the given tarballs: with it everything that installs can be
 * tried as after the publication.
 * @param {string[]} tarballs
 * @param {{otp?: string}} [options] the second factor, with which one may publish
 * @returns {Promise<{url: string, asked: string[], stop: () => void}>} `asked`: what somebody wanted to know
 */
async function startRegistry(tarballs, { otp } = {}) {
  const packages = await Promise.all(tarballs.map(read));
  /** @type {string[]} */
  const asked = [];
  let url = '';
  const server = http.createServer(async (request, response) => {
    const wanted = decodeURIComponent(String(request.url)).slice(1);
    asked.push(wanted);
    if (request.method === 'PUT') {
      const { versions, _attachments } = /** @type {any} */ (await json(request));
      if (request.headers['npm-otp'] !== otp)
        return response.writeHead(401, { 'www-authenticate': 'OTP' }).end('{}');
      const [[file, { data }]] = Object.entries(_attachments);
      packages.push({ manifest: Object.values(versions)[0], bytes: Buffer.from(data, 'base64'), file });
    }
    const tarball = packages.find(({ file }) => wanted === `tarballs/${file}`);
    const named = packages.find(({ manifest }) => wanted === manifest.name);
    if (tarball) return response.end(tarball.bytes);
    if (named) {
      response.setHeader('content-type', 'application/json');
      return response.end(JSON.stringify(packument(named, url)));
    }
    response.statusCode = 404;
    return response.end('{}');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  url = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
  const stop = () => {
    server.close();
    server.closeAllConnections();
  };
  return { url, asked, stop };
}

module.exports = { startRegistry };
