'use strict';

// Runs the commands of docs/recovery.md for one node.

const { execFile } = require('node:child_process');
const fs = require('node:fs');
const { promisify } = require('node:util');
const { commandsUnder } = require('../support/docs');
const { AOF, PASSWORD, RDB, end, start } = require('./deployment');

/** @import { Host } from './deployment' */

/**
 * @param {string} heading
 * @returns {string[]} the blocks of commands below it, with this deployment's file names
 */
const blocksOf = (heading) =>
  commandsUnder('docs/recovery.md', heading).map((commands) =>
    commands.replace('RDB=dump.rdb AOF=appendonly.aof', `RDB=${RDB} AOF=${AOF}`)
  );

/**
 * @param {Host} host
 * @returns {string} the page's first block, with the values that an operator adapts
 */
function preparation({ node, sentinel, isHung }) {
  const included = fs.readFileSync(node.config, 'utf8').match(/(?<=^include ).*/gm) ?? [];
  // The operator interrupts a command to a hung node.
  const cli = isHung ? 'false' : `redis-cli -h ${node.host} -p ${node.port}`;
  return blocksOf('Prepare')[0]
    .replace('/var/lib/redis', node.dir)
    .replace('/etc/redis/redis.conf', node.config)
    .replace('/etc/redis/sentinel.conf', sentinel.config)
    .replace("INCLUDED=''", `INCLUDED='${included.join(' ')}'`)
    .replace('the password of the nodes', PASSWORD)
    .replace('redis-cli -h 127.0.0.1 -p 6379', cli);
}

/**
 * Pastes commands into the shell of a host. The servers are children of this process, so it stands in for `systemctl`.
 * @param {Host} host
 * @param {string} commands
 * @returns {Promise<string>} their output
 */
async function paste(host, commands) {
  // Valkey's programs have its name.
  const tools = host.node.binary.replace(/server$/, '');
  let output = '';
  for (const part of commands.split(/^(systemctl .*)\n/m).filter(Boolean)) {
    const [, action, unit] = /^systemctl (start|stop) "\$(NODE|SENTINEL)"$/.exec(part) ?? [];
    if (action) {
      await (action === 'start' ? start : end)(unit === 'NODE' ? host.node : host.sentinel);
      host.isHung &&= !(action === 'stop' && unit === 'NODE');
    } else {
      const script = (preparation(host) + part).replace(/redis-(?=cli |check-rdb )/g, tools);
      // Bash would read the user's .bashrc, because its input is a socket, as under ssh.
      const args = ['--norc', '-c', script];
      const { stdout, stderr } = await promisify(execFile)('bash', args).catch((error) => error);
      output += stdout + stderr;
    }
  }
  return output;
}

/** @type {(hosts: Host[], commands: string) => Promise<string[]>} */
const pasteOnAll = (hosts, commands) => Promise.all(hosts.map((host) => paste(host, commands)));

module.exports = { blocksOf, paste, pasteOnAll };
