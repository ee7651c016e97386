// test: quick
'use strict';

// A key or a password in the wrong variable must not appear in an error, in any encoding.

const assert = require('node:assert/strict');
const { generateKeyPairSync } = require('node:crypto');
const { describe, it } = require('node:test');
const { inspect } = require('node:util');
const { Redis } = require('../..');
const { VARIABLES } = require('../../lib/helpers/diagnostics/variables');
const {
  withVariableErrors,
  callLifetimes,
  optionsFromEnvironment
} = require('../../lib/options/environment');
const { runCommand } = require('../support/run-command');
const { environment } = require('../support/refuses');

const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const pem = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
const der = privateKey.export({ type: 'pkcs8', format: 'der' });

/** @type {Record<string, string>} */
const KEYS = {
  PEM: pem,
  'PEM on one line': pem.replaceAll('\n', '\\n'),
  'PEM with blanks': pem.replaceAll('\n', ' '),
  'PEM without its first line': pem.slice(pem.indexOf('\n') + 1),
  'a line of PEM': pem.split('\n')[7],
  'PEM in base64': Buffer.from(pem).toString('base64'),
  DER: der.toString('base64'),
  hexadecimal: der.toString('hex'),
  'hexadecimal with colons': der.toString('hex').replace(/..(?=.)/g, '$&:'),
  decimal: [...der].join(', ')
};
const PASSWORD = 'hunter2-of-the-app';

/** @param {string} text */
const letters = (text) => text.replace(/\\n|\s|-----[A-Z ]*-----/g, '');

/**
 * Asserts that the text contains no 14 consecutive letters of the secret.
 * @param {string} text
 * @param {string} secret
 * @param {string} where
 */
function isClean(text, secret, where) {
  const [said, hidden] = [letters(text), letters(secret)];
  for (let at = 0; at + 14 <= hidden.length; at++)
    assert.ok(!said.includes(hidden.slice(at, at + 14)), `${where}: ${text}`);
}

/**
 * @param {Record<string, string>} env
 * @returns {string} the full text of the error, if there is one
 */
function complaint(env) {
  try {
    withVariableErrors(() => new Redis(optionsFromEnvironment(env), { lazyConnect: true })).disconnect();
    callLifetimes(env);
    return '';
  } catch (error) {
    return `${error.stack}${inspect(error)}${JSON.stringify(error)}`;
  }
}

describe('no error shows', () => {
  for (const [form, key] of Object.entries(KEYS)) {
    it(`a key as ${form}`, () => {
      for (const variable of Object.keys(VARIABLES))
        isClean(complaint(environment(variable, key)), key, variable);
    });
  }

  it('a password when another variable is invalid', () => {
    const names = Object.keys(VARIABLES).filter((name) => name.endsWith('PASSWORD'));
    const secrets = Object.fromEntries(names.map((name) => [name, PASSWORD]));
    for (const variable of ['JAMBONES_REDIS_PORT', 'JAMBONES_REDIS_SENTINELS']) {
      const said = complaint({ ...secrets, [variable]: 's1' });
      assert.match(said, new RegExp(variable));
      isClean(said, PASSWORD, variable);
    }
  });

  it('a password that was set as a file name', () => {
    for (const variable of Object.keys(VARIABLES).filter((name) => name.endsWith('_FILE'))) {
      const said = complaint(environment(variable, PASSWORD));
      assert.match(said, new RegExp(variable));
      isClean(said, PASSWORD, variable);
    }
  });
});

it('doctor shows no secret in text or JSON', async () => {
  for (const [variable, secret] of [
    ['JAMBONES_REDIS_TLS_KEY_FILE', pem],
    ['JAMBONES_REDIS_PASSWORD_FILE', PASSWORD]
  ]) {
    for (const flags of [[], ['--json']]) {
      const { stdout, stderr } = await runCommand(['doctor', ...flags], {
        env: environment(variable, secret)
      });
      assert.match(stdout, new RegExp(variable));
      isClean(stdout + stderr, secret, variable);
    }
  }
});

