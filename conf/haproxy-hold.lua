-- Makes new connections wait during a Quorate takeover, and keeps the route across reloads and restarts.
-- See haproxy-managed.cfg and docs/reference/recovery/proxies.md.
--
-- Quorate changes servers with ordinary runtime commands, and holds connections by setting a process variable to the
-- time at which the hold expires. Another variable holds the addresses that Quorate has given to a backend's servers.
-- "save quorate" then copies all of that to the state file. Every HAProxy process follows that file: the one that a
-- reload starts, and the one that it replaces, which Quorate can no longer reach.

local STATE_FILE = os.getenv("QUORATE_STATE_FILE")
local FILTER_POLL_MILLISECONDS = 5
-- Longer, because HAProxy before 2.8 drops an action's wake-up if the process is descheduled for the whole sleep.
local ACTION_POLL_MILLISECONDS = 50
local OLD_PROCESS_POLL_MILLISECONDS = 50

-- As in haproxy-managed.cfg.
local SPARE_PATTERN = "^quorate_spare%d+$"
local NO_ADDRESS = "192.0.2.0"

-- A stopped HAProxy may have missed a failover, so after a start, writes wait a moment for Quorate to confirm the route.
local IS_RELOAD = os.getenv("HAPROXY_MWORKER_REEXEC") ~= nil
local CONFIRMATION_DEADLINE = IS_RELOAD and 0 or os.time() + 3

-- Process variables, because each thread may have its own copy of this script.
local APPLIED_SERIAL = "proc.quorate_serial"
local SAVE_FAILED = "proc.quorate_save_failed"

-- Hexadecimal, because a variable's name allows fewer characters than a section's.
local function variable(purpose, section)
  return "proc.quorate_" .. purpose .. "_" .. section:gsub(".", function(character)
    return string.format("%02x", character:byte())
  end)
end

-- The state file. Its lines are "serial - NUMBER", "hold FRONTEND EXPIRY", "writers" or "readers" with a backend and
-- its enabled servers, and "addresses" with a backend and entries "+SERVER/HOST/PORT/IP".

local cached_text, cached_state

local function read_state()
  local file = STATE_FILE and io.open(STATE_FILE)
  local text = file and file:read("a") or ""
  if file then
    file:close()
  end
  if text ~= cached_text then
    local state = { serial = {}, hold = {}, writers = {}, readers = {}, addresses = {} }
    for kind, name, value in text:gmatch("(%S+) (%S+) ([^\n]*)\n") do
      if state[kind] then
        state[kind][name] = value
      end
    end
    cached_text, cached_state = text, state
  end
  return cached_state
end

local function serial_of(state)
  return tonumber(state.serial["-"] or "") or 0
end

