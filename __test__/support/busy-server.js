'use strict';

// Two ways to keep a server busy. A script cannot wait for TIME, which Redis 8 and Valkey stop until they reply BUSY.

const { isServerOlderThan } = require('./server-version');

/** @param {number} ms @returns {string} a script that uses this much CPU time, and returns `done` */
const slowScript = (ms) => `
  local function used()
    local system, user = redis.call('INFO', 'cpu'):match('used_cpu_sys:(%S+)%s+used_cpu_user:(%S+)')
    return (system + user) * 1000
  end
  local start = used()
  while used() - start < ${ms} do end
  return 'done'`;

/** @returns {Promise<string[]>} the settings that allow DEBUG, which servers before Redis 7 do by default */
async function allowDebug() {
  return (await isServerOlderThan('7')) ? [] : ['enable-debug-command yes'];
}

module.exports = { allowDebug, slowScript };
