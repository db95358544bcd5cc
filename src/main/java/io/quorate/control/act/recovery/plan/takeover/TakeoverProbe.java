package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.model.BusyClient;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of the cluster just before a takeover.
 *
 * @param topology with every server freshly probed
 * @param busyClients sessions on the primary that would block setting it read-only
 * @param acceptsReplicationAccount whether the target accepts logins with the replication account that it currently
 *     uses to connect to the primary; empty if unknown
 * @param runningRecovery describes a running recovery of the cluster
 */
public record TakeoverProbe(
        Topology topology,
        List<BusyClient> busyClients,
        Optional<Boolean> acceptsReplicationAccount,
        Optional<String> runningRecovery,
        ChannelPortability channelPortability,
        Instant now) {

    /**
     * Describes how well the target's replication channel settings can be copied to the old primary, which needs them
     * when it becomes a replica.
     *
     * @param problem why the channel's credentials or options cannot be copied
     * @param files paths of the files that the channel uses
     * @param hostOptions options that apply only to the target's host
     */
    public record ChannelPortability(Optional<String> problem, List<String> files, List<String> hostOptions) {
        public static final ChannelPortability PORTABLE =
                new ChannelPortability(Optional.empty(), List.of(), List.of());
    }

    public TakeoverProbe {
        busyClients = List.copyOf(busyClients);
    }
}
