'use strict';

// Runs the examples of the pages about the client, and checks the advice of docs/production.md.
// consumers/docs.test.js runs the shell commands of that page.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { describe, it } = require('node:test');
const { promisify } = require('node:util');
const { Redis } = require('../..');
const { ROOT } = require('../../scripts/common/root');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { textOf } = require('../support/docs');
const { proxiesFor, redisFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { runList } = require('../support/run-list');
const { unlessScriptsNeedReplicas } = require('../support/server-version');

const PAGES = [
  'production',
  'helpers',
  'reliability',
  'rare-cases',
  'recipes',
  'compatibility',
  'options'
].map((name) => `docs/${name}.md`);
const EXAMPLES = PAGES.flatMap((page) =>
  Array.from(textOf(page).matchAll(/^```js\n(.+?)^```/gms), ([, code]) => code)
);
const PRODUCTION = textOf('docs/production.md');
const AsyncFunction = (async () => undefined).constructor;

const { itRuns, listed, markAsRun } = runList();

/**
 * Defines the test of an example. Its `run` takes the variables of the example, and an expression to return.
 * @param {string} title
 * @param {string} part of the example
 */
function example(title, part, test) {
  const code = EXAMPLES.find((text) => text.includes(part));
  const run = (variables, result = '') => {
    markAsRun(code);
    const body = `${code}\nreturn ${result};`;
    return new AsyncFunction(...Object.keys(variables), body)(...Object.values(variables));
  };
  itRuns(title, [code], (t) => test(t, run));
}

function connect(t, options) {
  const client = new Redis(options).on('error', () => undefined);
  t.after(() => client.disconnect());
  return client;
}

async function standalone(t, options) {
  const server = await startRedis();
  t.after(() => server.stop());
  return { server, client: connect(t, { host: server.host, port: server.port, ...options }) };
}

async function replicated(t) {
  const deployment = await startSentinelDeployment({
    replicas: 1,
    sentinels: 1,
    quorum: 1,
    downAfter: 10_000
  });
  t.after(() => deployment.stop());
  const sentinels = deployment.sentinels.map(({ host, port }) => ({ host, port }));
  return { deployment, client: connect(t, { sentinels, name: 'mymaster' }) };
}

/** Makes the server close the connection while `command` waits for its reply. */
async function interrupted({ server, client }, command) {
  await client.ping();
  await server.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
  const result = command();
  while (!/blocked_clients:1/.test(await server.cli('INFO', 'clients')));
  await server.cli('CLIENT', 'KILL', 'TYPE', 'normal');
  await server.cli('CLIENT', 'UNPAUSE');
  return result;
}

describe('the example', () => {
  example('that handles errors', 'recordEvent', async (t, run) => {
    const warnings = [];
    const recordEvent = await run({ console: { warn: (line) => warnings.push(line) } }, 'recordEvent');
    const record = (client, key = 'events') => recordEvent(client, key, 'answered');
    const { server, client } = await standalone(t);
    assert.equal(await record(client), 1);
    await client.set('text', 'value');
    await assert.rejects(record(client, 'text'), { code: 'WRONGTYPE' });
    const alone = connect(t, { host: server.host, port: server.port, waitReplicas: 1, waitTimeout: 20 });
    assert.equal(await record(alone), 2);
    assert.equal(await interrupted({ server, client }, () => record(client)), undefined);
    await Promise.all([new Promise((resolve) => client.once('close', resolve)), server.stop()]);
    assert.equal(await record(client.withOptions({ deadline: 50 })), undefined);
    assert.deepEqual(warnings, [
      'events: ERR_REDIS_MAYBE_EXECUTED, executed: maybe',
      'events: ERR_REDIS_DEADLINE, executed: no'
    ]);
  });

  example('that waits for a replica', 'waitReplicas: 1', async (t, run) => {
    const { deployment, client } = await replicated(t);
    await run({ client });
    assert.equal(await deployment.replicas[0].cli('GET', 'order:42'), 'paid');
  });

  example('of a blocking command', 'blpop', async (t, run) => {
    const { client } = await standalone(t);
    const lines = [];
    await run({ client, console: { log: (line) => lines.push(line) } });
    assert.deepEqual(lines, [['jobs', 'first']]);
  });

  example('of a deadline', 'commandDeadline: 5000', async (t, run) => {
    const { server } = await standalone(t);
    const Local = Redis.bind(null, server.port, server.host);
    const client = await run({ Redis: Local }, 'client');
    t.after(() => client.disconnect());
    assert.deepEqual([client.options.commandDeadline, await client.ping()], [5000, 'PONG']);
  });
});

it('every example of these pages is run by a test', () => {
  assert.deepEqual(listed, new Set(EXAMPLES));
});

it('a script that is refused inside a transaction is not retried', async (t) => {
  const reason = await unlessScriptsNeedReplicas();
  if (reason) return t.skip(reason);
  const { server, client } = await standalone(t);
  await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '1');
  const [[error]] = await client.multi().eval("return redis.call('incr', KEYS[1])", 1, 'calls').exec();
  assert.match(error.message, /NOREPLICAS/);
  assert.equal(client.health().refused, 0);
});

