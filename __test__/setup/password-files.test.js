'use strict';

// What `move passwords` writes into the files of a folder.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const { it } = require('node:test');
const { DeploymentFolder } = require('../../cli/deployment/folder');
const { planPasswordFiles, replaceInFolder } = require('../../cli/deployment/password-files');
const { hashRuleOf } = require('../../cli/deployment/redis-conf');
const { withPasswords } = require('../../cli/setup/template');
const { inOneLine } = require('../support/run-command');
const { COMMITS, CURRENT, optionsFor } = require('./earlier-builds');
const { folderOf } = require('./edited-folder');

const PASSWORD = /[\da-f]{48}/g;

function enterFolder(commit) {
  const folder = folderOf({ commit });
  process.chdir(folder.cwd);
  return folder;
}

const replace = (replacements) => replaceInFolder(new DeploymentFolder(), { replacements });
const inHex = (text) => `"${Buffer.from(text).toString('hex').replace(/../g, '\\x$&')}"`;
const asSetupQuotes = (password) => withPasswords({ word: 'CHANGE-ME-word' }, () => password).word;

const ENV_SPELLINGS = [
  asSetupQuotes,
  (text) => text,
  (text) => `"${text.replace(/["\\$`]/g, '\\$&')}"`,
  (text) => text.replace(/\W/g, '\\$&')
];

for (const password of ["it's", 'a "b"\\$&=ä#', 'app']) {
  it(`replaces the password ${password} in every spelling, and nothing else`, () => {
    const { contents, edit } = enterFolder();
    const expected = { ...contents(), 'install-pending': '' };
    const { app, operator, replication } = new DeploymentFolder().passwords('redis');

    for (const original of [app, operator, replication]) {
      for (const [n, spell] of ENV_SPELLINGS.entries()) {
        const rule = n % 2 ? hashRuleOf(password) : JSON.stringify(`>${password}`);
        edit(/\.conf$/, (text) =>
          text.replaceAll(`>${original}`, () => rule).replaceAll(original, inHex(password))
        );
        edit(/\.(?:env|cfg)$/, (text) => text.replaceAll(original, () => spell(password)));

        replace({ [password]: original });
        assert.deepEqual(contents(), expected);
      }
    }
  });
}

for (const commit of [CURRENT, ...COMMITS]) {
  it(
    `leaves no old password, also in the operator's variables: ${commit.slice(0, 7)}`,
    optionsFor(commit, CURRENT),
    () => {
      const { contents, edit } = enterFolder(commit);
      edit(/app\.env/, (text) => `${text}ARGS="--pass=${text.match(PASSWORD)[0]}" # ours\n`);
      const passwords = () => Object.values(contents()).join().match(PASSWORD) ?? [];

      replace(Object.fromEntries(passwords().map((old, n) => [old, `new${n}`])));
      assert.deepEqual(passwords(), []);
    }
  );
}

it('names each password that it cannot replace, and changes no file', () => {
  const { contents } = enterFolder();
  const original = contents();
  const { app } = new DeploymentFolder().passwords('redis');

  for (const [name, text] of Object.entries(original).filter(([one]) => !/^127\.0\.0\.4[12]/.test(one))) {
    for (const { index } of text.matchAll(PASSWORD)) {
      fs.writeFileSync(name, `${text.slice(0, index)}secret${text.slice(index + 48)}`);
      assert.throws(
        () => replace({ [app]: 'new' }),
        ({ message }) => inOneLine(message).includes(`" in ${name},`) && !message.includes('secret')
      );
      fs.writeFileSync(name, text);
    }
  }
  assert.deepEqual(contents(), original);
});

it("accepts an app.env with a password file, or with the operator's own user", () => {
  const { edit, read } = enterFolder();
  const { app } = new DeploymentFolder().passwords('redis');
  edit(/app\.env/, (text) => text.replace('USERNAME=app', 'USERNAME=own').replace(app, 'own'));
  edit(/app\.env/, (text) => text.replace(/SERVER_PASSWORD=.*/, 'SERVER_PASSWORD_FILE=/run/secret'));
  const before = read('app.env');

  replace({ [app]: 'new' });
  assert.equal(read('app.env'), before);
});

it('replaces a password that other variables refer to, or that follows an option', () => {
  const { edit, read } = enterFolder();
  const { operator } = new DeploymentFolder().passwords('redis');
  const linesWith = (password) => `SECRET=${password}
JAMBONES_REDIS_SENTINEL_PASSWORD="\${SECRET}"
JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD=$JAMBONES_REDIS_SENTINEL_PASSWORD
CLI="redis-cli --pass ${password} --tls"
`;
  edit(/operator\.env/, () => linesWith(operator));

  replace({ [operator]: 'new' });
  assert.equal(read('operator.env'), linesWith('new'));
});

it('finds a file that cannot be written before the rotation begins', (t) => {
  const { contents, cwd } = enterFolder();
  const before = contents();
  const folder = new DeploymentFolder();
  const plan = () => planPasswordFiles(folder, { replacements: { [folder.passwords('redis').app]: 'new' } });
  plan();
  assert.deepEqual(contents(), before);

  const owner = process.geteuid();
  execFileSync('chmod', ['-R', 'a=rX', cwd]);
  process.seteuid(owner || 1234);
  t.after(() => {
    process.seteuid(owner);
    execFileSync('chmod', ['-R', 'u+w', cwd]);
  });
  assert.throws(plan, /Cannot write/);
});
