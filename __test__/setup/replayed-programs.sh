#!/bin/sh
# Stands in for the programs that server.sh calls on the server of prepared-server.js, depending on the name it is called
# by. $STATE has that server's replies, its clock, and a file for each running service.
set -eu
for service; do :; done
case $service in redis-node) service=redis ;; redis-watch) service=sentinel ;; esac

# Records a change of the service, and runs the test's script for it, which may fail.
change() { # start|stop|disable
  echo "$1 $service" >>"$STATE/changes"
  hook=$STATE/on-$1-$service
  if [ "$1" = start ]; then : >"$STATE/$service"; elif [ -e "$STATE/$service" ]; then rm "$STATE/$service"; else return 0; fi
  # shellcheck disable=SC1090 # written by the test
  [ ! -e "$hook" ] || . "$hook"
}

case "${0##*/} $*" in
'id -u') echo 0 ;;
'date +%s') cat "$STATE/clock" ;;
sleep*)
  read -r now <"$STATE/clock"
  echo $((now + 20)) >"$STATE/clock"
  ;;
'redis-server --version') echo 'Redis server v=7.0.15' ;;
# A prepared snapshot contains what this program prints for a real one.
redis-check-rdb*) [ -e "$STATE/check-is-broken" ] || cat "$1" ;;
redis-cli*)
  export address="$4:$6"
  shift 6
  if [ "$1" = --tls ]; then shift 3; else address="plain $address"; fi
  # shellcheck disable=SC1091 # written by the test
  . "$STATE/replies"
  ;;
ss*) [ ! -e "$STATE/listens" ] || echo LISTEN ;;
'systemctl is-active'*) [ -e "$STATE/$service" ] ;;
'systemctl enable --quiet --now'*) [ -e "$STATE/$service" ] || change start ;;
'systemctl stop'*) change stop ;;
'systemctl disable --quiet --now'*) change disable ;;
'docker compose ps --quiet'*) [ ! -e "$STATE/$service" ] || echo "$service" ;;
'docker compose up --detach'*) change start ;;
# Docker does not start a stopped container at boot.
'docker compose stop'*) change disable ;;
'docker compose run --rm -T --env REDISCLI_AUTH --entrypoint env redis '*) shift 9 && exec env "$@" ;;
'docker inspect --format {{.RestartCount}} redis') cat "$STATE/restarts" ;;
'chown --from'*) [ -e "${2#--reference=}" ] ;;
chown* | getenforce* | 'systemctl daemon-reload' | 'systemctl enable --quiet'* | 'docker compose pull --quiet') ;;
*) echo "no stand-in for $0 $*" >&2 && exit 1 ;;
esac
