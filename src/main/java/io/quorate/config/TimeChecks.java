package io.quorate.config;

import io.quorate.settings.BackendKeys;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.TopologyKeys;

/** Checks that related durations are consistent. */
final class TimeChecks {

    private TimeChecks() {}

    static void check(Configuration c, Checks checks) {
        if (c.duration(TopologyKeys.PROBE_TIMEOUT_SECONDS)
                        .compareTo(c.duration(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS))
                <= 0) {
            checks.error(
                    TopologyKeys.PROBE_TIMEOUT_SECONDS,
                    "ProbeTimeoutSeconds is " + c.get(TopologyKeys.PROBE_TIMEOUT_SECONDS)
                            + ", which leaves no time after connecting (MySQLConnectTimeoutSeconds is "
                            + c.get(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS)
                            + "); raise it, or set it to 0 to have it calculated automatically",
                    BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS);
        }
        if (c.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX) < c.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)) {
            checks.error(
                    DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX,
                    "DeadInstancePollSecondsMax is " + c.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX)
                            + ", less than InstancePollSeconds, " + c.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                            + "; raise it to at least that value",
                    DiscoveryKeys.INSTANCE_POLL_SECONDS);
        }
    }
}
