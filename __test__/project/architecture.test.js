'use strict';

// ARCHITECTURE.md leads through three commands. V8 knows which functions have run: so these are the files.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { promisify } = require('node:util');
const { startRedis } = require('../../scripts/servers/redis-server');

const ROOT = path.join(__dirname, '../..');
const COMMANDS = {
  get: "client.get('k')",
  multi: "client.multi().set('k', 'v').exec()",
  blpop: "client.blpop('queue', 0.01)"
};
/** Files that only say how a client is at the moment, or what time it is. */
const STATE =
  /^lib\/(?:clock|client\/(?:follow-options|guards|lanes|subscriber|watches)|connection\/native\/.*)\.js$/;

/** @param {number} port @returns {Promise<Record<string, string[]>>} the files of lib/ in which functions have run */
async function filesOf(port) {
  const program = `
    const { Session } = require('node:inspector/promises');
    const { fileURLToPath } = require('node:url');
    const { Redis } = require('.');
    (async () => {
      const client = new Redis(${port});
      const session = new Session();
      session.connect();
      await session.post('Profiler.enable');
      const commands = { ${Object.entries(COMMANDS).map(([name, call]) => `${name}: () => ${call}`)} };
      const found = {};
      for (const [name, run] of Object.entries(commands)) {
        // What is only done once is not what a reader looks for.
        await run();
        await session.post('Profiler.startPreciseCoverage', { callCount: true });
        await session.post('Profiler.takePreciseCoverage');
        await run();
        const { result } = await session.post('Profiler.takePreciseCoverage');
        const used = result.filter(({ functions }) => functions.some(({ ranges }) => ranges[0].count > 0));
        found[name] = used.filter(({ url }) => url.startsWith('file:')).map(({ url }) => fileURLToPath(url));
      }
      client.disconnect();
      console.log(JSON.stringify(found));
    })();`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program], { cwd: ROOT });
  const inLib = (/** @type {string[]} */ files) =>
    files
      .map((file) => path.relative(ROOT, file).split(path.sep).join('/'))
      .filter((file) => file.startsWith('lib/') && !STATE.test(file));
  return Object.fromEntries(Object.entries(JSON.parse(stdout)).map(([name, files]) => [name, inLib(files)]));
}

describe('ARCHITECTURE.md', () => {
  const text = fs.readFileSync(path.join(ROOT, 'ARCHITECTURE.md'), 'utf8');
  const way = text.slice(text.indexOf('## The way of a command'), text.indexOf('## Folders'));
  const named = (/** @type {string} */ part) => new Set(part.match(/lib\/[\w/-]+\.js/g));
  const table = way.slice(0, way.indexOf('`client.multi()'));

  it('names the files that a command passes', async (t) => {
    const server = await startRedis();
    t.after(() => server.stop());
    const files = await filesOf(server.port);
    assert.deepEqual(new Set(files.get), named(table));
    for (const name of ['multi', 'blpop'])
      assert.deepEqual(
        files[name].filter((file) => !named(way).has(file)),
        [],
        name
      );
  });

  it('says that lib/connection knows nothing of lib/client', () => {
    const folder = path.join(ROOT, 'lib/connection');
    for (const file of fs.readdirSync(folder, { recursive: true }).filter((name) => name.endsWith('.js')))
      assert.doesNotMatch(fs.readFileSync(path.join(folder, file), 'utf8'), /\.\.\/client\//, file);
  });

  it('keeps them few and short', () => {
    const files = [...named(table)];
    assert.ok(files.length <= 12, `${files.length} files`);
    for (const file of files) {
      const lines = fs.readFileSync(path.join(ROOT, file), 'utf8').split('\n').length;
      assert.ok(lines <= 350, `${file} has ${lines} lines`);
    }
  });
});
