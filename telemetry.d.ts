import type { MeterProvider, TracerProvider } from '@opentelemetry/api';

/** The options of `instrument()`. */
export interface TelemetryOptions {
  /** The provider that creates the spans. By default, this is the global one of `@opentelemetry/api`. */
  tracerProvider?: TracerProvider;
  /** The provider that records the metrics. By default, this is the global one of `@opentelemetry/api`. */
  meterProvider?: MeterProvider;
  /** If this is true, which is the default, each command and each transaction gets a span. */
  spans?: boolean;
  /**
   * If this is true, a command gets a span only if it is called inside another span, so that background
   * commands start no traces. The option does not affect metrics. It is false by default.
   */
  requireParentSpan?: boolean;
  /** If this is true, which is the default, `db.client.operation.duration` and other metrics are recorded. */
  metrics?: boolean;
}

/**
 * Reports each command that a client of this thread sends or queues to OpenTelemetry.
 *
 * @example
 * const { instrument } = require('@jambonz/redis-native/telemetry');
 * const stop = instrument({ metrics: false, requireParentSpan: true });
 * await client.get('key'); // a child of the active span, if there is one
 * stop();
 *
 * @returns A function that stops reporting.
 * @throws RedisError with the code `ERR_REDIS_TELEMETRY` if `@opentelemetry/api` is not installed.
 */
export function instrument(options?: TelemetryOptions): () => void;
