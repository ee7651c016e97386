#!/bin/bash
# Stands in for ssh, sudo, systemctl, docker, apt-get and dpkg-query on the machines of machines.sh, by the name it is called by.
set -eu

start() { # NAME COMMAND...
  [ ! -f "/run/$1.pid" ] || ! kill -0 "$(cat "/run/$1.pid")" 2>/dev/null || return 0
  : >"/run/$1.log"
  "${@:2}" </dev/null >>"/run/$1.log" 2>&1 &
  echo $! >"/run/$1.pid"
  until grep -q 'Ready to accept\|Sentinel ID' "/run/$1.log"; do
    kill -0 $! || { cat "/run/$1.log" && exit 1; }
    sleep 0.05
  done
}

stop() {
  [ -f "/run/$1.pid" ] || return 0
  pid=$(cat "/run/$1.pid")
  rm "/run/$1.pid"
  kill "$pid"
  while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
}

unit() { sed -n "s/^$1=//p" "/etc/systemd/system/$name.service"; }
block() { sed -n "/^x-common:/,/^\$/p; /^  $name:/,/^\$/p" compose.yaml | tr -d "'"; }
key() { block | sed -n "s/^ *$1: //p"; }

name=${*: -1}
case "$(basename "$0") $*" in
ssh*)
  [ "$1" != -n ] || shift
  exec nsenter --target "$(cat "$SITE/$1.pid")" --net --mount sh -c "${*:2}"
  ;;
sudo*) exec "$@" ;;
'apt-get update' | 'systemctl daemon-reload' | 'docker compose pull --quiet') ;;
apt-get*--only-upgrade*) ln -sfn /opt/newer /run/installed ;;
apt-get*redis-server | apt-get*redis-server=older*) ln -sfn /opt/older /run/installed ;;
dpkg-query*) printf 'redis-server\t%s\n' "$(basename "$(readlink /run/installed)")" ;;
'systemctl enable'*)
  install -d -o "$(unit User)" "/var/lib/$(unit StateDirectory)"
  start "$name" setpriv --reuid "$(unit User)" --regid "$(unit Group)" --clear-groups $(unit ExecStart)
  ;;
'systemctl disable'*) stop "$name" ;;
'docker compose up --detach'*) start "$name" unshare --mount docker container "$name" ;;
'docker compose stop'*) stop "$name" ;;
'docker compose down --volumes') rm -r /run/redis-data ;;
'docker container'*)
  # A new volume has the owner of the image's folder, and the official images have only /data.
  for volume in $(block | sed -n 's/^ *- //p'); do
    from=${volume%:*}
    [ -d "$from" ] || mkdir -p "${from/#//run/}"
    [ -d "$from" ] || from=/run/$from
    [ "${volume#*:}" != /data ] || chown 999 "$from"
    mount --mkdir --bind "$from" "${volume#*:}"
  done
  mount --mkdir -t tmpfs tmpfs "$(key tmpfs)"
  # With these two, Docker runs nothing of the image but the server. Its script would load modules twice.
  user=$(key user) entrypoint=$(key entrypoint)
  exec setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups "/usr/bin/${entrypoint:?}" $(key command)
  ;;
*) echo "no stand-in for $0 $*" >&2 && exit 1 ;;
esac
