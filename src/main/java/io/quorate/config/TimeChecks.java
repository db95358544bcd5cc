package io.quorate.config;

import io.quorate.settings.BackendKeys;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.TopologyKeys;

/** Lengths of time that must fit each other. */
final class TimeChecks {

    private TimeChecks() {}

    static void check(Configuration c, Checks checks) {
        if (c.duration(TopologyKeys.PROBE_TIMEOUT_SECONDS)
                        .compareTo(c.duration(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS))
                <= 0) {
            checks.refuse(
                    TopologyKeys.PROBE_TIMEOUT_SECONDS,
                    "ProbeTimeoutSeconds is " + c.get(TopologyKeys.PROBE_TIMEOUT_SECONDS)
                            + ", which connecting alone may take (MySQLConnectTimeoutSeconds is "
                            + c.get(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS)
                            + "); expected more, or 0 for a fitting value",
                    BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS);
        }
        if (c.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX) < c.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)) {
            checks.refuse(
                    DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX,
                    "DeadInstancePollSecondsMax is " + c.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX)
                            + ", less than InstancePollSeconds, " + c.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                            + "; expected at least as much",
                    DiscoveryKeys.INSTANCE_POLL_SECONDS);
        }
    }
}
