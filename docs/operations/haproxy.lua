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
      local replaced = master
      master = elected
      if replaced then core.backends[replaced].servers.node:shut_sess() end
      core.Info('the master is ' .. master)
    end
    core.msleep(POLL_INTERVAL_MS)
  end
end)

core.register_action('send_login', { 'tcp-req' }, function(txn)
  while not master do core.msleep(POLL_INTERVAL_MS) end
  txn:set_var('txn.master', master)
  txn.req:prepend(LOGIN)
end)

core.register_action('remove_login_replies', { 'tcp-res' }, function(txn)
  if txn.res:data(0, #LOGIN_REPLIES) == LOGIN_REPLIES then
    txn.res:remove(0, #LOGIN_REPLIES)
    return act.CONTINUE
  end
  core.Warning('login at ' .. master .. ' failed: ' .. (txn.res:line() or 'connection closed'))
  return act.DENY
end)