describe("a connection string in Azure's form is refused without showing its password", () => {
  const strings = [
    `cache.test:6380,password=${PASSWORD}=,ssl=True,abortConnect=False`,
    `cache.test,Password=${PASSWORD}`,
    `"cache.test:6380, ssl=True, password = a@${PASSWORD}"`,
    `password=a,${PASSWORD},cache.test`
  ];

  // As a list of Sentinels, the first two strings have a usable address, so they only cause a warning.
  const refused = { JAMBONES_REDIS_HOST: strings, JAMBONES_REDIS_SENTINELS: strings.slice(2) };
  for (const [variable, values] of Object.entries(refused)) {
    it(`in ${variable}`, () => {
      for (const value of values) {
        const text = complaint({ [variable]: value, JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster' });
        assert.match(text, new RegExp(`${variable} .*(password|credentials)`));
        isClean(text, PASSWORD, variable);
      }
    });
  }

  it('in the options', () => {
    const isRefusal = (error) => error.name === 'ConfigurationError' && !inspect(error).includes(PASSWORD);
    const options = strings.flatMap((host) => [{ host }, { sentinels: [{ host }], name: 'mymaster' }]);
    const withAt = `cache.test:6380,ssl=True,password=ab@${PASSWORD}`;
    for (const given of [
      ...options,
      ...strings.slice(0, 3),
      withAt,
      { sentinels: [withAt], name: 'mymaster' }
    ])
      assert.throws(() => new Redis(given, { lazyConnect: true }), isRefusal);
  });

  it('but credentials that only resemble it are accepted', () => {
    for (const login of [':password=x', ':1,password=x', 'app:a,password=x', 'redis://app:1,password=x']) {
      const { host, password } = new Redis(`${login}@cache.test`, { lazyConnect: true }).options;
      assert.deepEqual([host, password], ['cache.test', login.split(':').at(-1)]);
    }
  });
});

it('a password among the Sentinels is ignored with a warning that does not show it', (t) => {
  const warn = t.mock.method(process, 'emitWarning', () => {});
  const expected = ['a.test', 'b.test'].map((host) => ({ host, port: 26379 }));
  const sentinelsOf = (options) => new Redis({ ...options, lazyConnect: true }).options.sentinels;

  for (const list of [
    `a.test,b.test,password=${PASSWORD}`,
    `a.test:26379,b.test:26379,ssl=False,Password=${PASSWORD}=,abortConnect=False`,
    `a.test,b.test,sentinelPassword=${PASSWORD}`,
    `sentinelPassword=${PASSWORD},a.test,b.test`,
    `a.test:26379,sentinelPassword=a,${PASSWORD},b.test:26379`,
    `sentinelPassword=${PASSWORD}:1,a.test,b.test`,
    `a.test,SENTINEL_PASSWORD=${PASSWORD},b.test:26379`,
    `a.test,password=a,${PASSWORD},b.test:26379`,
    `a.test,b.test:26379 JAMBONES_API_KEY="${PASSWORD}"`,
    `a.test,b.test:26379 JWT_SECRET=a;${PASSWORD}`,
    `password=${PASSWORD}:1,a.test:26379,b.test:26379`
  ]) {
    const env = { JAMBONES_REDIS_SENTINELS: list, JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster' };
    assert.deepEqual(sentinelsOf(optionsFromEnvironment(env)), expected, list);
  }
  for (const list of [`a.test:26379,password=${PASSWORD}=,ssl=True`, `a.test,Password=${PASSWORD}`]) {
    const env = { JAMBONES_REDIS_SENTINELS: list, JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster' };
    assert.deepEqual(sentinelsOf(optionsFromEnvironment(env)), [expected[0]], list);
  }
  for (const entry of [
    `sentinelPassword=${PASSWORD}`,
    `password=${PASSWORD}`,
    `pwd=${PASSWORD}`,
    `c.test:1,password=a@${PASSWORD}`,
    { host: `password=${PASSWORD}` }
  ])
    assert.deepEqual(sentinelsOf({ sentinels: [entry, ...expected], name: 'mymaster' }), expected);

  const warnings = warn.mock.calls.map((call) => call.arguments[0]).join('\n');
  assert.match(warnings, /^(JAMBONES_REDIS_SENTINELS .*password.*\n){2}option sentinels .*password.*$/);
  isClean(warnings, PASSWORD, 'the warnings');
});
