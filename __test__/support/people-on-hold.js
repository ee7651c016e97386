'use strict';

// Queues and helpers as jambonz's feature server has them.

const createHelpers = require('../..');

const VARIABLE = 'JAMBONES_REDIS_QUEUE_PUT_BACK';
/** The feature server passes its OpenTelemetry tracer as the third argument. */
const TRACER = { startSpan() {} };

/** The item that the verb `enqueue` stores. */
const urlOf = (callSid) => `http://192.0.2.1:3000/v1/enqueue/${callSid}`;

/**
 * Creates helpers that are closed with the test.
 * @param {import('node:test').TestContext} t
 * @param {object} options of the client
 * @param {{ logger?: object, third?: unknown, putBack?: string }} [app] `putBack` is the value of the variable
 */
function helpersFor(t, options, { logger, third = TRACER, putBack = '' } = {}) {
  process.env[VARIABLE] = putBack;
  try {
    const helpers = createHelpers(options, logger, third);
    t.after(() => helpers.client.disconnect());
    return helpers;
  } finally {
    delete process.env[VARIABLE];
  }
}

module.exports = { helpersFor, urlOf };
