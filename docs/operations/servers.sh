#!/bin/sh
# Manages the deployment over ssh. Each host needs sudo without a password; user names and keys belong in ~/.ssh/config.
set -eu
SERVERS='10.0.0.11 10.0.0.12 10.0.0.13'
USAGE='usage: servers.sh ACTION [SERVER...]    on all servers, or on those named; server.sh describes the actions:
         check|install|stop|restart|backup|restore|stop-sentinel|start-sentinel
       servers.sh proxy HOST...         installs the proxy for clients without Sentinel support
       servers.sh stop-proxy [HOST...]
       servers.sh backup-data FILE      saves a snapshot of all data
       servers.sh restore-data FILE     replaces all data with a snapshot
Without a SERVER, install also updates the proxies.'
# Exit codes of server.sh.
OUTDATED=3
OTHER_DEPLOYMENT=4
NOT_JOINED=5
UNCONFIRMED=6

fail() {
  echo "$*" >&2
  exit 1
}

# The file "proxies" lists the hosts that have a proxy.
proxy_hosts() { cat proxies 2>/dev/null || true; }

# shellcheck disable=SC2029 # the action is expanded here
run() { ssh "$1" sudo sh /etc/jambonz-redis/server.sh "$2"; } # SERVER ACTION

# Unpacks stdin into a temporary folder on a host, and runs a script there.
run_uploaded() { # HOST SCRIPT ACTION
  # shellcheck disable=SC2029 # the script and the action are expanded here
  ssh -o ConnectTimeout=10 "$1" "d=\$(mktemp -d) && trap 'sudo rm -r \$d' EXIT && tar -C \$d -xf - && sudo sh \$d/$2 $3"
}

upload_server() { # SERVER ACTION
  [ -d "./$1" ] || fail "$1 is not a server of this deployment: $SERVERS. For a new address, use redis-native setup --replace."
  # Each server keeps a copy of this folder without the private keys, in case the folder is lost.
  # shellcheck disable=SC2046,SC2086 # lists of names
  tar -cf "$temporary/deployment.tar" --exclude '*.key' --exclude redis.crt \
    .gitignore ca.crt servers.sh proxy ./*.env $SERVERS $(ls proxies move.json passwords.json 2>/dev/null)
  tar -cf - -C "./$1" . -C "$temporary" deployment.tar | run_uploaded "$1" server.sh "$2"
}

fetch_command() { # SERVER
  target=../redis-current number=1
  while [ -e $target ]; do
    number=$((number + 1))
    target=../redis-current-$number
  done
  printf %s "mkdir -p -m 700 $target && ssh $1 sudo cat /etc/jambonz-redis/deployment.tar | tar -C $target -xf -"
  [ ! -f ca.key ] || printf %s " && cp ca.key $target"
}

# An outdated copy of this folder would install old passwords and certificates. A new server or a proxy cannot detect
# that, so every server that can be reached checks the folder before any host is changed.
check_folder() {
  for server in $SERVERS; do
    # Servers that share a host are installed by hand.
    [ -d "./$server" ] || continue
    status=0
    upload_server "$server" check-folder || status=$?
    case $status in
    "$OUTDATED") fail "Use the current folder, or fetch it from $server:
  $(fetch_command "$server")" ;;
    "$OTHER_DEPLOYMENT") fail "$action failed on $server." ;;
    esac
  done
}

perform() { # ACTION HOST
  case $1 in
  check | install) upload_server "$2" "$1" ;;
  proxy)
    proxy_hosts | grep -qxF "$2" || echo "$2" >>proxies
    tar -C proxy -cf - . | run_uploaded "$2" proxy.sh install
    ;;
  stop-proxy)
    ssh -n "$2" sudo sh /etc/jambonz-redis-proxy/proxy.sh stop || return
    remaining=$(proxy_hosts | grep -vxF "$2" || true)
    echo "$remaining" >proxies
    ;;
  *) run "$2" "$1" </dev/null ;;
  esac
}

on_each() { # ACTION HOST...
  step=$1
  shift
  for host; do
    echo "$host: $step"
    status=0
    perform "$step" "$host" || status=$?
    case $step:$status in
    *:0) ;;
    "install:$UNCONFIRMED") unconfirmed="$unconfirmed $host" ;;
    # A second server must not be changed while one is out of service.
    restart:* | restore:* | "install:$NOT_JOINED") fail "$failures
$step failed on $host. The servers after it were not changed." ;;
    # Other actions continue, so that the remaining servers start.
    *) add_failure "$step" "$host" ;;
    esac
  done
}

add_failure() { # ACTION HOST
  failures="$failures
$1 failed on $2."
}

# A server whose master starts later can only be checked at the end.
# shellcheck disable=SC2086 # a list of names
install_servers() { # SERVER...
  unconfirmed=
  on_each install "$@"
  set -- $unconfirmed
  unconfirmed=
  [ $# = 0 ] || echo "These servers depend on others, and are checked again: $*"
  on_each install "$@"
  for host in $unconfirmed; do add_failure install "$host"; done
}

find_master() {
  for master in $SERVERS; do
    if run "$master" is-master </dev/null; then return; fi
  done
  fail "Nothing was changed. None of these servers is the master: $SERVERS"
}

backup_data() { # FILE
  find_master
  run "$master" send-data </dev/null >"$1.partial" || { rm "$1.partial" && exit 1; }
  mv "$1.partial" "$1"
}

# shellcheck disable=SC2086 # a list of names
restore_data() { # FILE
  [ -f "$1" ] || fail "$1 is not a file."
  find_master
  run "$master" receive-data <"$1"
  # Otherwise the Sentinels would promote a replica while the master restarts.
  trap 'echo "Interrupted. Run ./servers.sh install to start what is stopped." >&2; exit 1' INT TERM HUP
  on_each stop-sentinel $SERVERS
  [ -n "$failures" ] || on_each load-data "$master"
  on_each start-sentinel $SERVERS
}

[ $# -gt 0 ] || fail "$USAGE"
action=$1
shift
if [ "$action" = backup-data ] || [ "$action" = restore-data ]; then
  [ $# = 1 ] || fail "$action needs one file name."
  snapshot=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
fi
cd "$(dirname "$0")"
umask 077
temporary=$(mktemp -d)
trap 'rm -r "$temporary"' EXIT
failures=

case $action in check | install | proxy) check_folder ;; esac

# shellcheck disable=SC2046,SC2048,SC2086 # lists of names
case $action in
install)
  install_servers ${*:-$SERVERS}
  if [ $# = 0 ]; then
    on_each proxy $(proxy_hosts)
    # While this file exists, redis-native refuses steps that need every host to be up to date.
    [ -n "$failures" ] || rm -f install-pending
  fi
  ;;
stop)
  # Without Sentinels, the servers do not hand the master role to each other while they stop.
  [ $# -gt 0 ] || on_each stop-sentinel $SERVERS
  on_each stop ${*:-$SERVERS}
  ;;
check | restart | backup | restore | stop-sentinel | start-sentinel) on_each "$action" ${*:-$SERVERS} ;;
proxy)
  [ $# -gt 0 ] || fail "Name the hosts that have clients without Sentinel support."
  on_each proxy "$@"
  ;;
stop-proxy) on_each stop-proxy ${*:-$(proxy_hosts)} ;;
backup-data) backup_data "$snapshot" ;;
restore-data) restore_data "$snapshot" ;;
*) fail "$USAGE" ;;
esac
[ -z "$failures" ] || fail "$failures"
