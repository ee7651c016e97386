#!/usr/bin/env node
'use strict';

// biome-ignore lint/style/useNodejsImportProtocol: a Node.js that cannot even read the flags has to understand this file
if (!require('util').parseArgs) {
  const { name, engines } = require('../package.json');
  process.stderr.write(
    `${name} cannot be loaded: it needs Node.js ${engines.node}, and this is ${process.version}\n`
  );
  process.exit(2);
}

const { main, textOf } = require('./main');

process.stdout.on('error', ({ code, message }) => {
  // The reader is gone (`| head`) or the disk is full: neither needs a stack.
  if (code !== 'EPIPE') process.stderr.write(`the report cannot be written: ${message}\n`);
  process.exit(2);
});

main(process.argv.slice(2)).then(
  (code) => {
    process.exitCode = code;
  },
  (error) => {
    process.stderr.write(`${textOf(error)}\n`);
    process.exitCode = 2;
  }
);
