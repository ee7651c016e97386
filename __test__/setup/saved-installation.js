'use strict';

// Copies a new installation to the hosts of another site, which is much cheaper than `setup` and `servers.sh install`.
//
// The copy has the installed files, but no data files. So, as in a first installation, the master starts empty and gets
// a new replication id, and each replica makes a full synchronization.

const fs = require('node:fs');
const path = require('node:path');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const APPS_HOST = '10.0.0.5';
const INSTALLED = '/etc/jambonz-redis';

/**
 * @param {string[]} servers the master comes first
 * @returns {Promise<{folder: string, servers: string[]}>} the folder has an archive for each host
 */
async function saveInstallation(site, servers) {
  await site.sh(`mkdir $SITE/saved
    for host in ${APPS_HOST} ${servers.join(' ')}; do
      ssh $host tar -cPf $SITE/saved/$host ${INSTALLED} /etc/systemd/system $HOME
    done`);

  const folder = temporaryFolder('saved-installation-');
  fs.cpSync(path.join(site.folder, 'saved'), folder, { recursive: true });
  return { folder, servers };
}

async function restoreFiles(site, { folder }) {
  fs.cpSync(folder, path.join(site.folder, 'saved'), { recursive: true });
  await site.sh('for host in $(ls saved); do ssh $host tar -xPf $SITE/saved/$host; done');
}

/** Starts the nodes and the Sentinels, and waits until all have joined. It needs the shell function `cli`. */
async function startServers(site, { servers }) {
  const [master, ...replicas] = servers;
  const onEach = (command) => site.sh(servers.map((host) => `ssh ${host} '${command}'`).join('\n'));
  const start = (service, unit) =>
    onEach(`cd ${INSTALLED}
      if [ -f compose.yaml ]; then docker compose up --detach ${service}; else systemctl start ${unit}; fi`);

  // A Sentinel that saw a replica during its synchronization would keep that view for some seconds.
  await start('redis', 'redis-node');
  for (const host of replicas) await site.until(`cli -h ${host} role`, / connected /);
  await start('sentinel', 'redis-watch');

  // The Sentinels' messages raise the offsets. To servers.sh, a replica with the offset 0 or 1 has no data.
  await site.until(`cli -h ${master} role`, /^master \d+(?: \S+ 6379 \d{2,}){2}$/);

  // `servers.sh install` ends with the same check.
  const addresses = servers.map((host) => `${host}:6379 ${host}:26379`).join(' ');
  await onEach(`sh ${INSTALLED}/server.sh check-replies 40 ${addresses}`);
}

module.exports = { restoreFiles, saveInstallation, startServers };
