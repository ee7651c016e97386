'use strict';

// The container of a Redis image, for machines without a Docker engine: its folders, its user, and the command of a compose
// file. Linux makes it from the programs of this machine.

const { spawn, spawnSync } = require('node:child_process');
const path = require('node:path');
const { adopt } = require('../../scripts/servers/child-registry');

/** Of the official images. */
const USER = 999;

/** What the image has, and what Docker makes: a volume has the owner of the image's folder, or else it belongs to root. */
const SCRIPT = `
set -e
root=$1 binary=$2 folder=$3 volumes=$4 tmpfs=$5 command=$6
mount -t tmpfs tmpfs "$root"
mkdir -p "$root/image" "$root/etc" "$root/data" "$root/dev" "$root/proc" "$root/usr"
chown ${USER}:${USER} "$root/data"
for name in bin sbin lib lib64; do
  if [ -L /$name ]; then cp -P /$name "$root/$name"; elif [ -d /$name ]; then mkdir "$root/$name"; mount --bind /$name "$root/$name"; fi
done
for name in usr dev proc; do mount --rbind /$name "$root/$name"; done
cp "$binary" "$root/image/redis-server"
ln -s redis-server "$root/image/redis-sentinel"
for volume in $volumes; do
  mkdir -p "$root/\${volume#*:}"
  case $volume in ./*) mount --bind "$folder/\${volume%%:*}" "$root/\${volume#*:}";; esac
done
for place in $tmpfs; do mkdir -p "$root/$place"; chmod 1777 "$root/$place"; done
exec chroot --userspec=${USER}:${USER} --groups= "$root" /usr/bin/env -i PATH=/image:/usr/bin:/bin $command
`;

/** Set where there is a Docker engine, which then runs the real image. */
const { REAL_IMAGES } = process.env;

/** Why it cannot be done here, if so. */
const noImage =
  (process.getuid?.() !== 0 || spawnSync('unshare', ['--mount', 'true']).status !== 0) &&
  'only root may make a container';

/**
 * @param {string} name of a service
 * @param {{command: string, volumes: string[], tmpfs?: string | string[]}} service as the compose file has it
 * @param {{root: string, folder: string, binary: string}} place `root`: an empty folder; `folder`: what the compose file is in
 * @returns {{process: import('node:child_process').ChildProcess, stop: () => void}}
 */
function startService(name, { command, volumes, tmpfs = [] }, { root, folder, binary }) {
  const compose = ['compose', '--project-name', path.basename(folder).toLowerCase()];
  const args = [root, binary, folder, volumes.join(' '), [tmpfs].flat().join(' '), command];
  const [program, ...words] = REAL_IMAGES
    ? ['docker', ...compose, 'up', '--no-log-prefix', name]
    : ['unshare', '--mount', 'sh', '-c', SCRIPT, 'sh', ...args];
  const child = spawn(program, words, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
  adopt(child);
  const stop = () => {
    if (REAL_IMAGES) spawnSync('docker', [...compose, 'down', '--volumes'], { cwd: folder });
    child.kill('SIGKILL');
  };
  return { process: child, stop };
}

module.exports = { USER, noImage, startService };
