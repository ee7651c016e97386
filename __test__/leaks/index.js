'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { findLeaks, findLeakIn } = require('./run');
const { STREAM_BOUND, streamAll } = require('./streams');

const USAGE = `usage: npm run leaks -- [--count N] [--rounds N]
       npm run leaks -- --reconnects N | --failovers N [--rounds N] | --stream MEGABYTES
  --count N        commands per round (default 20,000; slow cases run fewer)
  --rounds N       measured rounds, an even number (default 20)
  --reconnects N   instead, drop one client's connection N times with commands in flight
  --failovers N    instead, run N planned failovers under one client
  --stream N       instead, send N MB of messages and replies to a slow consumer
Prints how many bytes the process grew between the first and the second half of the rounds.
With --stream, prints its peak memory.`;

/** @param {number} bytes */
const kilobytes = (bytes) => `${(bytes / 1024).toFixed(0).padStart(8)} kB`;

/** @param {number} megabytes */
async function streams(megabytes) {
  const all = await streamAll({ megabytes }, ({ kind, bytes, pauses, before, peak }) => {
    const [taken, ...memory] = [bytes / 2 ** 20, before, peak].map((number) => number.toFixed(0));
    process.stdout.write(
      `${kind.padEnd(28)} ${taken} MB received; memory ${memory[0]} MB before, ${memory[1]} MB at most; reading paused ${pauses.count} times\n`
    );
  });
  if (all.some(({ before, peak }) => peak - before > STREAM_BOUND)) process.exitCode = 1;
}

/** @param {import('./run').Finding} finding */
function show({ family, heap, external, rss, commands, leaks }) {
  const sizes = [heap, external, rss].map(kilobytes).join(' ');
  process.stdout.write(
    `${family.padEnd(28)} ${String(commands).padStart(10)} ${sizes}${leaks ? '  GROWS' : ''}\n`
  );
  if (leaks) process.exitCode = 1;
}

function readFlags() {
  const { values } = readArguments(USAGE, {
    options: {
      stream: { type: 'string' },
      reconnects: { type: 'string' },
      failovers: { type: 'string' },
      count: { type: 'string', default: '20000' },
      rounds: { type: 'string', default: '20' }
    }
  });
  const { stream, reconnects, failovers, count, rounds } = values;
  const given = [stream, reconnects, failovers, count].filter((value) => value !== undefined);
  if (!given.every((value) => Number(value) >= 1)) refuse(USAGE, 'each N must be a number of at least 1');
  if (!(Number(rounds) >= 2 && Number(rounds) % 2 === 0))
    refuse(USAGE, `--rounds must be an even number, not "${rounds}"`);
  return { ...values, rounds: Number(rounds), count: Number(count) };
}

async function main() {
  const { stream, reconnects, failovers, count, rounds } = readFlags();
  await ensureBuilt();
  if (stream) return streams(Number(stream));
  process.stdout.write(`${'family'.padEnd(28)}   commands        heap    external         RSS\n`);
  if (reconnects) show(await findLeakIn('reconnects', { rounds, total: Number(reconnects) }));
  if (failovers) show(await findLeakIn('failovers', { rounds, total: Number(failovers) }));
  if (!reconnects && !failovers) await findLeaks({ rounds, count }, show);
}

main().catch((error) => {
  process.stderr.write(`${error.stack}\n`);
  process.exitCode = 1;
});
