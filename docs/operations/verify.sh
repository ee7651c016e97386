#!/bin/sh
# Waits until the local data node is the master or replicates, and until Sentinels have had replies from the expected
# addresses. It changes nothing. server.sh runs it with the variables of prestop.sh and these:
#   HOST           the address of this server in the deployment folder
#   NODE_ADDRESS, SENTINEL_ADDRESS   HOST:PORT, as the installed files announce them
#   TLS            yes if the node replicates with TLS
#   ASK_SENTINELS  true if each Sentinel that reaches the master must have had a reply from this server
#   EXPECTED       if set, waits only until the local Sentinel has had a reply from each HOST:PORT, for WAIT_SECONDS.
#                  stdout then has those that have not replied
# If other settings might let the node join, stdout has the master's HOST and PORT, and whether it uses TLS.
set -u
# Exit codes.
NOT_JOINED=5
# The result depends on servers that do not run yet.
UNCONFIRMED=6
# The installed files do not fit the running deployment.
MISCONFIGURED=7
# A Sentinel discovers a replica within ten seconds, and corrects the role of a node within thirty.
TIMEOUT_SECONDS=40
REPORT_INTERVAL_SECONDS=5

finish() { # EXIT_CODE MESSAGE
  echo "$2" >&2
  exit "$1"
}

cli() { # HOST:PORT ARGUMENT...
  address=$1
  shift
  timeout 2 "$CLI" -h "${address%:*}" -p "${address##*:}" "$@" | tr -d '\r'
}

# shellcheck disable=SC2086 # several options
query() { address=$1 && shift && cli "$address" $CLI_OPTIONS "$@" 2>&1; } # HOST:PORT COMMAND...
field() { echo "$1" | sed -n "s/^$2://p"; } # INFO NAME

# --- the Sentinels -----------------------------------------------------------------------------------------

# Prints EPOCH STATE IS_OTHER MASTER SENTINEL. Sorted, the most reliable view comes last.
view_of() { # SENTINEL IS_OTHER
  reply=$(query "$1" SENTINEL MASTER "$MASTER_NAME")
  case $reply in
  name*) ;;
  *NOAUTH*) echo "-1 rejects-login $2 - $1" && return ;;
  *'Connection refused'*) echo "-1 stopped $2 - $1" && return ;;
  *) echo "-1 unreachable $2 - $1" && return ;;
  esac
  echo "$reply" | paste - - | awk -v sentinel="$1" -v is_other="$2" '
    { field[$1] = $2 }
    END {
      state = field["flags"] == "master" && field["runid"] ? "up" : "down"
      if (field["flags"] ~ /failover_in_progress/) state = "failover"
      print field["config-epoch"], state, is_other, field["ip"] ":" field["port"], sentinel
    }'
}

all_views() {
  view_of "$LOCAL_SENTINEL" 0 &
  for sentinel in $(echo "$SENTINELS" | tr ',' ' '); do view_of "$sentinel" 1 & done
  wait
}

any_view() { echo "$views" | grep -qE "$1"; }
sentinels_with() { echo "$views" | grep -E "$1" | cut -d ' ' -f 5 | paste -s -d ' ' -; }

# Prints SENTINEL HOST:PORT for each instance that has replied to that Sentinel. Clean flags prove nothing, because an
# instance that has never replied has them for down-after-milliseconds. last-ping-sent is 0 only from a valid reply until
# the next PING.
replies_to() { # SENTINEL
  for subcommand in MASTER REPLICAS SENTINELS; do
    query "$1" SENTINEL $subcommand "$MASTER_NAME" | paste - - | awk -v sentinel="$1" '
      { field[$1] = $2 }
      $1 == "last-ping-sent" && $2 == 0 && field["flags"] !~ /s_down|disconnected/ {
        print sentinel, field["ip"] ":" field["port"]
      }' &
  done
  wait
}

# A Sentinel does not list itself.
seen_replies="$LOCAL_SENTINEL $SENTINEL_ADDRESS"

