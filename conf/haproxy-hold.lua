-- Makes new connections wait during a Quorate takeover. See haproxy-managed.cfg and docs/reference/recovery/proxies.md.
-- Quorate begins a hold by setting a process variable to the time at which the hold expires, and ends it by setting 0.

local POLL_MILLISECONDS = 5

-- The frontends that have run the action, so that Quorate can tell if a frontend lacks the rule.
local used = {}

-- Hexadecimal, because a variable's name allows fewer characters than a frontend's.
local function variable_of(frontend)
  return "proc.quorate_hold_" .. frontend:gsub(".", function(character)
    return string.format("%02x", character:byte())
  end)
end

local function is_held(context, variable)
  local expiry = context:get_var(variable)
  return expiry ~= nil and expiry > os.time()
end

core.register_action("quorate_hold", { "tcp-req" }, function(txn)
  local frontend = txn.f:fe_name()
  local variable = variable_of(frontend)
  used[frontend] = true
  while is_held(txn, variable) do
    core.msleep(POLL_MILLISECONDS)
  end
end)

core.register_cli({ "show", "quorate" }, "show quorate <frontend> : report whether new connections are held",
  function(applet, _, _, frontend)
    frontend = frontend or ""
    applet:send(string.format("held=%s used=%s\n", is_held(applet, variable_of(frontend)), used[frontend] == true))
  end)
