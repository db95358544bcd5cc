package io.quorate.control.act.operations.plan.pseudogtid;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.Optional;

/** Chooses the server on which to inject Pseudo-GTID entries. */
public final class PseudoGtidTarget {

    private PseudoGtidTarget() {}

    /**
     * Returns the cluster's primary, or the first of two co-primaries, if any replica uses binlog coordinates. Empty if
     * all replicas use GTIDs, or if the primary is unreachable, is read-only or has no binary log.
     */
    public static Optional<Instance> primary(Topology topology) {
        boolean isNeeded = topology.members().stream()
                .flatMap(member -> member.instance().stream())
                .flatMap(instance -> instance.channels().stream())
                .anyMatch(channel -> !channel.usesGtid());
        return topology.primary()
                .filter(primary -> isNeeded && primary.isLastCheckValid())
                .flatMap(Member::instance)
                .filter(primary ->
                        !primary.isReadOnly() && primary.binaryLog().isEnabled() && !primary.isBinlogServer());
    }
}
