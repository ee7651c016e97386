'use strict';

// Preloaded into the demo's processes. It makes the SBC's client drop or repeat its first RPUSH, as FAULTY_RPUSH says.

if (process.argv[2] === 'sbc') {
  const { prototype } = require('../..').Redis;
  const { rpush } = prototype;
  prototype.rpush = function (...args) {
    prototype.rpush = rpush;
    if (process.env.FAULTY_RPUSH === 'drop') return Promise.resolve(1);
    return this.rpush(...args).then(() => this.rpush(...args));
  };
}
