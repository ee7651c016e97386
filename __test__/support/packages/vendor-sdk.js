'use strict';

// A stub for vendor SDKs. Every export is a class that cannot be used.
class NotInstalled {
  constructor() {
    throw new Error('this SDK is not installed for the tests');
  }
}

module.exports = new Proxy(NotInstalled, { get: (target, name) => target[name] ?? NotInstalled });
