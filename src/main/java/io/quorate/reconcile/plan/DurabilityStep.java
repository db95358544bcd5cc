package io.quorate.reconcile.plan;

import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/** One step towards the declared durability of a cluster. */
public sealed interface DurabilityStep {

    /** Stores the primary's record. */
    record StoreRecord(Acknowledgers acknowledgers) implements DurabilityStep {}

    record RemoveRecord(InstanceKey server) implements DurabilityStep {}

    /** Waits briefly and probes again, because the next decision compares two probes. */
    record ProbeAgain() implements DurabilityStep {}

    /** A step that changes a server. */
    sealed interface ServerChange extends DurabilityStep {
        InstanceKey server();

        /** The record that must be committed before the server is changed. */
        default Optional<Acknowledgers> recordFirst() {
            return Optional.empty();
        }
    }

    record LoadPlugins(InstanceKey server) implements ServerChange {}

    /** Sets the source-side variables of a replica for a later promotion, without enabling the source side. */
    record PresetSource(InstanceKey server) implements ServerChange {}

    record DisableSource(InstanceKey server) implements ServerChange {}

    /** Makes the primary's commits wait for this many replicas. The count 0 disables semi-sync. */
    record WaitForReplicas(InstanceKey server, int count, Acknowledgers acknowledgers) implements ServerChange {
        @Override
        public Optional<Acknowledgers> recordFirst() {
            return Optional.of(acknowledgers);
        }
    }

    /** See {@link io.quorate.operations.plan.ClientStep.ReleaseCommits}. */
    record ReleaseCommits(InstanceKey server) implements ServerChange {}

    /**
     * Replaces {@link ReleaseCommits} on MariaDB while no write is possible, because a second commit group holds the
     * binary log's mutex as it waits for the first.
     *
     * @param receivedGtids what an acknowledging replica has received
     */
    record EndWait(InstanceKey server, GtidSet receivedGtids) implements ServerChange {}

    record EnableReplica(InstanceKey server, ReplicationChannel channel, Acknowledgers acknowledgers)
            implements ServerChange {
        @Override
        public Optional<Acknowledgers> recordFirst() {
            return Optional.of(acknowledgers);
        }
    }

    /** @param channelToReconnect present if the I/O thread must be restarted to stop acknowledging */
    record DisableReplica(InstanceKey server, Optional<ReplicationChannel> channelToReconnect)
            implements ServerChange {}
}
