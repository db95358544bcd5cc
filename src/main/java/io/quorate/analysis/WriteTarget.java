package io.quorate.analysis;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.Optional;

/**
 * Selects the server for a write probe. The write probe is an ordinary transaction, so it must not run on a primary
 * that has been replaced, where it would be an errant transaction.
 */
public final class WriteTarget {

    private WriteTarget() {}

    /**
     * The cluster's primary, if it is reachable and writable, has no source, and has at least one connected replica.
     * Empty during maintenance, in a replication group (which detects such failures itself), and with statement-based
     * logging (where the effect of a statement depends on the server).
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

    private static boolean supportsWriteProbe(Instance instance) {
        return !instance.isReadOnly()
                && instance.group().isEmpty()
                && !instance.isBinlogServer()
                && !instance.binaryLog().format().equals("STATEMENT");
    }

    private static boolean isConnected(Member replica) {
        return replica.isLastCheckValid()
                && replica.channel()
                        .map(ReplicationChannel::ioThread)
                        .filter(thread -> thread.isRunning())
                        .isPresent();
    }
}
