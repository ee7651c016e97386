'use strict';

// npm, pnpm and yarn run this in a clone, in a linked folder, and when they install from a git URL. It must parse on
// old versions of Node.js, so that it can report that they are too old.

const { engines } = require('../../package.json');

const [oldest] = /\d+/.exec(engines.node) || [];
if (parseInt(process.versions.node, 10) < Number(oldest)) {
  process.stderr.write(
    `@jambonz/redis-native needs Node.js ${oldest} or newer, and this is ${process.version}: https://nodejs.org\n`
  );
  process.exitCode = 1;
} else {
  require('./index').runAsProgram([]);
}