# Sets silent and problem if it returns 1. Replies that an earlier call has seen count too, as a PING may be under way.
has_replies() { # SENTINEL HOST:PORT...
  asked=$1
  shift
  seen_replies=$({ echo "$seen_replies" && replies_to "$asked"; } | sort -u)
  if [ "$asked" = "$LOCAL_SENTINEL" ]; then asked_host=$HOST; else asked_host=${asked%:*}; fi
  silent=$(for expected; do echo "$seen_replies" | grep -qxF "$asked $expected" || echo "$expected"; done)
  problem=$(for address in $silent; do
    echo "The Sentinel on $asked_host has had no reply from $address. Check the firewall and the log of ${address%:*}."
  done)
  [ -z "$problem" ]
}

# The first server of a deployment finds the other Sentinels stopped. Otherwise it must not rely on its own Sentinel,
# which would also confirm a master that is cut off from the deployment.
require_other_sentinel() {
  ! any_view '^[0-9]+ [a-z]+ 1 ' || return 0
  ! any_view 'rejects-login 1' || finish $NOT_JOINED \
    "The Sentinels at $(sentinels_with 'rejects-login 1') reject the password of this folder. Install from the current folder."
  ! any_view 'unreachable 1' || finish $UNCONFIRMED \
    "This server cannot connect to the Sentinels at $(sentinels_with 'unreachable 1'). Check the firewall and their certificates."
}

# A Sentinel that does not reach the master says nothing about this server.
check_sentinels() {
  problem="The Sentinel of this server does not reach the master $master. Check its log."
  echo "$views" | grep -qF " up 0 $master " || return
  $ASK_SENTINELS || return 0
  for sentinel in $(echo "$views" | grep -F " $master " | grep ' up ' | cut -d ' ' -f 5); do
    has_replies "$sentinel" "$NODE_ADDRESS" "$SENTINEL_ADDRESS" || return
  done
}

# --- the node ----------------------------------------------------------------------------------------------

# Sends no password, because plain text may be the wrong choice.
replies() ( # HOST:PORT yes|no
  unset REDISCLI_AUTH
  if [ "$2" = yes ]; then query "$1" PING; else cli "$1" PING 2>&1; fi | grep -q '^PONG\|^NOAUTH\|^LOADING'
)

# Prints yes or no, or nothing if the server does not reply.
uses_tls() { # HOST:PORT
  for tls in "$TLS" $(printf 'yes\nno\n' | grep -vx "$TLS"); do
    if replies "$1" "$tls"; then echo "$tls" && return; fi
  done
}

protocol() { if [ "$1" = yes ]; then echo TLS; else echo 'plain text'; fi; }

# The master is never repaired, because that would make it a replica of itself.
is_reported_master() { [ "$master" = "$NODE_ADDRESS" ] || [ "$master" = "$HOST:${NODE_ADDRESS##*:}" ]; }
print_master() { echo "${master%:*} ${master##*:} ${master_tls:-$TLS}"; }

misconfigured() {
  ! is_reported_master || finish $NOT_JOINED "$1 It is the master, so run redis-native failover first."
  print_master
  finish $MISCONFIGURED "$1"
}

# Waiting does not resolve any of these.
check_configuration() {
  master_tls=$TLS
  $is_linked || master_tls=$(uses_tls "$master")
  [ "${master_tls:-$TLS}" = "$TLS" ] ||
    misconfigured "This node replicates in $(protocol "$TLS"), but the master $master expects $(protocol "$master_tls")."
  [ "${NODE_ADDRESS%:*}" = "$HOST" ] || misconfigured "This node announces ${NODE_ADDRESS%:*} instead of $HOST."
  if echo "$info" | grep -q "^NOAUTH"; then misconfigured "This node has other passwords than the deployment."; fi
  if [ "$role" = slave ] && ! $is_linked && [ "$followed" != "$master" ] && any_view '^[0-9]+ [a-z]+ 0 '; then
    misconfigured "This node replicates from $followed, but the master is $master."
  fi
}

