'use strict';

// Values and files as people type and save them: what is made of each, and what the original makes of it. The column of
// the original is no memory of it: it runs here.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { VARIABLES } = require('../../cli/doctor/variables');
const { callLifetimes, optionsFromEnvironment } = require('../../lib/options/environment');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { originalOptions } = require('../support/original-options');

const ONE = {};
const GROUP = { JAMBONES_REDIS_SENTINELS: 's1', JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'm' };
const TLS = { ENABLE_JAMBONES_REDIS_TLS: '1' };

const folder = temporaryFolder('forms-');
/** @param {string} name @param {string | Buffer} content */
const file = (name, content) => {
  fs.writeFileSync(path.join(folder, name), content);
  return path.join(folder, name);
};
const CERTIFICATE = '-----BEGIN CERTIFICATE-----\nMII=\n-----END CERTIFICATE-----\n';
const KEY = '-----BEGIN PRIVATE KEY-----\nHUSH\n-----END PRIVATE KEY-----\n';
const both = file('both.pem', KEY + CERTIFICATE);
const utf16 = file('utf16.pem', Buffer.from(`\uFEFF${CERTIFICATE}`, 'utf16le'));
const certificate = file('#1.pem', CERTIFICATE);
const secret = (/** @type {string} */ name, /** @type {string | Buffer} */ content) => file(name, content);

/** One Sentinel at this address. */
const at = (/** @type {string} */ host, port = 26379) => ({ host, port });
const three = { sentinels: [at('a'), at('b', 1), at('c')] };

/**
 * The variable, what it stands beside, the value as typed, the options that come of it (or the error), and those of the
 * original (or its error). Of the options only the named ones are compared; `undefined`: it is not there.
 * @type {Array<[string, Record<string, string>, string, any, any]>}
 */
