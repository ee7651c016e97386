'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { readConfiguration } = require('../../cli/connection/configuration');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { VARIABLES } = require('../../lib/helpers/diagnostics/variables');

const SECRET = 'hunter2';

/** @returns {string[]} the variables that lib/options mentions */
function variablesInSource() {
  const folder = path.join(__dirname, '../..', 'lib', 'options');
  const files = fs.readdirSync(folder, { recursive: true }).filter((name) => name.endsWith('.js'));
  const text = files.map((name) => fs.readFileSync(path.join(folder, name), 'utf8')).join('\n');
  return [...new Set(text.match(/\b(?:ENABLE_)?JAMBONES_[A-Z_]*[A-Z]\b/g))];
}

const problemsOf = (/** @type {Record<string, string>} */ env) =>
  readConfiguration(env).facts.problems.map(({ variable }) => variable);

describe("doctor's reading of the configuration", () => {
  it('lists exactly the variables that an app reads', () => {
    assert.deepEqual(Object.keys(VARIABLES).sort(), variablesInSource().sort());
  });

  it('reports every invalid variable, not only the first', () => {
    const env = {
      JAMBONES_REDIS_HOST: 'redis://user:password@host',
      JAMBONES_REDIS_PORT: 'tcp://10.0.0.1:6379',
      ENABLE_JAMBONES_REDIS_TLS: '1',
      JAMBONES_REDIS_TLS_CA_FILE: '/no/such/file',
      JAMBONES_MAX_CALL_LIFETIME: '12h',
      JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED: '-1',
      JAMBONES_REDIS_QUEUE_PUT_BACK: 'auto'
    };
    assert.deepEqual(problemsOf(env), [
      'JAMBONES_REDIS_HOST',
      'JAMBONES_REDIS_PORT',
      'JAMBONES_REDIS_TLS_CA_FILE',
      'JAMBONES_MAX_CALL_LIFETIME',
      'JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED',
      'JAMBONES_REDIS_QUEUE_PUT_BACK'
    ]);
    assert.equal(readConfiguration(env).options, undefined);
  });

  it('stays in Sentinel mode when the list of Sentinels is malformed', () => {
    const env = {
      JAMBONES_REDIS_SENTINELS: 'a:b:c',
      JAMBONES_REDIS_HOST: 'redis://without-effect',
      ENABLE_JAMBONES_REDIS_TLS: '1',
      JAMBONES_REDIS_TLS_CERT_FILE: '/no/such/file',
      JAMBONES_REDIS_TLS_KEY_FILE: '/no/such/file'
    };
    assert.deepEqual(problemsOf(env), [
      'JAMBONES_REDIS_SENTINELS',
      'JAMBONES_REDIS_SENTINEL_MASTER_NAME',
      'JAMBONES_REDIS_TLS_KEY_FILE'
    ]);
  });

  it('reports missing variables and a file with invalid contents', () => {
    const tls = (variable, file) => problemsOf({ ENABLE_JAMBONES_REDIS_TLS: '1', [variable]: file });
    assert.deepEqual(problemsOf({ JAMBONES_REDIS_SENTINELS: 'a' }), ['JAMBONES_REDIS_SENTINEL_MASTER_NAME']);
    assert.deepEqual(tls('JAMBONES_REDIS_TLS_KEY_FILE', '/k'), ['JAMBONES_REDIS_TLS_KEY_FILE']);
    const file = path.join(temporaryFolder('configuration-'), 'ca.pem');
    fs.writeFileSync(file, '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
    assert.deepEqual(tls('JAMBONES_REDIS_TLS_CA_FILE', file), ['JAMBONES_REDIS_TLS_CA_FILE']);
  });

  it('masks secrets, including those pasted into the wrong variable', () => {
    const { facts } = readConfiguration({
      JAMBONES_REDIS_SENTINELS: `redis://user:${SECRET}@a:26379`,
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster',
      JAMBONES_REDIS_SENTINEL_PASSWORD: SECRET,
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: SECRET,
      JAMBONES_REDIS_PASSWORD: SECRET
    });
    assert.ok(!JSON.stringify(facts).includes(SECRET), JSON.stringify(facts));
    assert.equal(facts.variables.JAMBONES_REDIS_SENTINEL_PASSWORD, '********');
  });

  it('reports misspelt variables, but not those that Kubernetes sets', () => {
    const { facts } = readConfiguration({
      JAMBONZ_REDIS_HOST: 'a',
      JAMBONES_REDIS_SENTINEL_NAME: 'b',
      JAMBONES_REDIS_SENTINEL_SENTINAL_PASSWORD: 'c',
      JAMBONES_REDIS_SERVICE_HOST: '10.0.0.1',
      JAMBONES_REDIS_PORT_6379_TCP: 'tcp://10.0.0.1:6379'
    });
    assert.deepEqual(facts.unknown, [
      { variable: 'JAMBONZ_REDIS_HOST', meant: 'JAMBONES_REDIS_HOST' },
      { variable: 'JAMBONES_REDIS_SENTINEL_NAME', meant: undefined },
      {
        variable: 'JAMBONES_REDIS_SENTINEL_SENTINAL_PASSWORD',
        meant: 'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD'
      }
    ]);
  });

  it('reads each value as the client does, however it is spelt', () => {
    const read = (env) => ({ ...readConfiguration(env).facts, variables: undefined });
    const plain = {
      JAMBONES_REDIS_SENTINELS: 'a:1,b:2',
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'm',
      JAMBONES_REDIS_WAIT_REPLICAS: '0'
    };
    assert.equal(read(plain).waitReplicas, 0);
    for (const spell of [(value) => `"${value}"`, (value) => ` ${value} # comment`]) {
      const spelt = Object.entries(plain).map(([name, value]) => [name, spell(value)]);
      assert.deepEqual(read(Object.fromEntries(spelt)), read(plain));
    }
    // Docker and systemd leave the quotation marks of an empty value in place.
    for (const base of [plain, { JAMBONES_REDIS_HOST: 'a' }])
      for (const [name, { secret }] of Object.entries(VARIABLES))
        if (!secret && !(name in base))
          assert.deepEqual(readConfiguration({ ...base, [name]: '""' }).facts, readConfiguration(base).facts);
  });

  it('reports variables that are ignored in this mode', () => {
    const { facts } = readConfiguration({
      JAMBONES_REDIS_SENTINELS: 'a',
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'm',
      JAMBONES_REDIS_HOST: 'b'
    });
    assert.deepEqual(facts.unused, ['JAMBONES_REDIS_HOST']);
  });
});
