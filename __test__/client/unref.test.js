// test: quick
'use strict';

// Each script must print all its results, and then exit by itself without closing its client.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { freePort } = require('../../scripts/servers/free-ports');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');

/** Each script has the output that it must print. `client` is unreferenced. */
const SCRIPTS = {
  'an unused client': ['', ''],
  'consecutive commands, a pipeline and a transaction': [
    `await client.set('k', 'v');
    await client.pipeline().get('k').get('k').exec();
    print(await client.multi().get('k').exec());`,
    '[[null,"v"]]'
  ],
  'a command that is issued after an idle time': [
    `await client.ping();
    await require('node:timers/promises').setTimeout(20);
    client.blpop('none', 0.1).then(print);`,
    'null'
  ],
  'commands on auxiliary connections': [
    `const first = client.blpop('none', 0.05);
    const second = client.blpop('none', 0.2);
    print(await Promise.all([first, second, client.echo('x')]));`,
    '[null,null,"x"]'
  ],
  'a subscription': [`print(await client.subscribe('news'));`, '1'],
  'connect() after quit()': [
    `await client.quit();
    if (client.status !== 'end') await require('node:events').once(client, 'end');
    await client.connect();
    print(client.status);`,
    '"ready"'
  ],
  'a transaction that waits for another caller of WATCH': [
    `await Promise.all([client.watch('w'), client.watch('w'), client.watch('w')]);
    await client.multi().set('w', 1).exec();
    print(await client.multi().set('w', 2).exec());`,
    'null'
  ],
  'a server that is down': [
    `const away = new Redis({ ...options, port: options.away, commandDeadline: 100 }).on('error', () => {});
    print(await away.unref().get('k').catch(({ code }) => code));`,
    '"ERR_REDIS_DEADLINE"'
  ],
  'ref(), until the client is closed': [
    `await client.ref().ping();
    setTimeout(() => client.quit().then(print), 100).unref();`,
    '"OK"'
  ],
  'another client, until that is closed': [
    `const other = client.duplicate();
    setTimeout(() => other.quit().then(print), 100).unref();`,
    '"OK"'
  ]
};

describe('after unref(), the process exits with', () => {
  let options;
  withServer((own) => {
    options = own.options;
  });

  for (const [title, [script, expected]] of Object.entries(SCRIPTS)) {
    it(title, async () => {
      const program = `
        const print = (value) => process.stdout.write(JSON.stringify(value));
        const client = new Redis({ host: options.host, port: options.port }).unref();
        (async () => { ${script} })();`;
      const { code, stdout } = await runChild(program, { ...options, away: await freePort() });
      assert.deepEqual([code, stdout], [0, expected]);
    });
  }
});
