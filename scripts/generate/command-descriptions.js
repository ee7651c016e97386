'use strict';

// A one-line description of each command. `scripts/generate/command-types.js` copies them into index.d.ts for editors.

const sentences = `
acl | Manages the users of the server and their permissions.
append | Appends to a string, and returns its new length.
arcount | Counts the elements of an array that are set.
ardel | Deletes elements of an array by index.
ardelrange | Deletes the elements of an array in ranges of indices.
arget | Returns an element of an array, or null.
argetrange | Returns the elements of an array in a range of indices.
argrep | Searches the elements of an array for text.
arinfo | Returns the length of an array and how it is stored.
arinsert | Adds values to an array at its next indices.
arlastitems | Returns the most recently added elements of an array.
arlen | Returns the length of an array: its highest index plus one.
armget | Returns several elements of an array.
armset | Sets several elements of an array.
arnext | Returns the index at which ARINSERT adds the next value.
arop | Computes an aggregate, such as a sum or a minimum, over a range of an array.
arring | Adds values to a fixed-size array, overwriting the oldest values.
arscan | Returns the elements of a range that are set, with their indices.
arseek | Sets the index at which ARINSERT adds the next value.
arset | Sets consecutive elements of an array, starting at an index.
asking | Signals that a Redis Cluster client is following an ASK redirect.
backup | Creates a backup of the running server.
bgrewriteaof | Rewrites the append-only file in the background.
bgsave | Saves the data to disk in the background.
bitcount | Counts the bits of a string that are 1.
bitfield | Reads and changes integers of any width within a string.
bitfield_ro | Reads integers of any width within a string.
bitop | Performs a bitwise operation (such as AND, OR, XOR or NOT) on strings, and stores the result.
bitpos | Returns the position of the first bit that is 0 or 1.
bitrangeintarray | Returns the positions of the bits in a range that are 0 or 1.
bless | Protects a key from eviction.
blmove | Moves an item from one list to another, and returns it. Blocks while the source is empty.
blmovem | Moves several items from one list to another. Blocks until items are available.
blmpop | Pops items from the first non-empty list. Blocks while all lists are empty.
blpop | Removes the first item of a list. Blocks while all of the lists are empty.
brpop | Removes the last item of a list. Blocks while all of the lists are empty.
brpoplpush | Moves the last item of a list to the front of another. Blocks while the source is empty.
bzmove | Moves members from one sorted set to another. Blocks while the source is empty.
bzmpop | Removes members with the lowest or highest scores. Blocks while all sorted sets are empty.
bzpopmax | Removes the member with the highest score. Blocks while all of the sorted sets are empty.
bzpopmin | Removes the member with the lowest score. Blocks while all of the sorted sets are empty.
client | Lists, names, pauses or closes connections of the server.
cluster | Examines and configures the nodes of a Redis Cluster.
clusterscan | Returns a page of keys of a Redis Cluster, and the next cursor.
command | Describes the commands of the server.
commandlog | Returns commands that were slow or large (Valkey).
config | Reads and changes the configuration of the running server.
copy | Copies a key. Returns 1, or 0 if the new key already exists.
dbsize | Returns the number of keys in the database.
debug | An internal command for testing the server.
decr | Decrements an integer by 1, and returns the new value.
decrby | Decrements an integer by a given amount, and returns the new value.
del | Deletes keys, and returns the number of deleted keys.
delex | Deletes a key if its value or the digest of its value meets a condition.
delifeq | Deletes a key if its value equals the given value (Valkey).
digest | Returns a hash of a string, for DELEX and SET.
discard | Discards the commands that were queued since MULTI.
dump | Returns the serialized value of a key, for RESTORE.
echo | Returns its argument.
eval | Runs a Lua script.
eval_ro | Runs a Lua script in read-only mode.
evalsha | Runs a Lua script that the server has already loaded, by its SHA-1 digest.
evalsha_ro | Runs a loaded Lua script by its SHA-1 digest, in read-only mode.
exists | Returns how many of the keys exist.
expire | Sets the time to live of a key in seconds. Returns 1, or 0 if nothing was changed.
expireat | Sets the expiration time of a key as a Unix timestamp in seconds.
expiretime | Returns the expiration time of a key as a Unix timestamp in seconds, -1 if it has no expiry, or -2 if it does not exist.
failover | Starts a coordinated failover to a replica. Do not use it on servers that Sentinel manages.
fcall | Calls a function of a library that the server has loaded.
fcall_ro | Calls a read-only function of a loaded library.
flushall | Deletes all keys of all databases.
flushdb | Deletes all keys of the database.
function | Loads, lists and deletes libraries of functions.
geoadd | Adds geospatial members with their longitude and latitude.
geodist | Returns the distance between two geospatial members, or null.
geohash | Returns the geohashes of geospatial members.
geopos | Returns the longitude and latitude of geospatial members.
georadius | Finds geospatial members within a radius of a coordinate. Deprecated in favor of GEOSEARCH.
georadius_ro | Finds geospatial members within a radius of a coordinate. Deprecated in favor of GEOSEARCH.
georadiusbymember | Finds geospatial members within a radius of another member. Deprecated in favor of GEOSEARCH.
georadiusbymember_ro | Finds geospatial members within a radius of another member. Deprecated in favor of GEOSEARCH.
geosearch | Finds geospatial members within a circle or a rectangle.
geosearchstore | Stores the geospatial members within a circle or a rectangle.
get | Returns the string value of a key, or null if the key does not exist.
getbit | Returns a bit of a string.
getdel | Returns a string and deletes it.
getex | Returns the string value of a key, and changes its expiry.
getrange | Returns a part of a string. Negative positions count from its end.
getset | Sets the string value of a key, and returns the previous value.
hdel | Deletes fields of a hash, and returns the number of deleted fields.
hexists | Returns 1 if a hash has the field, otherwise 0.
hexpire | Sets the time to live of hash fields in seconds.
hexpireat | Sets the expiration time of hash fields as a Unix timestamp in seconds.
hexpiretime | Returns the expiration time of hash fields as a Unix timestamp in seconds.
hget | Returns the value of a field, or null.
hgetall | Returns all fields and values of a hash, or {} if the key does not exist.
hgetdel | Returns fields of a hash and deletes them.
hgetex | Returns fields of a hash, and changes their expiry.
himport | Creates many hashes with the same fields, whose names are sent only once.
hincrby | Increments the integer in a hash field, and returns the new value.
hincrbyfloat | Increments the floating-point number in a hash field, and returns the new value.
hkeys | Returns the names of all fields of a hash.
hlen | Returns the number of fields of a hash.
hmget | Returns the values of several fields, with null for each one that does not exist.
hmset | Sets fields of a hash. Deprecated in favor of HSET.
hotkeys | Records which keys are used most.
hpersist | Removes the expiry of fields of a hash.
hpexpire | Sets the time to live of hash fields in milliseconds.
hpexpireat | Sets the expiration time of hash fields as a Unix timestamp in milliseconds.
hpexpiretime | Returns the expiration time of hash fields as a Unix timestamp in milliseconds.
hpttl | Returns the remaining time to live of hash fields in milliseconds.
hrandfield | Returns random fields of a hash.
hscan | Returns a page of fields of a hash with their values, and the next cursor.
hset | Sets fields of a hash, and returns the number of new fields.
hsetex | Sets fields of a hash and their expiry.
hsetnx | Sets a field of a hash if the field does not exist. Returns 1 if it was set.
hstrlen | Returns the length of the value of a field.
httl | Returns the remaining time to live of hash fields in seconds.
hvals | Returns the values of all fields of a hash.
incr | Increments an integer by 1, and returns the new value. A missing key counts as 0.
incrby | Increments an integer by a given amount, and returns the new value. A missing key counts as 0.
incrbyfloat | Increments a floating-point number by a given amount, and returns the new value.
increx | Increments a number and sets its expiry.
info | Returns information and statistics about the server, such as its version, memory use and replication state.
keys | Returns all keys that match a pattern. It blocks the server while it runs, so prefer SCAN.
lastsave | Returns the Unix timestamp of the last successful save to disk.
latency | Returns the latency spikes that the server has recorded.
lcs | Returns the longest common subsequence of two strings.
lindex | Returns an item of a list by its position, or null.
linsert | Inserts an item before or after another one.
llen | Returns the length of a list.
lmove | Moves an item from one list to another, and returns it.
lmovem | Moves several items from one list to another, and returns them.
lmpop | Pops items from the first non-empty list.
lolwut | Returns a drawing and the version of the server.
lpop | Removes and returns the first items of a list, or null if the list is empty.
lpos | Returns the position of an item in a list, or null.
lpush | Prepends items to a list, and returns its new length.
lpushx | Prepends items to a list, if it exists.
lrange | Returns a range of a list. Negative indexes count from the end, so 0, -1 returns the whole list.
lrem | Removes occurrences of an item from a list, and returns the number of removed items.
lset | Replaces the item at a position of a list.
ltrim | Trims a list to a range.
memory | Returns how much memory a key or the server uses.
mget | Returns several strings, with null for each one that does not exist.
migrate | Moves keys to another server.
module | Loads, lists and unloads modules of the server.
move | Moves a key to another database.
mset | Sets several strings at once.
msetex | Sets several strings and their expiry atomically.
msetnx | Sets several strings if none of the keys exists. Returns 1 if they were set.
object | Describes how a value is stored, and when it was last used.
persist | Removes the expiry of a key.
pexpire | Sets the time to live of a key in milliseconds.
pexpireat | Sets the expiration time of a key as a Unix timestamp in milliseconds.
pexpiretime | Returns the expiration time of a key as a Unix timestamp in milliseconds, -1 if it has no expiry, or -2 if it does not exist.
pfadd | Adds elements to a HyperLogLog.
pfcount | Returns the approximate cardinality of HyperLogLogs.
pfdebug | An internal command for testing the server.
pfmerge | Merges HyperLogLogs into one.
pfselftest | An internal command for testing the server.
ping | Returns PONG, or the message.
post | This is not a real command. The server treats it as an HTTP request and closes the connection.
psetex | Sets a string that expires after a number of milliseconds.
psubscribe | Subscribes to all channels that match patterns. Messages are emitted as 'pmessage' events.
pttl | Returns the remaining time to live of a key in milliseconds, -1 if it has no expiry, or -2 if it does not exist.
publish | Publishes a message to a channel, and returns the number of subscribers on this server that received it.
pubsub | Returns the active channels and their subscriber counts.
punsubscribe | Unsubscribes from the given patterns, or from all patterns if no argument is given.
randomkey | Returns a random key, or null if the database is empty.
readonly | Allows reads from a replica of a Redis Cluster.
readwrite | Disables the READONLY mode of a Redis Cluster connection.
rename | Renames a key, overwriting any key that has the new name.
renamenx | Renames a key, unless the new name is taken. Returns 1 if it was renamed.
replicaof | Makes the server a replica of another server, or promotes it. Do not use it on servers that Sentinel manages.
restore | Creates a key from a value that DUMP has serialized.
restore-asking | An internal command for migrating keys in a Redis Cluster.
role | Returns the replication role and state of the server.
rpop | Removes and returns the last items of a list, or null if the list is empty.
rpoplpush | Moves the last item of a list to the front of another. Deprecated in favor of LMOVE.
rpush | Appends items to a list, and returns its new length.
rpushx | Appends items to a list, if it exists.
sadd | Adds members to a set, and returns the number of new members.
saddex | Adds members to a set, and sets their expiry.
save | Saves the data to disk. It blocks the server while it runs, so prefer BGSAVE.
scan | Returns a page of keys and the next cursor, which is '0' after the last page.
scard | Returns the number of members of a set.
script | Loads, finds and stops Lua scripts.
sdiff | Returns the members of the first set that are in none of the others.
sdiffcard | Returns how many members SDIFF would return.
sdiffstore | Stores the members of the first set that are in none of the others.
select | Selects the database for all later commands of this client.
sentinel | Queries or configures a Sentinel. The client must be connected to the port of that Sentinel.
set | Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value.
setbit | Sets a bit of a string, and returns its previous value.
setex | Sets a string that expires after a number of seconds.
setnx | Sets a string unless the key exists. Returns 1 if it was set.
setrange | Overwrites a part of a string, and returns its length.
sexpire | Sets the time to live of set members in seconds.
sexpireat | Sets the expiration time of set members as a Unix timestamp in seconds.
sexpiretime | Returns the expiration time of set members as a Unix timestamp in seconds.
shutdown | Saves the data and shuts down the server.
sinter | Returns the intersection of sets.
sintercard | Returns the size of the intersection of sets.
sinterstore | Stores the intersection of sets.
sismember | Returns 1 if the set has the member, otherwise 0.
slaveof | Deprecated in favor of REPLICAOF.
slowlog | Reads or resets the log of slow commands.
smembers | Returns all members of a set.
smismember | Returns 1 for each given member that the set contains, and 0 for each other one.
smove | Moves a member from one set to another.
sort | Returns the items of a list or set in order, or stores them.
sort_ro | Returns the items of a list or set in order.
spersist | Removes the expiry of members of a set.
spexpire | Sets the time to live of set members in milliseconds.
spexpireat | Sets the expiration time of set members as a Unix timestamp in milliseconds.
spexpiretime | Returns the expiration time of set members as a Unix timestamp in milliseconds.
spop | Removes random members of a set, and returns them.
spttl | Returns the remaining time to live of set members in milliseconds.
spublish | Sends a message to a shard channel.
srandmember | Returns random members of a set.
srem | Removes members from a set, and returns the number of removed members.
sscan | Returns a page of members of a set, and the next cursor.
ssubscribe | Subscribes to shard channels. Messages are emitted as 'smessage' events.
stralgo | Deprecated in favor of LCS.
strlen | Returns the length of a string in bytes.
sttl | Returns the remaining time to live of set members in seconds.
subscribe | Subscribes to channels. Messages are emitted as 'message' events.
substr | Deprecated in favor of GETRANGE.
sunion | Returns the union of sets.
sunioncard | Returns the size of the union of sets.
sunionstore | Stores the union of sets.
sunsubscribe | Unsubscribes from the given shard channels, or from all shard channels if no argument is given.
swapdb | Exchanges the data of two databases.
time | Returns the server time as a Unix timestamp in seconds, and the microseconds within that second.
touch | Marks keys as used, and returns how many of them exist.
trimslots | An internal command for migrating slots in a Redis Cluster.
ttl | Returns the remaining time to live of a key in seconds, -1 if it has no expiry, or -2 if it does not exist.
type | Returns the type of a value, such as string, hash, list, set, zset or stream, or 'none' for a missing key.
unlink | Deletes keys like DEL, and frees their memory in the background.
unsubscribe | Unsubscribes from the given channels, or from all channels if no argument is given.
unwatch | Stops watching all keys.
vadd | Adds an element with its vector to a vector set.
vcard | Returns the number of elements of a vector set.
vdim | Returns how many dimensions the vectors have.
vemb | Returns the vector of an element.
vgetattr | Returns the JSON attributes of an element.
vinfo | Describes a vector set.
vismember | Returns 1 if the vector set has the element, otherwise 0.
vlinks | Returns the neighbors of an element in the graph of a vector set.
vrandmember | Returns random elements of a vector set.
vrange | Returns the elements of a vector set in lexicographical order.
vrem | Removes an element from a vector set.
vsetattr | Sets the JSON attributes of an element.
vsim | Returns the elements whose vectors are most similar.
wait | Waits until replicas have acknowledged the previous writes of this client. Returns the number of such replicas.
waitaof | Waits until writes are in the append-only files of the server and its replicas.
watch | Watches keys. The next transaction is aborted if one of them changes.
xack | Acknowledges messages of a stream for a consumer group.
xackdel | Acknowledges messages of a stream for a consumer group, and deletes them.
xadd | Adds a message to a stream, and returns its id.
xautoclaim | Claims the messages that have been pending for another consumer for a minimum time.
xcfgset | Configures how long a stream detects duplicate messages.
xclaim | Claims pending messages of another consumer.
xdel | Deletes messages of a stream.
xdelex | Deletes messages of a stream, with control over their references in consumer groups.
xgroup | Creates, changes and deletes consumer groups of a stream.
xidmprecord | An internal command for the append-only file.
xinfo | Describes a stream, its consumer groups or their consumers.
xlen | Returns the number of messages in a stream.
xnack | Releases pending messages back to their consumer group.
xpending | Returns the messages that were delivered to a consumer group and not acknowledged.
xrange | Returns the messages of a stream between two IDs. - and + stand for the lowest and the highest ID.
xread | Returns the messages after the given IDs. With BLOCK, it waits for new messages.
xreadgroup | Returns messages for a consumer in a group. With BLOCK, it waits for new messages.
xrevrange | Returns the messages of a stream between two ids, newest first.
xsetid | An internal command for replicating streams.
xtrim | Deletes the oldest messages of a stream.
zadd | Adds members with their scores to a sorted set, or changes the scores.
zcard | Returns the number of members of a sorted set.
zcount | Returns how many members have a score within a range.
zdiff | Returns the members of the first sorted set that are in none of the others.
zdiffstore | Stores the members of the first sorted set that are in none of the others.
zincrby | Increments the score of a member, and returns the new score.
zinter | Returns the intersection of sorted sets.
zintercard | Returns the size of the intersection of sorted sets.
zinterstore | Stores the intersection of sorted sets.
zlexcount | Returns how many members are within a lexicographical range.
zmove | Moves members from one sorted set to another, by score.
zmovemember | Moves members from one sorted set to another, by name.
zmpop | Pops the members with the lowest or highest scores from the first non-empty sorted set.
zmscore | Returns the scores of several members, with null for each one that does not exist.
zpopmax | Removes and returns the members with the highest scores, together with their scores.
zpopmin | Removes and returns the members with the lowest scores, together with their scores.
zrandmember | Returns random members of a sorted set.
zrange | Returns members by rank, or with BYSCORE or BYLEX by score or name.
zrangebylex | Returns the members within a lexicographical range.
zrangebyscore | Returns the members with a score within a range, lowest first.
zrangestore | Stores a range of a sorted set in another key.
zrank | Returns the rank of a member, lowest score first, or null.
zrem | Removes members from a sorted set, and returns the number of removed members.
zremrangebylex | Removes the members within a lexicographical range.
zremrangebyrank | Removes the members between two ranks.
zremrangebyscore | Removes the members with a score within a range.
zrevrange | Returns members by rank, highest score first.
zrevrangebylex | Returns the members within a lexicographical range, in reverse order.
zrevrangebyscore | Returns the members with a score within a range, highest first.
zrevrank | Returns the rank of a member, highest score first, or null.
zscan | Returns a page of members of a sorted set with their scores, and the next cursor.
zscore | Returns the score of a member as a string, or null.
zunion | Returns the union of sorted sets.
zunionstore | Stores the union of sorted sets.
`;

/** The descriptions by command name. @type {Map<string, string>} */
exports.SENTENCES = new Map(
  sentences
    .trim()
    .split('\n')
    .map((line) => {
      const [name, sentence] = line.split(' | ');
      return [name, sentence];
    })
);
