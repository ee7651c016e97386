'use strict';

// A short run of the configuration targets of `npm run fuzz`.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { TARGETS, fuzz } = require('./configuration');

const EXECUTIONS = 10_000;

describe('configuration', () => {
  for (const target of TARGETS) {
    it(`${target}: every input is parsed, or rejected with an error that names the setting and has no secret`, () => {
      assert.equal(fuzz(target, { executions: EXECUTIONS, seed: 1 }), EXECUTIONS);
    });
  }

  it('part of an unencoded password is neither parsed as an option nor shown', () => {
    for (const url of ['redis://app:1?two@host', 'redis://app:1?tw=o&x=y@host', 'redis://app:1#two@host']) {
      assert.throws(() => new Redis(url), {
        code: 'ERR_REDIS_CONFIGURATION',
        message: /^the URL has an @ after a/
      });
    }
    assert.throws(() => new Redis('redis://app:1?db=two@host'), {
      code: 'ERR_REDIS_CONFIGURATION',
      message: /^option db is '\*\*\*@host'/
    });
  });

  it('an option value may contain an @', () => {
    const client = new Redis('redis://host?keyPrefix=a@b&lazyConnect=true');
    assert.equal(client.options.keyPrefix, 'a@b');
    client.disconnect();
  });
});
