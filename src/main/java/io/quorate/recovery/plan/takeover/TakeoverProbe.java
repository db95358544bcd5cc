package io.quorate.recovery.plan.takeover;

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
 * @param acceptsReplicationAccount whether the account with which the target replicates from the primary can also be
 *     used to replicate from the target; empty if unknown
 * @param runningRecovery describes a running recovery of the cluster
 */
public record TakeoverProbe(
        Topology topology,
        List<BusyClient> busyClients,
        Optional<Boolean> acceptsReplicationAccount,
        Optional<String> runningRecovery,
        Channel channel,
        Instant now) {

    /**
     * The replication channel of the future primary, whose settings the old primary will copy when it becomes a
     * replica.
     *
     * @param problem why the channel's credentials or options cannot be copied
     * @param files paths of the files that the channel uses
     * @param hostOptions options that apply only to the target's host
     */
    public record Channel(Optional<String> problem, List<String> files, List<String> hostOptions) {
        public static final Channel PORTABLE = new Channel(Optional.empty(), List.of(), List.of());
    }

    public TakeoverProbe {
        busyClients = List.copyOf(busyClients);
    }
}
