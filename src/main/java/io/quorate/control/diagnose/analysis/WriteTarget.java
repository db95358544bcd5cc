package io.quorate.control.diagnose.analysis;

import io.quorate.model.CommitStall;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.Optional;

/** Selects the server for a write probe. */
public final class WriteTarget {

    private WriteTarget() {}

    /**
     * The cluster's primary, if it is reachable and writable, has no source, and has at least one connected replica.
     * Empty during maintenance, and in a replication group, which detects such failures itself.
     */
    public static Optional<InstanceKey> of(Topology topology, Instant now) {
        return topology.primary()
                .filter(primary -> primary.isLastCheckValid() && !primary.isReplica())
                .filter(primary -> !primary.annotations().isInMaintenanceAt(now))
                .filter(primary -> primary.instance()
                        .filter(WriteTarget::supportsWriteProbe)
                        .isPresent())
                .map(Member::key)
                .filter(primary -> topology.replicasOf(primary).stream().anyMatch(WriteTarget::isConnected));
    }

    /** Whether the server's threads, counters or error log suggest a storage fault. */
    public static boolean isSuspected(Member primary) {
        return primary.instance()
                .flatMap(server -> server.impairments().commitStall())
                .filter(stall -> stall != CommitStall.LOCK)
                .isPresent();
    }

    private static boolean supportsWriteProbe(Instance instance) {
        return !instance.isReadOnly() && instance.group().isEmpty() && !instance.isBinlogServer();
    }

    private static boolean isConnected(Member replica) {
        return replica.isLastCheckValid()
                && replica.channel()
                        .map(ReplicationChannel::ioThread)
                        .filter(thread -> thread.isRunning())
                        .isPresent();
    }
}
