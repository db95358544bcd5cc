package io.quorate.control.route.publishing;

import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.List;
import java.util.Optional;

/** The primaries of a cluster as the API reports them: only servers that were reached at least once. */
public final class Primaries {

    private Primaries() {}

    /** The cluster's primaries that were reached at least once: writable servers first, then by depth. */
    static List<Member> reachedPrimaries(ClusterView cluster) {
        return cluster.topology().roots().stream()
                .filter(primary -> primary.instance().isPresent())
                .toList();
    }

    static Optional<Member> firstPrimary(ClusterView cluster) {
        return reachedPrimaries(cluster).stream().findFirst();
    }

    /**
     * The cluster's primary. Right after a failover, the topology may still show the new primary as a replica of the
     * fenced former primary. The new primary is returned in that case too.
     */
    public static Optional<Member> current(ClusterView cluster, ServerStatuses statuses) {
        return firstPrimary(cluster)
                .map(primary -> statuses.fenceOf(primary.key())
                        .flatMap(status -> cluster.member(status.primary()))
                        .filter(successor -> successor.instance().isPresent())
                        .orElse(primary));
    }

    /** The primary to publish; empty if none is writable. */
    public static Optional<Member> firstWritable(ClusterView cluster) {
        return firstPrimary(cluster).filter(Primaries::isWritable);
    }

    public static List<InstanceKey> writable(ClusterView cluster) {
        return reachedPrimaries(cluster).stream()
                .filter(Primaries::isWritable)
                .map(Member::key)
                .toList();
    }

    private static boolean isWritable(Member member) {
        return member.instance().map(i -> !i.isReadOnly()).orElse(false);
    }
}
