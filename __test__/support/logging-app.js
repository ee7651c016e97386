'use strict';

const { spawn } = require('node:child_process');
const path = require('node:path');
const { pollUntilNo } = require('../../scripts/servers/poll');

const ROOT = path.join(__dirname, '..', '..');

/**
 * An app that writes every 200 ms and logs in the format of pino. It needs explicit variables, because the
 * default address may be the developer's own Redis.
 */
const APP = `
  const print = (level) => (first, text) => {
    const fields = typeof first === 'string' ? { msg: first } : { ...first, message: first.message, msg: text };
    process.stdout.write(JSON.stringify({ level, ...fields }) + '\\n');
  };
  const logger = { debug() {}, info: print('info'), error: print('error') };
  const { addKey } = require(${JSON.stringify(ROOT)})({}, logger);
  const isTold = Object.keys(process.env).some((name) => name.includes('JAMBONES'));
  setInterval(() => isTold && addKey('key', 'value'), 200);
`;

class LoggingApp {
  /** @param {Record<string, string>} env the jambonz variables of the app */
  constructor(env) {
    const inherited = Object.entries(process.env).filter(([name]) => !name.includes('JAMBONES'));
    this.output = '';
    this.child = spawn(process.execPath, ['-e', APP], {
      env: { ...Object.fromEntries(inherited), NODE_ENV: 'production', ...env },
      stdio: ['ignore', 'pipe', 'pipe']
    });
    for (const stream of [this.child.stdout, this.child.stderr])
      stream.on('data', (text) => {
        this.output += text;
      });
  }

  /**
   * Returns the lines with these levels, or all lines if no level is given.
   * @param {...string} levels
   */
  lines(...levels) {
    const wanted = levels.map((level) => `{"level":"${level}"`);
    return this.output
      .split('\n')
      .filter((line) => levels.length === 0 || wanted.some((start) => line.startsWith(start)));
  }

  /**
   * Waits for a line.
   * @param {RegExp} pattern
   * @param {...string} levels
   * @returns {Promise<string>}
   */
  async line(pattern, ...levels) {
    const find = () => this.lines(...levels).find((line) => pattern.test(line));
    await pollUntilNo(async () => (find() === undefined ? `only\n${this.output}` : undefined), {
      timeout: 30_000,
      what: `no line has ${pattern}`
    });
    return /** @type {string} */ (find());
  }
}

/**
 * @param {import('node:test').TestContext} t stops the app after the test
 * @param {Record<string, string>} env
 */
function startApp(t, env) {
  const app = new LoggingApp(env);
  t.after(() => app.child.kill('SIGKILL'));
  return app;
}

module.exports = { startApp };