const FORMS = [
  ['JAMBONES_REDIS_HOST', ONE, '"redis"', { host: 'redis' }, { host: '"redis"' }],
  ['JAMBONES_REDIS_HOST', ONE, "'redis'", { host: 'redis' }, { host: "'redis'" }],
  ['JAMBONES_REDIS_HOST', ONE, '“redis”', { host: 'redis' }, { host: '“redis”' }],
  ['JAMBONES_REDIS_HOST', ONE, '"redis', /quotation marks out/, { host: '"redis' }],
  ['JAMBONES_REDIS_HOST', ONE, '""', { host: 'localhost' }, { host: '""' }],
  ['JAMBONES_REDIS_HOST', ONE, 'redis\r', { host: 'redis' }, { host: 'redis\r' }],
  ['JAMBONES_REDIS_HOST', ONE, '\u200Bredis\u00A0', { host: 'redis' }, { host: '\u200Bredis\u00A0' }],
  ['JAMBONES_REDIS_HOST', ONE, 'redis # main', { host: 'redis' }, { host: 'redis # main' }],
  [
    'JAMBONES_REDIS_HOST',
    ONE,
    'redis:6380',
    { host: 'redis', port: 6380 },
    { host: 'redis:6380', port: 6379 }
  ],
  ['JAMBONES_REDIS_HOST', ONE, '[::1]:6380', { host: '::1', port: 6380 }, { host: '[::1]:6380' }],
  [
    'JAMBONES_REDIS_HOST',
    ONE,
    'redis://redis:6380/',
    { host: 'redis', port: 6380 },
    { host: 'redis://redis:6380/' }
  ],
  ['JAMBONES_REDIS_HOST', ONE, 'redis://redis:6380/0', { host: 'redis', port: 6380 }, undefined],
  ['JAMBONES_REDIS_HOST', ONE, 'redis://redis/1', /each in its own variable/, undefined],
  ['JAMBONES_REDIS_HOST', ONE, '::1:26380', /in brackets/, undefined],
  ['JAMBONES_REDIS_HOST', ONE, '/run/redis.sock', /only in code/, undefined],
  ['JAMBONES_REDIS_HOST', ONE, 'unix:///run/redis.sock', /only in code/, undefined],
  ['JAMBONES_REDIS_HOST', ONE, 'rediss://redis', /ENABLE_JAMBONES_REDIS_TLS=1/, { host: 'rediss://redis' }],
  ...[`\${REDIS_HOST}`, '$(REDIS_HOST)', '<host>:6380', '{{.Values.host}}'].map((typed) => [
    ...['JAMBONES_REDIS_HOST', ONE, typed, /a placeholder that nothing has filled in/, { host: typed }]
  ]),
  ['JAMBONES_REDIS_HOST', ONE, '6379', /belongs in JAMBONES_REDIS_PORT/, { host: '6379' }],
  ['JAMBONES_REDIS_HOST', ONE, 'a, b', /JAMBONES_REDIS_SENTINELS/, { host: 'a, b' }],
  ['JAMBONES_REDIS_PORT', ONE, '"6380"', { port: 6380 }, { port: '"6380"' }],
  ['JAMBONES_REDIS_PORT', ONE, '6380 # TLS', { port: 6380 }, { port: '6380 # TLS' }],
  ['JAMBONES_REDIS_PORT', ONE, '6380/tcp', { port: 6380 }, { port: '6380/tcp' }],
  ['JAMBONES_REDIS_PORT', ONE, '6380:6379', { port: 6380 }, { port: '6380:6379' }],
  ['JAMBONES_REDIS_PORT', ONE, '6380.0', { port: 6380 }, { port: '6380.0' }],
  ['JAMBONES_REDIS_PORT', ONE, '6.380', /a port from 1 to 65535/, { port: '6.380' }],
  ['JAMBONES_REDIS_PORT', ONE, '638O', /a port from 1 to 65535/, { port: '638O' }],
  ['JAMBONES_REDIS_PORT', ONE, 'six', /a port from 1 to 65535/, { port: 'six' }],
  [
    'JAMBONES_REDIS_PORT',
    { JAMBONES_REDIS_HOST: 'r:1' },
    '2',
    /Expected one port/,
    { host: 'r:1', port: '2' }
  ],
  ['JAMBONES_REDIS_USERNAME', ONE, '"app"', { username: 'app' }, { username: '"app"' }],
  ['JAMBONES_REDIS_PASSWORD', ONE, '"hush"\r\n', { password: '"hush"\r\n' }, { password: '"hush"\r\n' }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, '"a,b:1,c"', three, { sentinels: [at('"a'), at('b', 1), at('c"')] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a; b:1; c', three, { sentinels: [at('a; b', 1)] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a|b:1|c', three, { sentinels: [at('a|b', 1)] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a b:1\nc', three, { sentinels: [at('a b', 1)] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a # one\nb:1 # two\nc', three, { sentinels: [at('a # one\nb', 1)] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, '- a\n- b:1\n- c', three, { sentinels: [at('- a\n- b', 1)] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, '["a", "b:1", "c"]', three, undefined],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'redis://a,b : 1,c', three, undefined],
  ['JAMBONES_REDIS_SENTINELS', GROUP, '{a,b:1,c}', three, { sentinels: [at('{a'), at('b', 1), at('c}')] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a\\,b:1\\,c', three, { sentinels: [at('a\\'), at('b', 1), at('c')] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a\\nb:1\\nc', three, undefined],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a,b:1/m,c', three, { sentinels: three.sentinels }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, `a,b:1,\${S3},$(S4):1,c`, three, undefined],
  ['JAMBONES_REDIS_SENTINELS', GROUP, `\${S1}`, /names no Sentinel/, { sentinels: [at(`\${S1}`)] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, '""', { sentinels: undefined }, { sentinels: [at('""')] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a 26380', /a colon between/, { sentinels: [at('a 26380')] }],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'a, ::1:26379', /in brackets/, undefined],
  ['JAMBONES_REDIS_SENTINELS', GROUP, 'hush@a', /leave out schemes/, { sentinels: [at('hush@a')] }],
  ['JAMBONES_REDIS_SENTINEL_MASTER_NAME', GROUP, '"m" # live', { name: 'm' }, { name: '"m" # live' }],
  ['JAMBONES_REDIS_SENTINEL_USERNAME', GROUP, "'app'", { username: 'app' }, { username: "'app'" }],
  ['JAMBONES_REDIS_SENTINEL_PASSWORD', GROUP, 'hush\n', { password: 'hush\n' }, { password: 'hush\n' }],
  [
    'JAMBONES_REDIS_SENTINEL_SERVER_USERNAME',
    GROUP,
    '"w"',
    { sentinelUsername: 'w' },
    { sentinelUsername: undefined }
  ],
  [
    'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD',
    GROUP,
    ' hush',
    { sentinelPassword: ' hush' },
    { sentinelPassword: ' hush' }
  ],
  ...['"false"', "'0'", 'n', 'none', 'null', 'disabled', 'Off # later'].map((typed) => [
    ...['ENABLE_JAMBONES_REDIS_TLS', ONE, typed, { tls: undefined }, { tls: {} }]
  ]),
  ['ENABLE_JAMBONES_REDIS_TLS', ONE, '"true"', { tls: {} }, { tls: {} }],
  [
    'JAMBONES_REDIS_SENTINEL_TLS',
    { ...GROUP, ...TLS },
    '"no"',
    { tls: {}, sentinelTLS: undefined },
    { sentinelTLS: undefined }
  ],
  [
    'JAMBONES_REDIS_TLS_SERVERNAME',
    TLS,
    '"redis.example"',
    { tls: { servername: 'redis.example' } },
    { tls: {} }
  ],
  [
    'JAMBONES_REDIS_TLS_CA_FILE',
    TLS,
    `"${both}"`,
    (/** @type {any} */ { tls }) => tls.files.ca === both,
    /ENOENT/
  ],
  [
    'JAMBONES_REDIS_TLS_CA_FILE',
    TLS,
    `file://${both}`,
    (/** @type {any} */ { tls }) => tls.files.ca === both,
    /ENOENT/
  ],
  [
    'JAMBONES_REDIS_TLS_CA_FILE',
    TLS,
    `${both} # ours`,
    (/** @type {any} */ { tls }) => tls.files.ca === both,
    /ENOENT/
  ],
  [
    'JAMBONES_REDIS_TLS_CA_FILE',
    TLS,
    certificate,
    (/** @type {any} */ { tls }) => tls.files.ca === certificate,
    { port: 6379 }
  ],
  [
    'JAMBONES_REDIS_TLS_CA_FILE',
    TLS,
    utf16,
    (/** @type {any} */ { tls }) => tls.files.ca === utf16,
    { port: 6379 }
  ],
  [
    'JAMBONES_REDIS_TLS_CA_FILE',
    TLS,
    file('base64', Buffer.from(CERTIFICATE).toString('base64')),
    /decode it/,
    { port: 6379 }
  ],
  [
    'JAMBONES_REDIS_TLS_CERT_FILE',
    TLS,
    both,
    (/** @type {any} */ { tls }) => tls.files.key === both,
    { port: 6379 }
  ],
  [
    'JAMBONES_REDIS_TLS_KEY_FILE',
    TLS,
    both,
    (/** @type {any} */ { tls }) => tls.files.cert === both,
    { port: 6379 }
  ],
  ['JAMBONES_REDIS_TLS_KEY_FILE', TLS, KEY, /holds a certificate or a key itself/, /HUSH/],
  [
    'JAMBONES_REDIS_PASSWORD_FILE',
    ONE,
    secret('echo', 'hush\n'),
    passwordIs('hush'),
    { password: undefined }
  ],
  [
    'JAMBONES_REDIS_PASSWORD_FILE',
    ONE,
    secret('notepad', '\uFEFFhu sh \r\n'),
    passwordIs('hu sh '),
    { password: undefined }
  ],
  [
    'JAMBONES_REDIS_PASSWORD_FILE',
    ONE,
    secret('shell', Buffer.from('\uFEFFhush\r\n', 'utf16le')),
    passwordIs('hush'),
    { password: undefined }
  ],
  ['JAMBONES_REDIS_PASSWORD_FILE', ONE, secret('empty', '\n'), /which is empty/, { password: undefined }],
  ['JAMBONES_REDIS_PASSWORD_FILE', ONE, path.join(folder, 'gone'), /ENOENT/, { password: undefined }],
  [
    'JAMBONES_REDIS_PASSWORD_FILE',
    { JAMBONES_REDIS_PASSWORD: 'x' },
    both,
    /Expected one of them/,
    { password: 'x' }
  ],
  [
    'JAMBONES_REDIS_SENTINEL_PASSWORD_FILE',
    GROUP,
    secret('data', 'hush\n'),
    passwordIs('hush'),
    { password: undefined }
  ],
  [
    'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD_FILE',
    GROUP,
    secret('server', 'hush\n'),
    (/** @type {any} */ { sentinelPassword }) => sentinelPassword() === 'hush',
    { sentinelPassword: undefined }
  ],
  [
    'JAMBONES_REDIS_NAT_MAP',
    ONE,
    '"172.17.0.2:6379 = 10.0.0.5:1; [::1]:2=b:3"',
    { natMap: { '172.17.0.2:6379': { host: '10.0.0.5', port: 1 }, '::1:2': { host: 'b', port: 3 } } },
    { natMap: undefined }
  ],
  [
    'JAMBONES_REDIS_NAT_MAP',
    ONE,
    '172.17.0.2=10.0.0.5',
    /ANNOUNCED:PORT=REACHABLE:PORT/,
    { natMap: undefined }
  ],
  [
    'JAMBONES_REDIS_CONNECTION_NAME',
    ONE,
    '"sbc-1"',
    { connectionName: 'sbc-1' },
    { connectionName: undefined }
  ]
];

/** @param {string} expected */
function passwordIs(expected) {
  return (/** @type {any} */ { password }) => password() === expected;
}

/** @param {any} outcome options or an error @param {any} expected */
function compare(outcome, expected) {
  if (expected === undefined) return;
  if (expected instanceof RegExp) {
    assert.ok(outcome instanceof Error, 'an error is expected');
    assert.match(outcome.message, expected);
    return;
  }
  if (outcome instanceof Error) throw outcome;
  if (typeof expected === 'function') assert.ok(expected(outcome));
  else for (const name of Object.keys(expected)) assert.deepEqual(outcome[name], expected[name], name);
}

/** @param {Record<string, string>} env */
function ownOptions(env) {
  try {
    return optionsFromEnvironment(env);
  } catch (error) {
    return error;
  }
}

describe('what people type and save', () => {
  for (const [variable, others, typed, expected, original] of /** @type {any[]} */ (FORMS)) {
    const shown = JSON.stringify(typed.replace(folder, '')).slice(0, 60);
    it(`${variable}=${shown}`, () => {
      const env = { ...others, [variable]: typed };
      const own = ownOptions(env);
      compare(own, expected);
      if (own instanceof Error) {
        assert.ok(own.message.startsWith('JAMBONES_REDIS_'), 'the variable is named');
        assert.doesNotMatch(`${own.stack}${JSON.stringify(own)}`, /hush/i, 'no secret is shown');
      }
      compare(originalOptions(env), original);
    });
  }

  for (const [what, before] of [
    ['a byte-order mark', '\uFEFF'],
    ['a line of blanks', 'A=1\n  \n'],
    ['a line of Windows with a blank', 'A=1\r\n \r\n'],
    ['a tab', 'A=1\n\t']
  ])
    it(`a variable behind ${what} in a file for --env-file keeps its name`, () => {
      const first = file('some.env', `${before}JAMBONES_REDIS_HOST=redis.example\n`);
      const script = `console.log(require('./lib/options/environment').optionsFromEnvironment().host)`;
      const options = {
        cwd: path.join(__dirname, '../..'),
        env: { PATH: process.env.PATH },
        encoding: 'utf8'
      };
      const said = execFileSync(
        process.execPath,
        [`--env-file=${first}`, '-e', script],
        /** @type {any} */ (options)
      );
      assert.equal(String(said).trim(), 'redis.example');
    });

  it('what pm2 writes for a value that is missing is refused as that', () => {
    const group = { JAMBONES_REDIS_SENTINELS: 's1', JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'm' };
    for (const [variable, value, others] of [
      ['JAMBONES_REDIS_HOST', 'null', {}],
      ['JAMBONES_REDIS_HOST', 'undefined', {}],
      ['JAMBONES_REDIS_PASSWORD_FILE', 'null', {}],
      ['JAMBONES_REDIS_SENTINEL_MASTER_NAME', 'null', group],
      ['JAMBONES_REDIS_SENTINELS', 'null', group]
    ]) {
      const { message } = ownOptions({ ...others, [variable]: value });
      assert.match(message, new RegExp(`^${variable} is .*"${value}"`));
    }
  });

  it('digits in threes behind a point are no number, other decimals are', () => {
    const deadline = (/** @type {string} */ value) => () => {
      const client = new Redis({ lazyConnect: true, commandDeadline: value });
      client.disconnect();
      return client.options.commandDeadline;
    };
    for (const value of ['9.000', '1.000.000', '9,000']) assert.throws(deadline(value), /commandDeadline is/);
    assert.equal(deadline('1500.5')(), 1501);
  });

  it('a certificate in a folder that does not exist is named', () => {
    for (const path of [
      '/etc/redis tls/ca.pem',
      'certs/ca.crt',
      './certs/ca',
      '~/ca.pem',
      'C:\\certs\\ca.cer'
    ]) {
      const env = { ENABLE_JAMBONES_REDIS_TLS: '1', JAMBONES_REDIS_TLS_CA_FILE: path };
      assert.ok(ownOptions(env).message.includes(`"${path}"`), path);
    }
  });

  it('numbers of seconds', () => {
    const env = {
      JAMBONES_MAX_CALL_LIFETIME: '"60"',
      JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED: '30 # short'
    };
    assert.deepEqual(callLifetimes(env), { ringing: 60, final: 30 });
  });

  it('is known for every variable', () => {
    const tried = new Set([...FORMS.map(([variable]) => variable), ...Object.keys(TUNING)]);
    const missing = Object.keys(VARIABLES).filter((name) => !tried.has(name) && !/LIFETIME/.test(name));
    assert.deepEqual(missing, []);
  });
});

/** A value that is not the default, as it may be typed, and one that is refused. @type {Record<string, [string, any, string?]>} */
const TUNING = {
  JAMBONES_REDIS_COMMAND_DEADLINE: ['"30000"', 30_000, '30s'],
  JAMBONES_REDIS_ANSWER_DEADLINE: ['60000', 60_000, 'a minute'],
  JAMBONES_REDIS_RETRY: ['Never', 'never', 'sometimes'],
  JAMBONES_REDIS_FOLLOW_PROMOTION: ['"announced"', 'announced', 'late'],
  JAMBONES_REDIS_HOLD_LIMIT: ['0', 0, '-1'],
  JAMBONES_REDIS_SLOW_COMMAND: ['250 # ms', 250, 'long'],
  JAMBONES_REDIS_HEARTBEAT_INTERVAL: ['1000 # ms', 1000, '1'],
  JAMBONES_REDIS_SUSPECT_AFTER: ['3000', 3000, '1'],
  JAMBONES_REDIS_CONNECT_TIMEOUT: ['2000', 2000, 'soon'],
  JAMBONES_REDIS_SENTINEL_TIMEOUT: ['1000', 1000, '1'],
  JAMBONES_REDIS_RECONNECT_DELAY: ['100', 100, '0'],
  JAMBONES_REDIS_RECONNECT_DELAY_MAX: ['500', 500, '0'],
  JAMBONES_REDIS_QUEUE_MAX_COMMANDS: ['1000', 1000, 'many'],
  JAMBONES_REDIS_QUEUE_MAX_BYTES: ['1000000', 1_000_000, '1M'],
  JAMBONES_REDIS_WAIT_REPLICAS: ['1', 1, 'all'],
  JAMBONES_REDIS_WAIT_TIMEOUT: ['500', 500, '0'],
  JAMBONES_REDIS_KEEP_ALIVE: ['5000', 5000, 'yes'],
  JAMBONES_REDIS_FAMILY: ['IPv4', 4, '5'],
  JAMBONES_REDIS_UPDATE_SENTINELS: ['off', false]
};

/** What people and programs put around any value. @type {Record<string, (value: string, variable: string) => string>} */
const AROUND = {
  'quotation marks': (value) => `"${value}"`,
  'single ones': (value) => `'${value}'`,
  'those of a text processor': (value) => `“${value}”`,
  'German ones': (value) => `„${value}“`,
  'those of JSON in YAML': (value) => `\\"${value}\\"`,
  'two pairs': (value) => `"'${value}'"`,
  'blanks within quotation marks': (value) => `" ${value} "`,
  'a byte-order mark': (value) => `\uFEFF${value}`,
  'a byte-order mark and quotation marks': (value) => `\uFEFF"${value}"`,
  'a line end of Windows': (value) => `${value}\r`,
  'quotation marks and a line end of Windows': (value) => `"${value}"\r\n`,
  'tabs and no-break blanks': (value) => `\t\u00A0${value}\u00A0\t`,
  'a zero-width blank within': (value) => `${value.slice(0, 1)}\u200B${value.slice(1)}`,
  'a soft hyphen, a mark of direction, a selector': (value) => `\u202A${value}\u00AD\uFE0F`,
  'a comment': (value) => `${value} # as agreed`,
  'quotation marks and a comment': (value) => `"${value}" # as agreed`,
  'a comment above': (value) => `# as agreed\n${value}`,
  'the comma of a list': (value) => `"${value}",`,
  'a semicolon': (value) => `${value};`,
  'its own variable': (value, variable) => `export ${variable}=${value}`
};

describe('what is put around a value changes nothing, whatever the variable is', () => {
  const path = `${both}`;
  /** @type {Array<[string, Record<string, string>, string]>} */
  const CLEAN = [
    ['JAMBONES_REDIS_HOST', ONE, 'redis.example'],
    ['JAMBONES_REDIS_HOST', ONE, 'redis:6380'],
    ['JAMBONES_REDIS_HOST', ONE, '::1'],
    ['JAMBONES_REDIS_PORT', ONE, '6380'],
    ['JAMBONES_REDIS_USERNAME', ONE, 'app'],
    ['JAMBONES_REDIS_PASSWORD_FILE', ONE, path],
    ['JAMBONES_REDIS_SENTINELS', GROUP, 'a,b:1,[::1]:2'],
    ['JAMBONES_REDIS_SENTINEL_MASTER_NAME', GROUP, 'mymaster'],
    ['JAMBONES_REDIS_SENTINEL_USERNAME', GROUP, 'app'],
    ['JAMBONES_REDIS_SENTINEL_PASSWORD_FILE', GROUP, path],
    ['JAMBONES_REDIS_SENTINEL_SERVER_USERNAME', GROUP, 'app'],
    ['JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD_FILE', GROUP, path],
    ['ENABLE_JAMBONES_REDIS_TLS', ONE, 'true'],
    ['ENABLE_JAMBONES_REDIS_TLS', ONE, 'false'],
    ['ENABLE_JAMBONES_REDIS_TLS', ONE, '0'],
    ['JAMBONES_REDIS_SENTINEL_TLS', { ...GROUP, ...TLS }, 'off'],
    ['JAMBONES_REDIS_TLS_CA_FILE', TLS, path],
    ['JAMBONES_REDIS_TLS_CERT_FILE', TLS, path],
    ['JAMBONES_REDIS_TLS_KEY_FILE', TLS, path],
    ['JAMBONES_REDIS_TLS_SERVERNAME', TLS, 'redis.example'],
    ['JAMBONES_REDIS_NAT_MAP', ONE, 'a:1=b:2,c:1=d:2'],
    ['JAMBONES_REDIS_CONNECTION_NAME', ONE, 'sbc-1'],
    ['JAMBONES_MAX_CALL_LIFETIME', ONE, '60'],
    ['JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED', ONE, '60'],
    .../** @type {any} */ (
      Object.entries(TUNING).map(([variable, [, value]]) => [variable, ONE, String(value)])
    )
  ];
  /** Functions that read a file are what they read. @param {Record<string, string>} env */
  const made = (env) =>
    Object.entries({ ...optionsFromEnvironment(env), ...callLifetimes(env) }).map(([name, value]) => [
      name,
      typeof value === 'function' ? value() : value
    ]);

  it('and every variable is tried, but for passwords', () => {
    const tried = new Set(CLEAN.map(([variable]) => variable));
    const missing = Object.keys(VARIABLES).filter((name) => !tried.has(name) && !name.endsWith('PASSWORD'));
    assert.deepEqual(missing, []);
  });

  for (const [title, change] of Object.entries(AROUND)) {
    it(title, () => {
      for (const [variable, others, value] of CLEAN) {
        const expected = made({ ...others, [variable]: value });
        assert.deepEqual(made({ ...others, [variable]: change(value, variable) }), expected, variable);
      }
    });
  }
});

describe('what an operator may change without a release', () => {
  const { Redis } = require('../..');
  const { blamingVariables } = require('../../lib/options/environment');
  const { TUNING: options } = require('../../lib/options/environment/tuning');
  const make = (/** @type {Record<string, string>} */ env) =>
    blamingVariables(() => new Redis(optionsFromEnvironment(env), { lazyConnect: true }));

  for (const [variable, [typed, expected, wrong]] of Object.entries(TUNING)) {
    it(variable, () => {
      const client = make({ [variable]: typed });
      assert.equal(client.options[/** @type {any} */ (options)[variable]], expected);
      client.disconnect();
      if (wrong) assert.throws(() => make({ [variable]: wrong }), { name: 'ConfigurationError', variable });
    });
  }
});
