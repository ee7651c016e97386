'use strict';

// `setup --replace` either changes the address or refuses.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { HOSTS, assertRefused, folderOf } = require('./edited-folder');

const [OLD, NEW] = [HOSTS[0], '127.0.0.44'];
const REPLACE = ['--replace', OLD, NEW];

it('repeats only a replacement that has happened', async () => {
  const folder = folderOf();
  assert.equal((await folder.setup(...REPLACE)).code, 0);
  const replaced = folder.contents();
  folder.edit(/app\.env/, (text) => text.replace(NEW, OLD));

  assert.deepEqual([(await folder.setup(...REPLACE)).code, folder.contents()], [0, replaced]);
  await assertRefused(folder, /127\.0\.0\.4 is not a server/, ['--replace', '127.0.0.4', NEW]);
  await assertRefused(folder, /127\.0\.0\.41 is not a server/, ['--replace', OLD, HOSTS[1]]);
});

it('replaces the address in every spelling of a list, and nothing else', async () => {
  const { edit, read, setup } = folderOf();
  const linesWith = (host) => `OTHER_HOST=${OLD}
OTHER_ADDRESSES=x${OLD}:1,${OLD}0:1
JAMBONES_REDIS_NAT_MAP='${host}:1=${host}:101'
JAMBONES_REDIS_SENTINELS=${HOSTS[1]}:20001, ${host}:20001
  export JAMBONES_REDIS_SENTINELS="${host}:20001,${HOSTS[1]}:20001" # ours
`;
  edit(/app\.env/, () => linesWith(OLD));

  assert.deepEqual([(await setup(...REPLACE)).code, read('app.env')], [0, linesWith(NEW)]);
});

it('refuses a list of Sentinels without the old address, until it has the new one', async () => {
  const folder = folderOf();
  folder.edit(/app\.env/, (text) => text.replace(OLD, '$FIRST'));
  await assertRefused(folder, /JAMBONES_REDIS_SENTINELS in app\.env has no address/, REPLACE);

  folder.edit(/app\.env/, (text) => text.replace('$FIRST', NEW));
  assert.equal((await folder.setup(...REPLACE)).code, 0);
});

it('replaces an address that other variables refer to', async () => {
  const { edit, read, setup } = folderOf();
  const linesWith = (host) => `FIRST="${host}:20001"\nJAMBONES_REDIS_SENTINELS=$FIRST,${HOSTS[1]}:20001\n`;
  edit(/app\.env/, () => linesWith(OLD));

  assert.deepEqual([(await setup(...REPLACE)).code, read('app.env')], [0, linesWith(NEW)]);
});
