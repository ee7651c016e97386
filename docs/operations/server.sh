#!/bin/sh
# Installs, starts and stops the data node and the Sentinel of this server, with Docker Compose or systemd. As root:
#   install          copies this folder to /etc/jambonz-redis, unless it is there, and starts both
#   stop             stops both, also after a reboot; deletes nothing
#   restart          with the version that is installed, or that compose.yaml names
#   backup           keeps both configuration files, which an older version cannot read once a newer one has run
#   restore          restarts a replica with those files and without data, which it copies from its master
#   stop-sentinel
#   start-sentinel   with or without TLS, as the data node replicates
set -eu
FOLDER=/etc/jambonz-redis
PROGRAM=/usr/bin/redis-server
ACCOUNT=redis
# Of the Redis that this deployment takes over from, if there is one.
VERSION=
# How far the ports for TLS are above those for plain text, where there are both.
TLS_ABOVE=100
cd "$(dirname "$0")"

fail() {
  echo "$*" >&2
  exit 1
}

control() { # start|stop redis|sentinel
  [ "$2" = redis ] && unit=redis-node || unit=redis-watch
  if [ -f compose.yaml ]; then
    if [ "$1" = start ]; then docker compose up --detach "$2"; else docker compose stop "$2"; fi
  elif [ "$1" = start ]; then
    systemctl enable --quiet --now $unit
  else
    systemctl disable --quiet --now $unit
  fi
}

both() {
  control "$1" redis
  control "$1" sentinel
}

provide_program() {
  package=$(basename $PROGRAM)
  if [ ! -x $PROGRAM ]; then
    command -v apt-get >/dev/null || fail "Install $PROGRAM first, without starting its service."
    apt-get update
    apt-get install --yes "$package"
    # The package starts a server of its own.
    systemctl disable --now "$package"
  fi
  found=$($PROGRAM --version | sed 's/.* v=\([0-9]*\.[0-9]*\).*/\1/')
  [ "$found" = "${VERSION:-$found}" ] ||
    fail "$PROGRAM has version $found, the Redis in use $VERSION. Install $VERSION, or use setup --compose."
}

copy() {
  if [ -f compose.yaml ]; then
    docker compose pull --quiet
    ACCOUNT=999
  else
    provide_program
    install -m 644 redis-node.service redis-watch.service /etc/systemd/system
    systemctl daemon-reload
  fi
  install -d -m 755 $FOLDER
  cp -R ./* $FOLDER
  chown -R $ACCOUNT $FOLDER/redis $FOLDER/sentinel
}

restore() {
  [ -f redis/redis.conf.backup ] || fail "There is no backup."
  # A master that starts without data empties its replicas.
  master=$(grep '^replicaof ' redis/redis.conf) || fail "This node is the master. Run redis-native failover first."
  both stop
  { grep -v '^replicaof ' redis/redis.conf.backup && echo "$master"; } >redis/redis.conf
  cat sentinel/sentinel.conf.backup >sentinel/sentinel.conf
  if [ -f compose.yaml ]; then docker compose down --volumes; else rm -rf /var/lib/redis-node/*; fi
  both start
}

tls_of() {
  grep -q '^tls-replication yes' "$1" && echo yes || echo no
}

# A Sentinel cannot change to TLS while it runs, and its file has the ports of all that it knows.
align_sentinel() {
  tls=$(tls_of redis/redis.conf)
  [ "$tls" != "$(tls_of sentinel/sentinel.conf)" ] || return 0
  control stop sentinel
  text=$(awk -v tls="$tls" -v above=$TLS_ABOVE '
    BEGIN { by = tls == "yes" ? above : -above }
    /^(port|tls-replication) / { next }
    /^tls-port / { print "port", (tls == "yes" ? 0 : $2 - above); print "tls-replication", tls }
    /^sentinel announce-port / { $3 += by }
    /^sentinel (monitor|known-replica|known-sentinel) / { $5 += by }
    { print }' sentinel/sentinel.conf)
  printf '%s\n' "$text" >sentinel/sentinel.conf
}

[ "$(id -u)" = 0 ] || fail "Run this as root."
if [ "${1:-}" = install ]; then
  [ -d $FOLDER/redis ] || copy
  cmp -s redis/tls/ca.crt $FOLDER/redis/tls/ca.crt || fail "$FOLDER has another deployment. Stop that one, and move its folder away."
fi
cd $FOLDER
case ${1:-} in
install) both start ;;
stop) both stop ;;
restart)
  [ ! -f compose.yaml ] || docker compose pull --quiet
  both stop
  both start
  ;;
backup) for file in redis/redis.conf sentinel/sentinel.conf; do cp -p $file $file.backup; done ;;
restore) restore ;;
stop-sentinel) control stop sentinel ;;
start-sentinel)
  align_sentinel
  control start sentinel
  ;;
*) fail "usage: server.sh install|stop|restart|backup|restore|stop-sentinel|start-sentinel" ;;
esac
