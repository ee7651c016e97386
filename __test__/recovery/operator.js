'use strict';

// Does what doctor and docs/recovery.md say. It reads only what those commands print, and never the data.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { promisify } = require('node:util');
const { TOOLS_USER } = require('../../scripts/servers/server-config');
const { textOf } = require('../consumers/docs');
const { NAME, NOTICE_MS, PASSWORD, end, start, waitFor } = require('./deployment');

/** @typedef {import('./deployment').Deployment} Deployment */
/** @typedef {import('./deployment').Host} Host */

const SECTIONS = textOf('docs/recovery.md').split(/^##+ /m);

/**
 * @param {string} heading the beginning of one
 * @returns {string[]} the blocks of commands below it
 */
function blocksOf(heading) {
  const section = SECTIONS.find((text) => text.startsWith(heading)) ?? assert.fail(heading);
  return [...section.matchAll(/^```\n(.*?)^```$/gms)].map(([, commands]) => commands);
}

/**
 * @param {Host} host
 * @returns {string} the page's first block, with the values that an operator adapts
 */
function preparation({ node, sentinel }) {
  // Valkey's programs have its name.
  const tools = node.binary.replace(/server$/, '');
  return blocksOf('Prepare')[0]
    .replace('/var/lib/redis', node.dir)
    .replace('/etc/redis/redis.conf', node.config)
    .replace('/etc/redis/sentinel.conf', sentinel.config)
    .replace('the password of the nodes', PASSWORD)
    .replace('redis-cli -p 6379', `${tools}cli -p ${node.port}`)
    .concat(`redis-check-rdb() { ${tools}check-rdb "$@"; }\n`);
}

/**
 * Pastes commands into the shell of a host. The servers are children of this process, so it stands in for `systemctl`.
 * @param {Host} host
 * @param {string} commands
 * @returns {Promise<string>} their output
 */
async function paste(host, commands) {
  let output = '';
  for (const part of commands.split(/^(systemctl .*|cli SAVE)\n/m).filter(Boolean)) {
    const [, action, unit] = /^systemctl (start|stop) "\$(NODE|SENTINEL)"$/.exec(part) ?? [];
    if (action) {
      await (action === 'start' ? start : end)(unit === 'NODE' ? host.node : host.sentinel);
      host.isHung &&= unit !== 'NODE';
    } else if (!(host.isHung && part === 'cli SAVE')) {
      const shell = promisify(execFile)('bash', ['-c', preparation(host) + part]);
      output += (await shell.catch((error) => error)).stdout;
    }
  }
  return output;
}

/** @type {(hosts: Host[], commands: string) => Promise<string[]>} */
const pasteOnAll = (hosts, commands) => Promise.all(hosts.map((host) => paste(host, commands)));

/**
 * Waits for a node's link, and corrects its password if its log complains.
 * @param {Host} host
 * @param {() => Promise<boolean>} isReady
 */
const awaitNode = ({ name, node }, isReady) =>
  waitFor(`the node of ${name} is not ready`, async () => {
    if (await isReady()) return undefined;
    const file = fs.readFileSync(node.config, 'utf8');
    if (/Unable to AUTH to/i.test(node.logTail()) && file.includes('"wrong"')) {
      await end(node);
      fs.writeFileSync(node.config, file.replace('"wrong"', TOOLS_USER.password));
      await start(node);
    }
    return node.logTail();
  });

/**
 * Steps 6 and 7.
 * @param {Host[]} hosts
 * @param {Host} chosen
 */
async function startServers(hosts, chosen) {
  const [startNode, showLink] = blocksOf('6.')[0].split(/(?<=\n)/);
  for (const host of [chosen, ...hosts.filter((other) => other !== chosen)]) {
    await paste(host, startNode);
    const wanted = host === chosen ? 'role:master' : 'master_link_status:up';
    await awaitNode(host, async () => (await paste(host, showLink)).includes(wanted));
  }
  await pasteOnAll(hosts, blocksOf('7.')[0]);
}

/**
 * Steps 5 to 7.
 * @param {Host[]} hosts
 * @param {Host} chosen
 */
async function startWithMaster(hosts, chosen) {
  const [rename, follow] = blocksOf('5.');
  const address = `${chosen.node.host} ${chosen.node.port}`;
  for (const host of hosts) {
    const commands = rename.replace('10.0.0.12 6379', address) + (host === chosen ? '' : follow);
    assert.equal(await paste(host, commands), `sentinel monitor ${NAME} ${address} 2\n`);
  }
  await startServers(hosts, chosen);
}

/** @param {Deployment} deployment */
async function followPage({ hosts }) {
  try {
    for (const step of ['1.', '2.', '3.']) await pasteOnAll(hosts, blocksOf(step)[0]);
    for (const { node } of hosts) assert.equal(copiesOf(node.dir).length, 2, 'the data is copied twice');
  } finally {
    for (const copy of hosts.flatMap(({ node }) => copiesOf(node.dir))) fs.rmSync(copy, { recursive: true });
  }

  const outputs = await pasteOnAll(hosts, blocksOf('4.')[0]);
  const marks = outputs.map((text) => /repl-offset = '(\d+)'/.exec(text)?.[1] ?? text);
  const [highest] = marks.toSorted((a, b) => b.localeCompare(a, 'en', { numeric: true }));
  await startWithMaster(hosts, hosts[marks.indexOf(highest)]);
}

/** @param {string} folder */
const copiesOf = (folder) =>
  fs
    .readdirSync(path.dirname(folder))
    .map((name) => path.join(path.dirname(folder), name))
    .filter((other) => other.startsWith(`${folder}.`));

/**
 * Waits for the promotion, or requests it, and then starts the other servers.
 * @param {Deployment} deployment
 * @param {string} advice
 */
async function followPromotion(deployment, advice) {
  const { hosts, runningSentinels } = deployment;
  const [, command, port] = /(SENTINEL FAILOVER \S+) on Sentinel [\d.]+:(\d+)/.exec(advice) ?? [];
  const leader = runningSentinels.find((sentinel) => sentinel.port === Number(port));
  const witness = leader ?? runningSentinels[0];

  // This only shortens the wait.
  await deployment.setDownAfter(NOTICE_MS);
  await waitFor('no replica is promoted', async () => {
    if (deployment.replyingNodes.includes(await deployment.masterOf(witness))) return undefined;
    await leader?.cli(...command.split(' '));
    return 'the Sentinel names the old master';
  });
  await deployment.setDownAfter();

  const master = await deployment.masterOf(witness);
  for (const host of hosts) {
    host.node.resume();
    host.isHung = false;
    await Promise.all([start(host.node), start(host.sentinel)]);
  }
  await deployment.setDownAfter();
  for (const host of hosts.filter(({ node }) => node !== master))
    await awaitNode(host, async () => !(await deployment.whyNotFollowed(master, [host.node])));
}

module.exports = { followPage, followPromotion, startServers };
