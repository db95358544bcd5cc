package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.TopologyKeys;

/** Checks that related durations are consistent. */
final class TimeChecks {

    private TimeChecks() {}

    static void check(Configuration config, Checks checks) {
        if (config.duration(TopologyKeys.PROBE_TIMEOUT_SECONDS)
                        .compareTo(config.duration(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS))
                <= 0) {
            checks.error(
                    TopologyKeys.PROBE_TIMEOUT_SECONDS,
                    "ProbeTimeoutSeconds is " + config.get(TopologyKeys.PROBE_TIMEOUT_SECONDS)
                            + ", which leaves no time after connecting (MySQLConnectTimeoutSeconds is "
                            + config.get(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS)
                            + "); raise it, or set it to 0 to have it calculated automatically",
                    BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS);
        }
        if (config.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX)
                < config.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)) {
            checks.error(
                    DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX,
                    "DeadInstancePollSecondsMax is " + config.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX)
                            + ", less than InstancePollSeconds, " + config.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                            + "; raise it to at least that value",
                    DiscoveryKeys.INSTANCE_POLL_SECONDS);
        }
    }
}
