'use strict';

const assert = require('node:assert/strict');
const { table } = require('./differences-table');

/**
 * What `client` does otherwise than ioredis 5, on purpose. Run this file to print the table of docs/compatibility.md. Each id is
 * shown by a scenario of the conformance suite that names it, or by the test file under `test`.
 */
const CLIENT_DIFFERENCES = [
  {
    id: 'errors-say-more',
    theirs:
      'client errors are plain `Error`s; some server errors (in a transaction) do not name their command',
    ours: 'each has a class, a `code` and `command.name`',
    why: 'the logged error alone shows what failed'
  },
  {
    id: 'transaction-hashes',
    theirs:
      'after `multi({ pipeline: false })`, `exec()` gives hashes as lists, no Buffers, and applies no transformers; `execBuffer()` gives bare values',
    ours: 'each reply has the form that it has in any other transaction',
    why: 'a command should always return the same type'
  },
  {
    id: 'transaction-in-one-piece',
    theirs:
      'after `multi({ pipeline: false })`, each command is sent when it is called, and rejects when it cannot be queued',
    ours: 'the transaction is sent by `exec()`, whose error has the causes as `previousErrors`',
    why: 'half of it could be lost with the connection'
  },
  {
    id: 'transaction-callbacks',
    theirs: 'the callback of a command in `multi()` receives `QUEUED`',
    ours: 'the reply of the command, as in a pipeline',
    why: '`QUEUED` is of no use to the caller'
  },
  {
    id: 'transaction-used-again',
    theirs: 'a second `exec()` of the same `multi()` repeats the first commands, beside the new ones',
    ours: 'only the new ones are executed',
    why: 'adding a command should not repeat the others'
  },
  {
    id: 'transaction-send-command',
    theirs: 'an overridden `sendCommand()` is also called for each command of a transaction',
    ours: 'only for commands and pipelines',
    why: 'a transaction is sent in one piece, or not at all'
  },
  {
    id: 'errors-end-no-process',
    theirs: 'a command that fails ends the process if nobody handles its promise',
    ours: 'its error is an `error` event, or a line on standard error if nobody listens',
    why: 'a failed write in a timer must not end all telephone calls',
    test: 'client/endings.test.js'
  },
  {
    id: 'subscriber-ping',
    theirs: "`ping()` answers `['pong', '']` in subscriber mode",
    ours: "`'PONG'`, as always",
    why: 'health checks compare the answer'
  },
  {
    id: 'monitor-unescaped',
    theirs: '`monitor` events have escaped arguments: `\\n`, `\\x01`',
    ours: 'the arguments as they were sent',
    why: 'a backslash and an `n` differ from a line break'
  },
  {
    id: 'errors-own-words',
    theirs:
      "`Command timed out`, `Stream isn't writeable ...`, `Reached the max retries per request limit ...`",
    ours: 'which command failed, whether it was executed, and why',
    why: 'that decides what may be done next; programs read `code` and `executed`'
  },
  {
    id: 'connect-says-why',
    theirs: '`connect()` always rejects with `Connection is closed.`',
    ours: 'with the error of the attempt',
    why: 'a wrong password needs another reaction than a server that is down'
  },
  {
    id: 'errors-keep-secrets',
    theirs: '`command.args` holds the arguments of the command that failed',
    ours: '`command` has only the name',
    why: 'errors are logged, and arguments may be passwords, tokens or personal data',
    test: 'client/secrets.test.js'
  },
  {
    id: 'transaction-scripts-recovered',
    theirs:
      'a script in a transaction fails with `NOSCRIPT` if the server does not have it any more (restart, failover)',
    ours: "the script's text is sent, and the transaction works",
    why: 'the other commands of the transaction were executed without it'
  },
  {
    id: 'internals-hidden',
    theirs: '`connector`, `stream`, `condition`, `commandQueue` and `offlineQueue` are accessible',
    ours: 'they do not exist; `health()` has `node`, `inFlight` and `waiting`',
    why: 'the connections are native, and there may be several'
  },
  {
    id: 'bytes-stay-bytes',
    theirs:
      'of typed arrays only a `Buffer` is sent as its bytes; a `Uint8Array` becomes a text such as `65,66`',
    ours: 'any typed array and any `DataView` is sent as its bytes',
    why: '`fetch` and web streams return audio as `Uint8Array`, and a list of numbers as text is useless'
  }
];

/**
 * What this package should write where ioredis writes `model`. Fails where a difference is none any more.
 * @param {any[]} model the transcript of ioredis
 * @param {string | undefined} id of the difference
 * @param {any} ours the transcript of this package, or a function that makes it of ioredis'
 */
function expectedFrom(model, id, ours) {
  if (id === undefined) return model;
  assert.ok(
    CLIENT_DIFFERENCES.some((difference) => difference.id === id),
    `${id} is not in the table of differences`
  );
  const expected = typeof ours === 'function' ? ours(model) : ours;
  assert.notDeepEqual(model, expected, `${id} makes no difference here any more`);
  return expected;
}

const toMarkdown = () => table('ioredis', CLIENT_DIFFERENCES);

module.exports = { CLIENT_DIFFERENCES, expectedFrom, toMarkdown };

if (require.main === module) console.log(toMarkdown());
