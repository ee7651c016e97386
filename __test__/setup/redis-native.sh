#!/bin/sh
# The command `redis-native` on the hosts of machines.sh.
#
# `failover` and `doctor --failover` have about 150 ms to pause the writes before a replica is promoted. A real operator's
# host does not share its processors with the servers, so they get the same CPU priority as the servers of stand-in.sh.
program=${0%/*}/../@jambonz/redis-native/cli/redis-native.js
case " $* " in
' failover '* | *' --failover '*) exec nice -n -15 "$program" "$@" ;;
*) exec "$program" "$@" ;;
esac
