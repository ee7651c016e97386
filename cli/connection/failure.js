'use strict';

// The client's connection errors have no property for these facts. Only this file reads them from the messages of
// src/error.rs and src/tls/errors.rs, and __test__/doctor/failure.test.js checks it against real errors.

/** @import { Reach } from './types' */

/**
 * @param {{code?: string, message?: string}} error
 * @returns {Reach['failedStep']}
 */
function stepOf({ code, message = '' }) {
  if (/TLS handshake/.test(message)) return 'tls';
  if (code !== 'ETIMEDOUT') return /handshake/.test(message) ? 'login' : undefined;
  if (/\bconnecting\b/.test(message)) return 'connect';
  return /\bconnected\b/.test(message) ? 'login' : undefined;
}

/**
 * @param {{message?: string}} error
 * @returns {Reach['tlsFault']}
 */
function tlsFaultOf({ message = '' }) {
  if (/TLS handshake.*(?:closed|reset)/i.test(message)) return 'closed';
  if (/certificate ?required|client certificate/i.test(message)) return 'client-certificate';
  if (/not valid for name/.test(message)) return 'name';
  return /plain[ -]?text/.test(message) ? 'plain-text' : undefined;
}

/**
 * @param {{code?: string, message?: string}} error of a connection
 * @returns {Pick<Reach, 'code' | 'message' | 'failedStep' | 'tlsFault'>}
 */
const describeFailure = ({ code, message }) => ({
  code,
  message,
  failedStep: stepOf({ code, message }),
  tlsFault: tlsFaultOf({ message })
});

module.exports = { describeFailure };
