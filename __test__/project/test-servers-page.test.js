'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const { it } = require('node:test');

const PAGE = path.join(__dirname, '../../scripts/servers/README.md');
const AsyncFunction = (async () => {}).constructor;

it('the examples of scripts/servers/README.md run without an error', async () => {
  const examples = [...fs.readFileSync(PAGE, 'utf8').matchAll(/^```js\n(.+?)^```/gms)];
  assert.ok(examples.length > 0);
  for (const [, code] of examples) await new AsyncFunction('require', code)(createRequire(PAGE));
});
