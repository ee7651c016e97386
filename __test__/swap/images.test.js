'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';
const COPY = '+COPY vendor ./vendor';
const START = ['FROM node:24', 'WORKDIR /app'];
const MANIFEST = [...START, 'COPY package*.json ./'];
const PLAIN = [...MANIFEST, COPY, 'RUN npm ci', 'COPY . .'];

/** `+` marks a line that swap has to add, and `?` a line that it has to report. */
const DOCKERFILES = {
  "the layout of jambonz' apps": [
    'FROM --platform=linux/amd64 node:24-alpine AS base',
    'WORKDIR /opt/app/',
    'FROM base AS build',
    'COPY package.json package-lock.json ./',
    COPY,
    'RUN npm ci',
    'COPY . .',
    'FROM base',
    'COPY --from=build /opt/app /opt/app/',
    'RUN npm prune --omit=dev'
  ],
  'a second install in the last stage': [...PLAIN, ...MANIFEST, COPY, 'RUN npm ci --omit=dev'],
  'a first stage that copies everything': [...START, 'COPY . .', 'RUN npm ci', ...PLAIN],
  'a stage that inherits the folder': ['FROM node:24 AS a', ...PLAIN.slice(1), 'FROM a', 'RUN npm ci'],
  'a manifest from another stage': [
    ...PLAIN,
    ...START,
    'COPY --from=0 /app/package*.json ./',
    COPY,
    'RUN npm i'
  ],
  'a global install first': [
    ...START,
    'RUN npm i -g yarn',
    'COPY package.json .',
    COPY,
    'RUN true && \\',
    '  yarn'
  ],
  'a comment inside an instruction': [
    ...MANIFEST,
    COPY,
    'run apk add yarn \\',
    '# why',
    ' && npm --omit=dev ci'
  ],
  'a here-document': [...MANIFEST, COPY, 'RUN <<EOF', 'set -e', 'npm ci', 'EOF'],
  'a here-document that writes a file': [
    ...MANIFEST,
    'COPY <<EOF notes',
    'COPY . .',
    'EOF',
    COPY,
    'RUN npm ci'
  ],
  'the JSON form': [...START, 'COPY ["package.json", "package-lock.json*", "./"]', COPY, 'RUN ["npm", "ci"]'],
  'a mounted manifest': [
    ...START,
    COPY,
    'RUN --mount=type=bind,source=package.json,target=package.json \\',
    ' npm ci'
  ],
  'a mounted build context': [...START, 'RUN --mount=type=bind,target=.,rw npm ci'],
  'an install in another folder': [
    ...START,
    'COPY package.json /tmp/package.json',
    '+COPY vendor /tmp/vendor',
    'RUN cd /tmp && npm install'
  ],
  'npm --prefix': [
    ...START,
    'COPY package.json deps/',
    '+COPY vendor ./deps/vendor',
    'RUN npm ci --prefix deps'
  ],
  'a folder in a variable': [
    'FROM node:24',
    'ENV HOME /app',
    'COPY package.json $HOME/',
    'WORKDIR $HOME',
    COPY,
    'RUN npm ci'
  ],
  'pnpm fetch': [...START, 'COPY pnpm-lock.yaml ./', COPY, 'RUN corepack enable pnpm && pnpm fetch'],
  'an install at startup': [...MANIFEST, COPY, 'CMD npm install && npm start'],
  'the folder copied by name': [...MANIFEST, 'COPY vendor/ vendor/', 'RUN npm ci'],
  'the folder copied to the wrong place': [...START, 'COPY package.json vendor/ /app/', COPY, 'RUN npm ci'],
  'the sources copied to another folder': [...MANIFEST, 'COPY . /src', COPY, 'RUN npm ci'],
  'a wildcard, which flattens folders': [...START, 'COPY * ./', COPY, 'RUN npm ci'],
  'a cache folder named like the package manager': [...MANIFEST, COPY, 'RUN npm ci --cache /tmp/npm'],
  'a conditional install': [
    ...MANIFEST,
    COPY,
    'RUN if [ -f yarn.lock ]; then yarn --frozen-lockfile; else npm ci; fi'
  ],
  'a stage that only removes yarn': [...START, 'RUN rm -rf /usr/local/bin/yarn /root/.cache/yarn'],
  'no install': [...MANIFEST, 'COPY node_modules node_modules', 'CMD ["npm", "start"]'],
  'an install of a tool': [...START, 'RUN npm install pm2'],
  'an install of another package': [...START, 'COPY web/package.json ./', 'RUN npm ci'],
  'an install through a script': [...MANIFEST, 'COPY install.sh .', '?RUN ./install.sh'],
  'a build context above the app': [...PLAIN, ...START, 'COPY apps/inbound/package.json ./', '?RUN npm ci'],
  'a manifest that the shell moves': [...MANIFEST, '?RUN cp package.json /tmp && cd /tmp && npm ci'],
  ONBUILD: [...START, 'ONBUILD COPY package.json .', '?ONBUILD RUN npm ci']
};

const original = (lines) =>
  lines.filter((line) => !line.startsWith('+')).map((line) => line.replace(/^\?/, ''));