it('a worker with blockingTimeout leaves a hung master for the next one at its address', async (t) => {
  const [master, successor] = await Promise.all([redisFor(t), redisFor(t)]);
  const [proxy] = (await proxiesFor(t, [master])).proxies;
  const worker = connect(t, {
    host: proxy.host,
    port: proxy.port,
    socketTimeout: 300,
    blockingTimeout: 1000
  });
  await successor.cli('RPUSH', 'jobs', 'job');

  // The page says that a pop can fail if it is pending when the client leaves the master, which happens once.
  let hasFailed = false;
  function allowOneFailure(error) {
    if (hasFailed || error.code !== 'ERR_REDIS_MAYBE_EXECUTED') throw error;
    hasFailed = true;
    return null;
  }

  const popped = (async () => {
    for (;;) {
      const job = await worker.blpop('jobs', 0).catch(allowOneFailure);
      if (job !== null) return job;
    }
  })();
  await pollUntil(async () => /blocked_clients:[1-9]/.test(await master.cli('INFO', 'clients')));
  master.pause();
  proxy.target = successor;
  assert.deepEqual(await popped, ['jobs', 'job']);
});

describe('docs/production.md', () => {
  it('recommends variables that the helpers apply without a complaint', async (t) => {
    const { server } = await standalone(t);
    const variables = Array.from(PRODUCTION.matchAll(/^\| `(JAMBONES_\w+)=(\w+)`/gm), (match) =>
      match.slice(1)
    );
    const program = `
      const { client } = require('.')({}, { error: console.error });
      const { slowCommand, answerDeadline, waitReplicas } = client.options;
      client.ping().then(() => client.quit()).then(() => console.log(slowCommand, answerDeadline, waitReplicas));`;
    const address = { JAMBONES_REDIS_HOST: server.host, JAMBONES_REDIS_PORT: String(server.port) };
    const env = { ...process.env, ...address, ...Object.fromEntries(variables), FORCE_COLOR: '0' };
    const output = await promisify(execFile)(process.execPath, ['-e', program], { cwd: ROOT, env });
    assert.deepEqual([output.stdout, output.stderr], [`100 ${24 * 60 * 60 * 1000} 1\n`, '']);
  });

  it('recommends the server settings of the templates', () => {
    const lines = ['redis', 'sentinel'].flatMap((name) => textOf(`docs/operations/${name}.conf`).split('\n'));
    const settings = Array.from(PRODUCTION.matchAll(/^\| `([a-z-]+ [^`]+)`/gm), ([, setting]) => setting);
    assert.ok(settings.length > 5);
    for (const setting of settings) assert.ok(lines.includes(setting), setting);
  });

  it('names existing alerts, and tells to page someone for the critical ones', () => {
    const rules = textOf('docs/monitoring/alerts.yml').matchAll(/alert: (\w+).*?severity: (\w+)/gs);
    const severities = new Map(Array.from(rules, (match) => match.slice(1)));
    const namesIn = (text) => text.match(/(?<=`)Redis[A-Z]\w+/g).sort();
    for (const name of namesIn(PRODUCTION)) assert.ok(severities.has(name), name);
    const critical = [...severities.keys()].filter((name) => severities.get(name) === 'critical');
    assert.deepEqual(namesIn(/Page someone.+/.exec(PRODUCTION)[0]), critical.sort());
  });
});
