'use strict';

const fs = require('node:fs');
const { ensureBuilt } = require('../../scripts/build');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { ALL, runSeries } = require('../chaos/series');

const USAGE = `usage: npm run soak -- [options]
  --minutes N   start new faults for this long (default 1)
  --seed S      seed for the order of the faults (default: from the clock; printed in the result)
  --rate N      writes per second of each of 20 writers (default 50)
  --faults A,B  run only the faults with these ids (default: all)
  --write DIR   also write the result to DIR/soak.json

Runs the faults of npm run chaos and five minor ones in random order, each on new servers.
Exits with 0 if every command got a reply, no write was duplicated or executed out of order,
writes were lost only in unplanned failovers and reported there, and no read was stale
unless such a failover had lost writes.`;

const text = (value) => ({ type: 'string', default: value });
const numbers = { minutes: text('1'), seed: text(`${Date.now() % 1e6}`), rate: text('50') };
const { values } = readArguments(USAGE, { options: { ...numbers, faults: text(''), write: text('') } });
const [minutes, seed, rate] = [values.minutes, values.seed, values.rate].map(Number);
if (!(minutes > 0)) refuse(USAGE, `--minutes must be more than 0, not "${values.minutes}"`);
if (!Number.isInteger(seed)) refuse(USAGE, `--seed must be a whole number, not "${values.seed}"`);
if (!(rate >= 1)) refuse(USAGE, `--rate must be at least 1, not "${values.rate}"`);

async function soak() {
  const server = await findRedis();
  const [redis, tls] = [`${server.flavour} ${server.version}`, await supportsTls(server.server)];
  const possible = ALL.filter(({ unless }) => !unless?.({ ...server, tls }));
  const named = (id) => possible.find((one) => one.id === id) ?? refuse(USAGE, `no fault ${id} on ${redis}`);
  const chosen = values.faults ? values.faults.split(',').map(named) : possible;
  await ensureBuilt();
  const result = await runSeries(chosen, { minutes, seed, rate }, console.error);
  const json = `${JSON.stringify({ ...result, redis }, null, 1)}\n`;
  process.stdout.write(json);
  if (values.write) {
    fs.mkdirSync(values.write, { recursive: true });
    fs.writeFileSync(`${values.write}/soak.json`, json);
  }
  process.exitCode = result.ok ? 0 : 1;
}

soak();
