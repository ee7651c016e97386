'use strict';

const fs = require('node:fs');

/** Restarts a Sentinel with a new run id, and a file that has only this master and these lines. */
async function restartWith(sentinel, { port }, ...lines) {
  sentinel.kill();
  await sentinel.exited;
  const isState = /^sentinel (?:myid|known-|(?:config|leader|current)-epoch)/;
  const kept = fs
    .readFileSync(sentinel.config, 'utf8')
    .split('\n')
    .filter((line) => !isState.test(line));
  const text = [...kept, ...lines, ''].join('\n');
  fs.writeFileSync(sentinel.config, text.replace(/^(sentinel monitor \S+ \S+) \d+/m, `$1 ${port}`));
  await sentinel.start();
}

module.exports = { restartWith };
