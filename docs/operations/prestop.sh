#!/bin/sh
# If the local data node is the master, this promotes a replica while writes are paused, so that no client loses a write.
# It runs before the node stops: from redis-node.service, or as a preStop hook in Kubernetes. It needs redis-cli and
# about 25 s at most. Variables:
#   SENTINELS      redis-0.redis:26379,redis-1.redis:26379,redis-2.redis:26379
#   MASTER_NAME    mymaster
#   CLI_OPTIONS    --user operator --tls --cacert /etc/redis/tls/ca.crt
#   REDISCLI_AUTH  the password of that user, on nodes and Sentinels
set -u
NODE=${NODE:-127.0.0.1:6379}
PAUSE_MS=10000
# The pause must not expire before the node is a replica.
FAILOVER_TIMEOUT_SECONDS=7

query() { # HOST:PORT COMMAND...
  address=$1
  shift
  # shellcheck disable=SC2086 # several options
  timeout 2 "${CLI:-redis-cli}" ${CLI_OPTIONS:-} -h "${address%:*}" -p "${address##*:}" "$@"
}

give_up() {
  echo "No hand-over: $*" >&2
  exit 1
}

reported_masters() { # prints HOST PORT, once for each different reply
  for sentinel in $live_sentinels; do
    query "$sentinel" SENTINEL GET-MASTER-ADDR-BY-NAME "$MASTER_NAME" | paste -s -d ' ' -
  done | grep . | sort -u
}

# A Sentinel sends INFO to the replicas every ten seconds. If a failover starts 0.7 s after that, the Sentinel announces
# the promotion at once. Otherwise all clients wait 0.8 s longer.
wait_for_best_start() { # SENTINEL
  age=$(query "$1" SENTINEL REPLICAS "$MASTER_NAME" | grep -A 1 '^info-refresh$' | grep '^[0-9]' | sort -n | tail -n 1)
  delay=$(((10800 - ${age:-700}) % 10000 - 100))
  [ "$delay" -le 0 ] || sleep "$(printf '%d.%03d' $((delay / 1000)) $((delay % 1000)))"
}

start_failover() {
  for _ in 1 2 3; do
    reply=$(query "$NODE" CLIENT PAUSE $PAUSE_MS WRITE)
    [ "$reply" = OK ] || give_up "CLIENT PAUSE failed: $reply"
    for sentinel in $live_sentinels; do
      reply=$(query "$sentinel" SENTINEL FAILOVER "$MASTER_NAME")
      [ "$reply" != OK ] || return 0
    done
    query "$NODE" CLIENT UNPAUSE >/dev/null
    sleep 1
  done
  give_up "SENTINEL FAILOVER failed: $reply"
}

role=$(query "$NODE" ROLE | head -n 1)
[ "$role" != slave ] || exit 0
[ "$role" = master ] || give_up "ROLE failed: $role"

# The Sentinel of this pod stops too, and a Sentinel that is down would prolong the pause.
# shellcheck disable=SC3028 # Kubernetes sets HOSTNAME
live_sentinels=$(for sentinel in $(echo "$SENTINELS" | tr ',' '\n' | grep -v "^${HOSTNAME:-none}\."); do
  [ "$(query "$sentinel" PING 2>/dev/null)" != PONG ] || echo "$sentinel"
done)
[ -n "$live_sentinels" ] || give_up "no other Sentinel replies."

before=$(reported_masters)
wait_for_best_start "$(echo "$live_sentinels" | head -n 1)"
start_failover

deadline=$(($(date +%s) + FAILOVER_TIMEOUT_SECONDS))
until after=$(reported_masters) && [ -n "$after" ] && [ "$after" != "$before" ] && [ "$(echo "$after" | wc -l)" -eq 1 ]; do
  if [ "$(date +%s)" -gt "$deadline" ]; then
    query "$NODE" CLIENT UNPAUSE >/dev/null
    give_up "the Sentinels do not agree on a new master: $after"
  fi
  sleep 0.1
done

# The proxies poll the Sentinels twice a second. Until then they would send their clients back to this node.
sleep 0.7

# Connections are closed before a write could be rejected, and the clients reconnect to the new master.
# CONFIG REWRITE makes the node start as a replica.
query "$NODE" >/dev/null <<END
MULTI
CLIENT KILL TYPE normal SKIPME yes
CLIENT KILL TYPE pubsub
REPLICAOF $after
EXEC
CONFIG REWRITE
END
# A node that is still a master stays paused until it stops.
[ "$(query "$NODE" ROLE | head -n 1)" = slave ] || give_up "the master is $after, but this node rejected REPLICAOF or CLIENT KILL."
query "$NODE" CLIENT UNPAUSE >/dev/null
echo "Handed over to $after."
