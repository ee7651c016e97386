#!/bin/bash
# PID 1 of a test site: four servers and a host for apps on a private network. It runs until stdin closes.
# Each host has its own root folder in memory, so nothing is installed on this machine.
# Arguments: the repository and the folder of Node.js, which all hosts share.
set -eu

if [ "$1" = --machine ]; then
  root=$SITE/root
  mount -t tmpfs -o mode=755 tmpfs "$root"
  cd "$root"
  mkdir -p etc/ssl etc/systemd/system var/lib run tmp home/operator opt/bin host-root
  chmod 1777 tmp
  for name in bin sbin lib lib64; do [ ! -e /$name ] || ln -s usr/$name $name; done
  for folder in /usr /dev /proc /etc/alternatives "${@:3}"; do mount --mkdir --rbind "$folder" ".$folder"; done
  # The hosts have no public CA certificates, because each `openssl x509` would spend most of its time reading them.
  [ ! -f /etc/ssl/openssl.cnf ] || cp /etc/ssl/openssl.cnf etc/ssl
  # Without this file, each program would search dozens of folders for its libraries.
  [ ! -f /etc/ld.so.cache ] || cp /etc/ld.so.cache etc
  mount --mkdir --bind "$SITE" ".$SITE"
  # Only root may enter the cache's folders, so their subfolders are mounted.
  for part in bin lib; do
    mount --mkdir --bind "$OLDER/$part" opt/older/$part
    mount --mkdir --bind "$NEWER/$part" opt/newer/$part
  done
  ln -s /opt/older run/installed
  ln -s /run/installed/bin/{redis,valkey}-{server,cli,check-rdb} opt/bin
  # The Node.js of the tests replaces the system's, which may be too old.
  ln -s "$4/node" opt/bin
  # The operator is root, so sudo only has to run its arguments.
  printf '#!/bin/sh\nexec "$@"\n' >opt/bin/sudo
  chmod 755 opt/bin/sudo
  for name in ssh systemctl journalctl docker apt-get apt-cache dpkg dpkg-query; do ln -s "${0%/*}/stand-in.sh" opt/bin/$name; done
  mount -t overlay -o lowerdir=opt/bin:/usr/bin overlay usr/bin
  printf '%s::/:\n' root:x:0:0 redis:x:990:990 valkey:x:991:991 haproxy:x:992:992 >etc/passwd
  printf '%s:\n' root:x:0 redis:x:990 valkey:x:991 haproxy:x:992 >etc/group
  for n in 11 12 13; do echo "10.0.0.$n redis$n.test"; done >etc/hosts
  ip link add eth0 type veth peer name "to$2" netns 1
  nsenter --target 1 --net ip link set "to$2" master lan up
  ip address add "10.0.0.$2/24" dev eth0
  ip link set eth0 up
  ip link set lo up
  pivot_root . host-root
  echo $$ | tee "$SITE/redis$2.test.pid" >"$SITE/10.0.0.$2.pid"
  exec sleep infinity
fi

mkdir "$SITE/root"
ip link add lan up type bridge
for n in 11 12 13 14 5; do
  unshare --net --mount "$0" --machine $n "$@" &
  until [ -s "$SITE/10.0.0.$n.pid" ]; do kill -0 $! || exit 1; sleep 0.05; done
done
echo ready
cat
