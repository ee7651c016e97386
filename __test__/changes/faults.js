'use strict';

// Lets one step of a command fail. A step is the first Redis command of its kind.

const { setTimeout: sleep } = require('node:timers/promises');

/** Longer than a write pause, and than the deadline of a command. */
const STALL_MS = 4000;

/** Each fault gets the command's process and the server. `ended` resolves when the server works again. */
const FAULTS = {
  'request lost': () => ({ verdict: 'request lost' }),
  'reply lost': () => ({ verdict: 'reply lost' }),
  stall(_, server) {
    server.pause();
    return { ended: sleep(STALL_MS).then(() => server.resume()) };
  },
  SIGINT: (child) => void child.kill('SIGINT'),
  SIGKILL: (child) => void child.kill('SIGKILL'),
  'closed pipe': (child) => void child.stdout.destroy()
};

/** @param {string} command @returns {string} the command without the arguments that differ between runs */
function kindOf(command) {
  if (/^acl setuser \S+ resetpass/.test(command)) return `remove passwords of ${command.split(' ')[2]}`;
  if (/^acl setuser \S+ #/.test(command)) return 'restore passwords';
  return /^(?:config set |acl |client |config |sentinel )?\S+/.exec(command)[0];
}

class FailingStep {
  /** @type {string | undefined} the step that has failed, if the command has reached it */
  failed;
  /** @type {Promise<void> | undefined} */
  ended;
  #seen = new Set();

  /**
   * @param {keyof typeof FAULTS} fault
   * @param {string | number} step its name, or its position from 1
   */
  constructor(fault, step) {
    this.fault = fault;
    this.step = step;
  }

  /** @returns {string | undefined} what the proxy should do */
  reach(name, child, server) {
    this.#seen.add(name);
    if (this.failed || (this.step !== name && this.step !== this.#seen.size)) return undefined;

    this.failed = name;
    const { verdict, ended } = FAULTS[this.fault](child, server) ?? {};
    this.ended = ended;
    return verdict;
  }
}

module.exports = { FAULTS, FailingStep, kindOf };
