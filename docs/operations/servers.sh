#!/bin/sh
# Runs server.sh on all servers, or on those that are named: ./servers.sh ACTION [SERVER...]
# It needs ssh, and sudo without a password. User names and keys belong in ~/.ssh/config.
set -eu
SERVERS='10.0.0.11 10.0.0.12 10.0.0.13'
cd "$(dirname "$0")"
action=${1:?usage: servers.sh install|stop|restart|backup|restore|stop-sentinel|start-sentinel [SERVER...]}
shift

# One server that fails must not keep the others from starting.
failed=
for server in ${*:-$SERVERS}; do
  echo "$server: $action"
  if [ "$action" = install ]; then
    tar -C "./$server" -cf - . | ssh "$server" 'd=$(mktemp -d) && trap "rm -r $d" EXIT && tar -C $d -xf - && sudo sh $d/server.sh install'
  else
    ssh -n "$server" sudo sh /etc/jambonz-redis/server.sh "$action"
  fi || failed="$failed $server"
done
[ -n "$failed" ] || exit 0
echo "$action failed on$failed" >&2
exit 1