local function write_state(state)
  local lines = {}
  for kind, values in pairs(state) do
    for name, value in pairs(values) do
      lines[#lines + 1] = kind .. " " .. name .. " " .. value .. "\n"
    end
  end
  local temporary = STATE_FILE .. "." .. core.get_info().Pid .. "." .. core.thread
  local file = io.open(temporary, "w")
  local is_saved = file and file:write(table.concat(lines)) and file:close() and os.rename(temporary, STATE_FILE)
  if not is_saved then
    -- An outdated route is worse than none.
    os.remove(temporary)
    os.remove(STATE_FILE)
  end
  cached_text = nil
  return is_saved
end

-- The servers.

local function servers_of(backend)
  return core.backends[backend] and core.backends[backend].servers or {}
end

local function enabled_servers(backend)
  local names = {}
  for name, server in pairs(servers_of(backend)) do
    if not server:get_stats().status:match("^MAINT") then
      names[#names + 1] = name
    end
  end
  table.sort(names)
  return table.concat(names, " ")
end

local function for_servers(backend, names, is_listed, action)
  for name, server in pairs(servers_of(backend)) do
    if ((" " .. names .. " "):find(" " .. name .. " ", 1, true) ~= nil) == is_listed then
      action(server)
    end
  end
end

local function set_addresses(backend, entries)
  for name, server in pairs(servers_of(backend)) do
    local port, address = entries:match("%+" .. name:gsub("%p", "%%%0") .. "/[^/]+/(%d+)/([^+]+)")
    if address then
      server:set_addr(address, port)
    elseif name:match(SPARE_PATTERN) then
      server:set_maint()
      server:set_addr(NO_ADDRESS)
    end
  end
end

-- There are never two writers in between, and the readers are never all disabled.
local function apply(state)
  for backend, entries in pairs(state.addresses) do
    set_addresses(backend, entries)
  end
  for backend, names in pairs(state.writers) do
    for_servers(backend, names, false, function(server)
      server:set_maint()
      server:shut_sess()
    end)
    for_servers(backend, names, true, function(server) server:set_ready() end)
  end
  for backend, names in pairs(state.readers) do
    for_servers(backend, names, true, function(server) server:set_ready() end)
    for_servers(backend, names, false, function(server) server:set_maint() end)
  end
end

-- Applies what another process has saved, and returns the state.
local function follow(context)
  local state = read_state()
  if serial_of(state) > (context:get_var(APPLIED_SERIAL) or 0) then
    apply(state)
    for backend, entries in pairs(state.addresses) do
      context:set_var(variable("addresses", backend), entries)
    end
    context:set_var(APPLIED_SERIAL, serial_of(state))
  end
  return state
end

core.register_task(function()
  if not STATE_FILE or core.thread > 1 then
    return
  end
  local applied = read_state()
  apply(applied)
  while true do
    core.msleep(OLD_PROCESS_POLL_MILLISECONDS)
    local state = read_state()
    if state ~= applied and tonumber(core.get_info().Stopping) == 1 then
      apply(state)
      -- Quorate cannot drain this process, so its clients must not stay on a replica that has left the route.
      for backend, names in pairs(state.readers) do
        for_servers(backend, names, false, function(server) server:shut_sess() end)
      end
      applied = state
    end
  end
end)

-- The hold.

local function is_held(context, frontend)
  -- Read in this order, because saving writes the file before it unsets the variable.
  local unsaved_expiry = context:get_var(variable("hold", frontend))
  local saved_expiry = tonumber(follow(context).hold[frontend] or "")
  return (unsaved_expiry or saved_expiry or 0) > os.time()
end

local function must_wait(txn)
  local frontend = txn.f:fe_name()
  txn:set_var(variable("used", frontend), 1)
  return is_held(txn, frontend)
    or (os.time() < CONFIRMATION_DEADLINE
      and read_state().hold[frontend] ~= nil
      and not txn:get_var(variable("confirmed", frontend)))
end

local Filter = { id = "Quorate hold", flags = 0 }
Filter.__index = Filter

function Filter.new()
  return setmetatable({}, Filter)
end

function Filter.start_analyze(_, txn, channel)
  if not channel:is_resp() and must_wait(txn) then
    filter.wake_time(FILTER_POLL_MILLISECONDS)
    return filter.WAIT
  end
  return filter.CONTINUE
end

core.register_filter("quorate_hold", Filter, function(class) return class end)

-- For configurations with "tcp-request content lua.quorate_hold" instead of the filter.
core.register_action("quorate_hold", { "tcp-req" }, function(txn)
  while must_wait(txn) do
    core.msleep(ACTION_POLL_MILLISECONDS)
  end
end)

-- The commands. They only report or store what an administrator has set, because HAProxy lets every level run them.

local function is_given(argument)
  return argument ~= nil and argument ~= ""
end

local function saved_status(applet, frontend, writer_backend, reader_backend)
  if not STATE_FILE then
    return "off"
  elseif applet:get_var(SAVE_FAILED) == 1 then
    return "failed"
  end
  local state = read_state()
  return applet:get_var(variable("confirmed", frontend))
    and state.writers[writer_backend] == enabled_servers(writer_backend)
    and (not is_given(reader_backend) or state.readers[reader_backend] == enabled_servers(reader_backend))
    and "yes" or "no"
end

core.register_cli({ "show", "quorate" }, "show quorate <frontend> : report whether new connections are held",
  function(applet, _, _, frontend, writer_backend, reader_backend, topic)
    frontend = frontend or ""
    reader_backend = reader_backend ~= "-" and reader_backend or nil
    local reply = string.format("held=%s used=%s",
      is_held(applet, frontend), applet:get_var(variable("used", frontend)) ~= nil)
    if is_given(writer_backend) then
      reply = reply .. " saved=" .. saved_status(applet, frontend, writer_backend, reader_backend)
    end
    if topic == "addresses" then
      for _, backend in ipairs({ writer_backend, reader_backend }) do
        reply = reply .. "\n" .. backend .. " " .. (applet:get_var(variable("addresses", backend)) or "+")
      end
    end
    applet:send(reply .. "\n")
  end)

core.register_cli({ "save", "quorate" }, "save quorate <frontend> <writer backend> [<reader backend>] : keep the route",
  function(applet, _, _, frontend, writer_backend, reader_backend)
    if not (STATE_FILE and core.frontends[frontend or ""] and core.backends[writer_backend or ""]
        and (not is_given(reader_backend) or core.backends[reader_backend])) then
      applet:send("Set QUORATE_STATE_FILE, and name a frontend and its backends.\n")
      return
    end
    local state = read_state()
    -- Starts at the time, so that it also grows if the file was deleted.
    local serial = math.max(serial_of(state) + 1, os.time() * 1000)
    state.serial["-"] = serial
    state.hold[frontend] = applet:get_var(variable("hold", frontend)) or state.hold[frontend] or 0
    for _, backend in ipairs({ writer_backend, is_given(reader_backend) and reader_backend or nil }) do
      local entries = applet:get_var(variable("addresses", backend))
      if entries and entries ~= state.addresses[backend] then
        set_addresses(backend, entries)
        state.addresses[backend] = entries
      end
    end
    state.writers[writer_backend] = enabled_servers(writer_backend)
    if is_given(reader_backend) then
      state.readers[reader_backend] = enabled_servers(reader_backend)
    end
    applet:set_var(APPLIED_SERIAL, serial)
    local is_saved = write_state(state)
    if is_saved then
      applet:unset_var(variable("hold", frontend))
    end
    applet:set_var(SAVE_FAILED, is_saved and 0 or 1)
    applet:set_var(variable("confirmed", frontend), 1)
  end)