const changed = (lines) => lines.map((line) => line.replace(/^[+?]/, ''));

const home = temporaryFolder('swap-images-');
const tarball = path.join(home, 'jambonz-redis-native-0.8.100.tgz');

function writeFiles(dir, files) {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    fs.writeFileSync(path.join(dir, name), text);
  }
}

/** Runs `swap --vendor` and `swap --undo`, and returns the output and the files after each. */
async function swapAndUndo(files, appFolder = '.') {
  const root = fs.mkdtempSync(path.join(home, 'app-'));
  const app = path.join(root, appFolder);
  writeFiles(root, files);
  writeFiles(app, { 'package.json': JSON.stringify({ dependencies: { [HELPERS]: '^0.8.21' } }) });
  const read = () =>
    Object.fromEntries(
      Object.keys(files).map((name) => [name, fs.readFileSync(path.join(root, name), 'utf8')])
    );
  const { code, stdout, stderr } = await runCommand(['swap', app, '--yes', '--vendor', tarball]);
  assert.equal(code, 0, stderr);
  const swapped = read();
  await runCommand(['swap', app, '--yes', '--vendor', tarball]);
  assert.deepEqual(read(), swapped, 'a second run changes nothing');
  await runCommand(['swap', app, '--yes', '--undo']);
  assert.deepEqual(read(), files, '--undo restores every byte');
  return { output: inOneLine(stdout), swapped };
}

describe('swap --vendor and container images', () => {
  before(() => {
    writeFiles(home, {
      'package/package.json': '{"name":"@jambonz/redis-native"}',
      'package/redis-native.linux-x64-gnu.node': ''
    });
    execFileSync('tar', ['-czf', tarball, '-C', home, 'package']);
  });

  for (const newline of ['\n', '\r\n']) {
    it(`adds or reports the missing COPY in Dockerfiles with ${JSON.stringify(newline)} line ends`, async (t) => {
      const cases = Object.entries(DOCKERFILES).map(([title, lines], i) => ({
        title,
        lines,
        name: `Dockerfile.${i}`
      }));
      const files = Object.fromEntries(cases.map(({ name, lines }) => [name, original(lines).join(newline)]));
      const { output, swapped } = await swapAndUndo({ ...files, 'web/package.json': '{}' });
      for (const { title, lines, name } of cases)
        await t.test(title, () => {
          assert.equal(swapped[name], changed(lines).join(newline));
          const reported = [...output.matchAll(new RegExp(`${name}:(\\d+): check`, 'g'))].map(
            ([, line]) => +line
          );
          const expected = lines.flatMap((line, i) => (line.startsWith('?') ? i + 1 : []));
          assert.deepEqual(reported, expected);
        });
    });
  }

  it('finds Dockerfiles under other names and in subfolders, but not those of other packages', async () => {
    const own = [
      'Containerfile',
      'docker/Dockerfile',
      'deploy/prod/app.dockerfile',
      'Dockerfile-dev',
      '.ci/Dockerfile'
    ];
    const foreign = ['web/Dockerfile', 'node_modules/x/Dockerfile', 'Dockerfile.md'];
    const files = Object.fromEntries([...own, ...foreign].map((name) => [name, original(PLAIN).join('\n')]));
    const { swapped } = await swapAndUndo({ ...files, 'web/package.json': '{}' });
    for (const name of own) assert.equal(swapped[name], changed(PLAIN).join('\n'), name);
    for (const name of foreign) assert.equal(swapped[name], files[name], name);
  });

  it('keeps a file that has the name of a Dockerfile, but is not text', async () => {
    const archive = `Dockerfile\0\0\0\n${original(PLAIN).join('\n')}\n\0\0\0`;
    const { swapped } = await swapAndUndo({ 'Dockerfile.tar': archive });
    assert.equal(swapped['Dockerfile.tar'], archive);
  });

  it('reports the Dockerfile of a monorepo without changing it', async () => {
    const files = { Dockerfile: [...START, 'COPY apps/inbound/package*.json ./', 'RUN npm ci'].join('\n') };
    const { output, swapped } = await swapAndUndo(files, 'apps/inbound');
    assert.match(output, /\.\.\/\.\.\/Dockerfile:3: .*Copy apps\/inbound\/vendor/);
    assert.deepEqual(swapped, files);
  });

  it('adds an exception to each ignore file that excludes the tarball', async () => {
    const excluding = ['*\n!package*.json\n', '**/*.tgz', '/vendor/\r\n', '!vendor\n**\n', 'v[a-z]ndor/*\n'];
    const harmless = ['node_modules\n', '*.tgz\n', '*\n!vendor\n', '# vendor\n', '[\n'];
    const files = { '.dockerignore': excluding[0], '.containerignore': excluding[0] };
    for (const [i, text] of [...excluding, ...harmless].entries())
      Object.assign(files, { [`Dockerfile.${i}`]: '', [`Dockerfile.${i}.dockerignore`]: text });
    const { swapped } = await swapAndUndo(files);
    for (const [name, text] of Object.entries(files))
      assert.equal(
        /^!vendor\/\*\.tgz\s*$/m.test(swapped[name]),
        excluding.includes(text),
        `${name}: ${text}`
      );
  });
});
