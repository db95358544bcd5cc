package io.quorate.model;

import java.time.Duration;

/**
 * The configured limits beyond which a server's state is a problem. They apply to all servers.
 *
 * @param pollPeriod the interval between probes ({@code InstancePollSeconds})
 * @param reasonableLag a higher lag is reported as a problem ({@code ReasonableReplicationLagSeconds})
 * @param maintenanceLag a higher lag prevents moves by binlog coordinates
 *     ({@code ReasonableMaintenanceReplicationLagSeconds})
 */
public record Thresholds(Duration pollPeriod, Duration reasonableLag, Duration maintenanceLag) {

    public static final Thresholds DEFAULTS =
            new Thresholds(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(20));

    /** A server counts as recently checked while its last probe is at most this old. */
    public Duration maxRecentCheckAge() {
        return pollPeriod.multipliedBy(5);
    }
}
