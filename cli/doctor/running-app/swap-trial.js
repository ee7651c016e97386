'use strict';

// A variable that realtimedb-helpers ignores, or reads differently, may stop a working app once it is swapped.

const { isDeepStrictEqual } = require('node:util');
const { collectClient } = require('../../facts/client');
const { readConfiguration } = require('../../connection/configuration');
const { TIMEOUT_MS } = require('../../connection/dial');

/** TLS about doubles the round trips of a connection. */
const SLOWDOWN = 3;

/**
 * Connects as the app would after the swap.
 * @param {import('.').RunningApp} app which is connected
 * @param {import('../../facts/types').Facts} facts collected with the variables as the app reads them now
 * @returns {Promise<import('../../facts/types').AppLibrary['swapProblem']>}
 */
async function trySwap({ variables, variablesAfterSwap, library }, { client }) {
  const readyAfter = client?.readyAfter;
  // If doctor itself cannot connect, other findings say why.
  if (!library || readyAfter === undefined || isDeepStrictEqual(variables, variablesAfterSwap))
    return undefined;

  const { options, facts } = readConfiguration(variablesAfterSwap);
  const reason = options
    ? (await collectClient(options, TIMEOUT_MS + SLOWDOWN * Math.round(readyAfter))).error?.message
    : facts.problems[0].message;
  if (reason === undefined) return undefined;

  const invalid = facts.problems.map(({ variable }) => variable);
  return { reason, variables: [...new Set([...invalid, ...library.ignored, ...library.unusable])] };
}

module.exports = { trySwap };
