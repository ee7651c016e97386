-- Routes connections to the node that a majority of the Sentinels reports as the master, and logs in for
-- clients that have no password. The backends are defined in haproxy.cfg.

local POLL_INTERVAL_MS = 50
-- `redis-native doctor` recognises the proxy's connections by this name.
local LOGIN = string.format(
  'AUTH %s %s\r\nCLIENT SETNAME haproxy\r\n', os.getenv('REDIS_USERNAME'), os.getenv('REDIS_PASSWORD'))
local LOGIN_REPLIES = '+OK\r\n+OK\r\n'

-- The name of the master's backend. It keeps its value while there is no majority, so clients continue to
-- work when the Sentinels are stopped.
local master

-- If HAProxy 3.0 shuts down a session that is still connecting to its node, the client's connection stays open forever.
-- So the sessions of a replaced master are shut down only when none of them is connecting. HAProxy 2.6 need not wait.
-- Nothing reports a failed connection, but it ends within this time, because of `timeout connect` and `retries 0`.
-- A hung master that wakes up during the wait acknowledges writes that are then lost, so keep it short.
local MAX_CONNECT_MS = 2100
local clock_ms = 0
-- A queue of the sessions from the oldest one that is still connecting.
local sessions, oldest, newest = {}, 1, 0
-- For each replaced master whose sessions are still open: the number of its newest session.
local replaced = {}

local function shut_down_replaced()
  while sessions[oldest] and (sessions[oldest].is_connected or sessions[oldest].deadline <= clock_ms) do
    sessions[oldest] = nil
    oldest = oldest + 1
  end

  for node, number in pairs(replaced) do
    if number < oldest or core.get_info().Version:find('^2%.6%.') then
      replaced[node] = nil
      core.backends[node].servers.node:shut_sess()
    end
  end
end

local function has_majority(backend)
  local votes, sentinels = 0, 0
  for _, server in pairs(backend.servers) do
    sentinels = sentinels + 1
    -- HAProxy counts a server as up before its first check, so only the result of a check is a vote.
    if (server:get_stats().check_status or ''):find('L7OK') then votes = votes + 1 end
  end
  return votes > sentinels / 2
end

-- Returns nil during a failover if two nodes seem to have a majority, because the checks run at different times.
local function elected_node()
  local elected = {}
  for name, backend in pairs(core.backends) do
    local node = name:match('^votes_for_(.+)')
    if node and has_majority(backend) then table.insert(elected, node) end
  end
  if #elected == 1 then return elected[1] end
end

core.register_task(function()
  while true do
    local elected = elected_node()
    if elected and elected ~= master then
      local previous = master
      master = elected
      if previous then replaced[previous] = newest end
      replaced[master] = nil
      core.Info('the master is ' .. master)
    end
    shut_down_replaced()
    core.msleep(POLL_INTERVAL_MS)
    clock_ms = clock_ms + POLL_INTERVAL_MS
  end
end)

core.register_action('send_login', { 'tcp-req' }, function(txn)
  while not master do core.msleep(POLL_INTERVAL_MS) end
  newest = newest + 1
  sessions[newest] = { node = master, deadline = clock_ms + MAX_CONNECT_MS }
  txn:set_priv(sessions[newest])
  txn:set_var('txn.master', master)
  txn.req:prepend(LOGIN)
end)

core.register_action('remove_login_replies', { 'tcp-res' }, function(txn)
  local session = txn:get_priv()
  session.is_connected = true
  local replies = txn.res:data(0, #LOGIN_REPLIES)
  -- A master that has been replaced meanwhile must not acknowledge the first commands.
  if session.node ~= master then return act.DENY end

  if replies == LOGIN_REPLIES then
    txn.res:remove(0, #LOGIN_REPLIES)
    return act.CONTINUE
  end
  core.Warning('login at ' .. master .. ' failed: ' .. (txn.res:line() or 'connection closed'))
  return act.DENY
end)
