'use strict';

// Four options have no fixed value unless the application sets them: for example, `sentinelTimeout` then
// grows with the round-trip time, and the number of queued commands is unlimited. Applications still expect
// to read a number from `client.options`. The numbers are not enumerable, so neither the addon nor a copy of
// the options mistakes them for settings of the application.

const IMPLICIT_DEFAULTS = {
  answerDeadline: 600_000,
  heartbeatInterval: 5000,
  queueMaxCommands: 100_000,
  sentinelTimeout: 400
};

/**
 * @param {string} name
 * @param {number} value
 * @returns {PropertyDescriptor} an accessor that becomes an ordinary property when a value is assigned
 */
const implicitProperty = (name, value) => ({
  configurable: true,
  enumerable: false,
  get: () => value,
  set(assigned) {
    Object.defineProperty(this, name, {
      value: assigned,
      configurable: true,
      enumerable: true,
      writable: true
    });
  }
});

const PROPERTIES = Object.entries(IMPLICIT_DEFAULTS).map(([name, value]) => ({
  name,
  property: implicitProperty(name, value)
}));

/** @param {Record<string, unknown>} options */
function addImplicitDefaults(options) {
  for (const { name, property } of PROPERTIES) {
    if (options[name] === undefined) Object.defineProperty(options, name, property);
  }
}

module.exports = { IMPLICIT_DEFAULTS, addImplicitDefaults };
