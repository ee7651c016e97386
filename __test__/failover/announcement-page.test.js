'use strict';

// The manual lists the writes that wait for the Sentinels' announcement of a new master.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const createHelpers = require('../..');
const { CALLS } = require('../support/cases/every-helper');
const { sectionOf } = require('../support/docs');
const { clientGroup, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { holdAnnouncement } = require('./pause-leader');

const SECTION = sectionOf('docs/reliability.md', 'Writes that wait for the announcement');
const isListed = (name) => new RegExp(`^\\|.*\`${name}\``, 'm').test(SECTION);

const command =
  (text) =>
  ({ client }) =>
    client.call(...text.split(' '));
const helper =
  ([, name, ...args]) =>
  (helpers) =>
    helpers[name](...args);

/** The name, the call and the client's options for each write that waits. */
const WAITING = [
  ...[
    ...['SET a 1 NX', 'SET a 1 XX', 'SET a 1 GET', 'SETNX a 1', 'HSETNX a f 1'],
    ...['LPOP a', 'SPOP a', 'ZPOPMIN a', 'GETDEL a', 'EVAL return 0', 'EVALSHA unknown 0'],
    ...['LREM a 0 1', 'LMOVE a b LEFT LEFT', 'RENAME a b', 'XADD a * f 1']
  ].map((text) => [text, command(text)]),
  ...CALLS.filter(([, name]) => isListed(name)).map((call) => [call[1], helper(call)]),
  ['a transaction with a pop', ({ client }) => client.multi().lpop('a').exec()],
  ['WATCH', ({ client }) => client.watch('w').then(() => client.multi().set('w', 1).exec())],
  ['retry', command('SET a 1'), { retry: 'never' }]
];
const PASSING = [
  ...['GET c', 'SET c 1', 'HSET h f 1', 'DEL c', 'INCR c', 'RPUSH l 1'].map(command),
  ...CALLS.filter(([, name]) => !isListed(name)).map(helper)
];

it("each command of the page's table is tried", () => {
  const listed = SECTION.match(/^\|.*/gm)
    .join()
    .match(/(?<=`)[A-Z]+(?=`)/g);
  const tried = WAITING.flatMap(([title]) => title.split(' '));
  assert.deepEqual(
    listed.filter((word) => !tried.includes(word)),
    []
  );
});

it('the listed writes and the commands after them wait for the announcement, and the others do not', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 1, failoverTimeout: 60_000 });
  const { master, name, replicas, sentinels } = deployment;
  await master.cli('ZADD', 'k', 1, '1:person');
  await pollUntil(() => replicas[0].cli('EXISTS', 'k'));

  const clients = clientGroup();
  t.after(clients.disconnectAll);
  const [{ host, port }] = sentinels;
  const start = (options) => createHelpers({ sentinels: [{ host, port }], name, ...options });
  const apps = [start(), ...WAITING.map(([, , options]) => start(options))];
  await Promise.all(apps.map(({ client }) => clients.keep(client).ping()));
  const [plainApp, ...waitingApps] = apps;

  const announce = await holdAnnouncement(sentinels[0], name);
  const switched = apps.map(({ client }) => nextEvent(client, 'node'));
  await Promise.all([...switched, sentinels[0].cli('SENTINEL', 'FAILOVER', name)]);

  const settled = [];
  const pending = [];
  for (const [i, [title, call]] of WAITING.entries()) {
    const { client } = waitingApps[i];
    const note = () => settled.push(title);
    pending.push(call(waitingApps[i]).then(note, note));
    // Some calls read before they write.
    await pollUntil(() => client.health().waiting > 0 || settled.length > 0);
    pending.push(client.set('later', 1).then(note, note));
  }
  await Promise.allSettled(PASSING.map(async (call) => call(plainApp)));
  assert.deepEqual(settled, []);

  await announce();
  await Promise.all(pending);
});
