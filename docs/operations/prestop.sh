#!/bin/sh
# If the local data node is the master, this promotes a replica while writes are paused, so that no client loses a write.
# It runs before the node stops: from redis-node.service, or as a preStop hook in Kubernetes. It needs redis-cli and
# about 25 s at most. Variables:
#   SENTINELS      redis-0.redis:26379,redis-1.redis:26379,redis-2.redis:26379
#   MASTER_NAME    mymaster
#   CLI_OPTIONS    --user operator --tls --cacert /etc/redis/tls/ca.crt
#   REDISCLI_AUTH  the password of that user, on nodes and Sentinels
#   LOCAL_SENTINEL optional: a Sentinel that is not in SENTINELS, and stops only after this node
set -u
NODE=${NODE:-127.0.0.1:6379}
LOCAL_SENTINEL=${LOCAL_SENTINEL:-}
PAUSE_MS=10000
FAILOVER_TIMEOUT_SECONDS=7
# A failover closes the Sentinels' connections to the replicas for a moment, so one such poll proves nothing.
MAX_POLLS_WITHOUT_REPLICA=5

query() { # HOST:PORT COMMAND...
  address=$1
  shift
  # shellcheck disable=SC2086 # several options
  timeout "${timeout_seconds:-2}" "${CLI:-redis-cli}" ${CLI_OPTIONS:-} -h "${address%:*}" -p "${address##*:}" "$@"
}

# Writes stay paused until the node stops, because they might reach no replica.
give_up() {
  echo "No hand-over: $*" >&2
  exit 1
}

# Each call restarts the timeout, so the pause lasts until the node is a replica.
pause_writes() {
  reply=$(query "$NODE" CLIENT PAUSE $PAUSE_MS WRITE)
  [ "$reply" = OK ] || give_up "CLIENT PAUSE failed: $reply"
}

# Prints ADDRESS FLAGS for each Sentinel that replies. Writes may be paused meanwhile, so this asks all at once.
master_flags() (
  timeout_seconds=1
  for sentinel in $(echo "$SENTINELS,$LOCAL_SENTINEL" | tr ',' ' '); do
    query "$sentinel" SENTINEL MASTER "$MASTER_NAME" 2>/dev/null | sed -n "/^flags\$/ { n; s/^/$sentinel /p; }" &
  done
  wait
)

# Sets flags and role, and returns 1 if no failover was running. If a node and its Sentinel stopped during a failover,
# the promotion might not be recorded, and the writes to the promoted node would be lost.
wait_for_failover() {
  deadline=$(($(date +%s) + FAILOVER_TIMEOUT_SECONDS))
  status=1
  while :; do
    role=$(query "$NODE" ROLE | head -n 1)
    # The pause comes first, because the replicas may be stopping too. A later write would exist only on this node.
    [ "$role" != master ] || pause_writes
    flags=$(master_flags)
    case $flags in *failover_in_progress*) status=0 ;; *) return $status ;; esac
    [ "$(date +%s)" -le "$deadline" ] || return 0
    sleep 0.1
  done
}

reported_masters() { # prints HOST PORT, once for each different reply
  for sentinel in $live_sentinels; do
    query "$sentinel" SENTINEL GET-MASTER-ADDR-BY-NAME "$MASTER_NAME" | paste -s -d ' ' -
  done | grep . | sort -u
}

# Sets leader. The local Sentinel is preferred, because the other servers may stop before the failover ends.
start_failover() {
  for _ in 1 2 3; do
    # The list of replicas begins on the third line.
    query "$NODE" ROLE | sed -n 3p | grep -q . || give_up "no replica is connected."
    for leader in $LOCAL_SENTINEL $live_sentinels; do
      reply=$(query "$leader" SENTINEL FAILOVER "$MASTER_NAME")
      [ "$reply" != OK ] || return 0
    done
    sleep 0.3
    pause_writes
  done
  give_up "SENTINEL FAILOVER failed: $reply"
}

leader_reaches_replica() {
  query "$leader" SENTINEL REPLICAS "$MASTER_NAME" | grep -A 1 -x flags | grep slave | grep -qv 'disconnected\|s_down'
}

if wait_for_failover && [ "$role" = master ]; then
  # Replicas that have waited too are stopping now.
  sleep 1
fi
[ "$role" != slave ] || exit 0
[ "$role" = master ] || give_up "ROLE failed: $role"

# In Kubernetes, the Sentinel of this pod stops at the same time.
# shellcheck disable=SC3028 # Kubernetes sets HOSTNAME
live_sentinels=$(echo "$flags" | cut -d ' ' -f 1 | grep -v "^${HOSTNAME:-none}\." | grep -vxF "${LOCAL_SENTINEL:-none}")
[ -n "$live_sentinels" ] || give_up "no other Sentinel replies."
before=$(reported_masters)
start_failover

deadline=$(($(date +%s) + FAILOVER_TIMEOUT_SECONDS))
misses=0
until after=$(reported_masters) && [ "$after" != "$before" ] && [ "$(echo "$after" | wc -l)" -eq 1 ]; do
  [ "$(date +%s)" -le "$deadline" ] || give_up "the Sentinels do not agree on a new master: $after"
  if [ "$after" != "$before" ] || leader_reaches_replica; then misses=0; else misses=$((misses + 1)); fi
  [ $misses -lt $MAX_POLLS_WITHOUT_REPLICA ] || give_up "the replicas have stopped."
  pause_writes
  sleep 0.1
done
[ -n "$after" ] || give_up "the other Sentinels have stopped."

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
# The leader may still have to reconfigure the other replicas.
[ "$leader" != "$LOCAL_SENTINEL" ] || wait_for_failover || true