# Only a new maximum extends the deadline, so a synchronization that keeps starting over fails.
note_progress() {
  saving=0
  if [ "$role" = slave ] && [ "$master_tls" = "$TLS" ]; then
    persistence=$(if [ "$TLS" = yes ]; then query "$master" INFO persistence; else cli "$master" --user operator INFO persistence 2>&1; fi)
    saving=$(field "$persistence" rdb_current_bgsave_time_sec)
  fi
  received=$(field "$info" master_sync_read_bytes) loaded=$(field "$info" loading_loaded_bytes)
  if [ "${loaded:-0}" -gt "$max_loaded" ]; then
    max_loaded=$loaded progress="The node has loaded $((loaded / 1048576)) MB."
  elif [ "${received:-0}" -gt "$max_received" ]; then
    max_received=$received progress="The node has received $((received / 1048576)) MB from $master."
  elif [ "${saving:-0}" -gt "$max_saving" ]; then
    max_saving=$saving progress="The master $master has been writing a snapshot for $saving s."
  else
    return 0
  fi
  deadline=$(($(date +%s) + TIMEOUT_SECONDS))
}

check_node() {
  problem="The data node does not reply. Check its log."
  [ -n "$role" ] || return
  if [ "$master" = "$NODE_ADDRESS" ]; then
    problem="The Sentinels report this node as the master, but it is a replica of $followed."
    [ "$role" = master ]
    return
  fi
  ! $is_linked || return 0
  if [ "$role" = master ]; then
    problem="This node is a master, but the Sentinels report $master. Check that they can reach $NODE_ADDRESS."
  elif [ -z "$master_tls" ]; then
    problem="This server cannot connect to the master $master. Check the firewall of ${master%:*}."
  else
    problem="This node does not replicate from $master. Check its log, and the free space on its disk."
  fi
  note_progress
  return 1
}

# --- main --------------------------------------------------------------------------------------------------

# Sets problem if it returns 1.
check() {
  views=$(all_views | sort -k 1,1n -k 2)
  require_other_sentinel
  read -r _ state _ master _ <<END
$(echo "$views" | tail -n 1)
END
  info=$(query "$NODE" INFO)
  role=$(field "$info" role) followed=$(field "$info" master_host):$(field "$info" master_port)
  if [ "$(field "$info" master_link_status)" = up ]; then is_linked=true; else is_linked=false; fi
  if [ "$state" != up ] || any_view ' failover '; then
    # The next server may be the master. If it started late, the Sentinels would promote a replica with older data.
    [ "$role" != slave ] || [ -n "$(uses_tls "$followed")" ] ||
      finish $UNCONFIRMED "The master $followed does not reply. Check that it runs, and that this server can reach it."
    state=down
    problem="No Sentinel reaches a master. Check the logs of the Sentinel and of the data node."
    return 1
  fi
  check_configuration
  check_node && check_sentinels
}

if [ -n "${EXPECTED:-}" ]; then
  deadline=$(($(date +%s) + WAIT_SECONDS))
  # shellcheck disable=SC2086 # a list of addresses
  until has_replies "$LOCAL_SENTINEL" $EXPECTED; do
    [ "$(date +%s)" -lt "$deadline" ] || { echo "$silent" && finish $NOT_JOINED "$problem"; }
    sleep 0.3
  done
  exit 0
fi

max_loaded=0 max_received=0 max_saving=0 progress='' master_tls=''
reported_at=$(date +%s)
deadline=$((reported_at + TIMEOUT_SECONDS))
until check; do
  now=$(date +%s)
  if [ "$now" -ge "$deadline" ]; then
    if [ "$state" = up ] && ! $is_linked && ! is_reported_master; then print_master; fi
    finish $NOT_JOINED "$problem"
  fi
  if [ "$now" -ge $((reported_at + REPORT_INTERVAL_SECONDS)) ]; then
    echo "${progress:-Waiting for the node and the Sentinels.}" >&2
    reported_at=$now progress=
  fi
  sleep 0.5
done
if [ "$master" = "$NODE_ADDRESS" ]; then finish 0 "$NODE_ADDRESS is the master."; fi
finish 0 "$NODE_ADDRESS replicates from $master."
