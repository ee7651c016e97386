'use strict';

// Finds tracers that get their Redis spans by patching ioredis, which the helpers no longer load after the swap.

const { isInstalled } = require('./installed');
const { HELPERS } = require('./names');
const { readManifest } = require('./package-json');

const TRACERS = [
  'dd-trace',
  '@opentelemetry/auto-instrumentations-node',
  '@opentelemetry/instrumentation-ioredis',
  '@elastic/opentelemetry-node',
  '@splunk/otel',
  '@appsignal/nodejs',
  '@instana/collector',
  'elastic-apm-node',
  'newrelic'
];

/** After the swap, the app can require this package only under the name of the helpers. */
const INSTRUMENT = `require('${HELPERS}/telemetry').instrument`;

const OPEN_TELEMETRY_CODE = [`${INSTRUMENT}({ metrics: false, requireParentSpan: true });`];

/** dd-trace may register its provider with an older copy of `@opentelemetry/api`, which a newer one ignores. */
const DATADOG_CODE = [
  "const tracerProvider = new (require('dd-trace').init().TracerProvider)();",
  'tracerProvider.register();',
  `${INSTRUMENT}({ tracerProvider, metrics: false, requireParentSpan: true });`
];

/**
 * @param {string} dir of the app
 * @returns {{warning: string, code: string[]} | undefined} the code keeps the spans; undefined without a tracer
 */
function checkTracers(dir) {
  const { dependencies, optionalDependencies, devDependencies } = readManifest(dir).manifest;
  const declared = { ...dependencies, ...optionalDependencies, ...devDependencies };
  const found = TRACERS.filter((name) => name in declared || isInstalled(dir, name));
  if (found.length === 0) return undefined;
  const warning =
    `Redis spans from ${found.join(', ')} stop with the swap, because they come from a patch of ioredis. ` +
    'This package creates spans through OpenTelemetry. ' +
    'To keep them, depend on @opentelemetry/api, and run this after the tracer has registered its OpenTelemetry provider:';
  return { warning, code: found.includes('dd-trace') ? DATADOG_CODE : OPEN_TELEMETRY_CODE };
}

module.exports = { checkTracers };
