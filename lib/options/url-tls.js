'use strict';

// In a copy of the options, `undefined` clears a part of the option `url`. But a `tls` that is merely not set must not
// make the copy send its password in plain text to the server that the URL has declared to use TLS.

const { fromUrl } = require('./connection-string');
const { TLS_SERVER } = require('./inherited');

/**
 * @param {any} options their address is checked already
 * @param {string | undefined} url
 */
function keepTlsOfUrl(options, url) {
  const server = `${options.host}:${options.port}`;
  if (options.tls && fromUrl(url).tls) options[TLS_SERVER] = server;
  if (options[TLS_SERVER] === server && options.password && options.path === undefined) options.tls ??= {};
}

module.exports = { keepTlsOfUrl };
