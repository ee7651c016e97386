'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { callLifetimes, optionsFromEnvironment: options } = require('../../lib/options/environment');
const { refuses } = require('../support/refuses');
const { VARIABLES } = require('../../lib/helpers/variables');

describe('one Redis', () => {
  it('is at localhost:6379 if nothing is set, or only empty variables', () => {
    const empty = Object.fromEntries(Object.keys(VARIABLES).map((name) => [name, '']));
    for (const env of [{}, { ...empty, JAMBONES_REDIS_PORT: ' ' }])
      assert.deepEqual(options(env), { host: 'localhost', port: 6379 });
  });

  it('has its own credentials, and ignores what belongs to Sentinels', () => {
    const read = options({
      JAMBONES_REDIS_USERNAME: ' app ',
      JAMBONES_REDIS_PASSWORD: 'pw',
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'x',
      JAMBONES_REDIS_SENTINEL_PASSWORD: 'x',
      JAMBONES_REDIS_SENTINEL_TLS: '1'
    });
    assert.deepEqual(read, { host: 'localhost', port: 6379, username: 'app', password: 'pw' });
  });

  for (const port of ['0', '65536', '-1', '6,379', '0x10', 'abc', '6379abc', '999999']) {
    refuses(
      `port ${port}`,
      { JAMBONES_REDIS_PORT: port },
      'JAMBONES_REDIS_PORT',
      `is "${port}". Expected a port from 1 to 65535. Set it to the port Redis listens on, or unset it for 6379.`
    );
  }
  refuses(
    'the port that Kubernetes sets for a service',
    { JAMBONES_REDIS_PORT: 'tcp://10.96.0.10:6379' },
    'JAMBONES_REDIS_PORT',
    'is "tcp://10.96.0.10:6379". Expected a port from 1 to 65535. This is what Kubernetes sets for a service of ' +
      'that name: set the variable in the pod, or enableServiceLinks: false.'
  );
  refuses(
    'a URL for a host, without its password',
    { JAMBONES_REDIS_HOST: 'redis://user:hush@redis:6379' },
    'JAMBONES_REDIS_HOST',
    'is "***@redis:6379". Expected a host name or an IP address. Give host, port and credentials each in its own variable.'
  );
});

describe('lifetimes of calls', () => {
  const RINGING = 'JAMBONES_MAX_CALL_LIFETIME';
  const FINAL = 'JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED';

  it('default to 12 hours and 1 hour', () => {
    assert.deepEqual(callLifetimes({}), { ringing: 43200, final: 3600 });
    assert.deepEqual(callLifetimes({ [RINGING]: '', [FINAL]: ' ' }), { ringing: 43200, final: 3600 });
  });
  it('are seconds', () => {
    assert.deepEqual(callLifetimes({ [RINGING]: '60', [FINAL]: ' 30 ' }), { ringing: 60, final: 30 });
  });
  for (const value of ['0', '-5', '1.5', '1h', 'abc', '1e3', '99999999999999999999']) {
    const message = (fallback) =>
      `is "${value}". Expected a whole number of seconds above 0, such as ${fallback}. Correct it, or unset it for the ` +
      `default of ${fallback}.`;
    refuses(`${RINGING}=${value}`, { [RINGING]: value }, RINGING, message(43200), callLifetimes);
    refuses(`${FINAL}=${value}`, { [FINAL]: value }, FINAL, message(3600), callLifetimes);
  }
});
