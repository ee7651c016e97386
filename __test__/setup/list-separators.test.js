'use strict';

// `setup --replace` reads a list of Sentinels with the separators that the client accepts.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { HOSTS, folderOf } = require('./edited-folder');
const { sentinelsIn } = require('../../cli/deployment/env-file');

const NEW = '127.0.0.44';
const SEPARATORS = [' ', '\t', ' ; ', '\\,', '\\n', '，', '；', '、', '|', ';'];

const addressesOf = (hosts) => hosts.map((host) => `${host}:20001`);
const lineOf = (hosts, separator) => `JAMBONES_REDIS_SENTINELS="${addressesOf(hosts).join(separator)}"`;

it('finds every address of a list', () => {
  for (const separator of SEPARATORS)
    assert.deepEqual(sentinelsIn(lineOf(HOSTS, separator)), addressesOf(HOSTS));
});

it('replaces an address after any separator, and leaves a comment about it', async () => {
  const { edit, read, setup } = folderOf();
  const [first, old, last] = HOSTS;
  const linesWith = (host) =>
    SEPARATORS.map((separator) => `${lineOf([first, host, last], separator)} # ${old}:20001 is lost\n`).join(
      ''
    );
  edit(/app\.env/, () => linesWith(old));

  assert.deepEqual([(await setup('--replace', old, NEW)).code, read('app.env')], [0, linesWith(NEW)]);
});
