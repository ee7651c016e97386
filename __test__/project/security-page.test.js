'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { Redis } = require('../..');
const { textOf } = require('../support/docs');

it('the fields that SECURITY.md logs have the address and no secret', (t) => {
  const [, code] = /^```js\n(.+?)^```/ms.exec(textOf('SECURITY.md'));
  const tls = { passphrase: 'CANARY', rejectUnauthorized: false };
  const sentinels = [{ host: 'redis.test', port: 26379, password: 'CANARY' }];
  for (const options of [
    { url: 'rediss://app:CANARY@redis.test:6380/2', tls },
    { sentinels, name: 'main', password: 'CANARY', sentinelPassword: 'CANARY', tls, sentinelTLS: tls }
  ]) {
    const client = new Redis({ ...options, lazyConnect: true });
    t.after(() => client.disconnect());
    let line = '';
    // A copy has no `toJSON` that could hide a secret.
    const info = (fields) => {
      line = JSON.stringify(structuredClone(fields));
    };
    new Function('client', 'logger', code)(client, { info });
    assert.match(line, /redis\.test/);
    assert.doesNotMatch(line, /CANARY/);
  }
});
