package io.quorate.model;

import static io.quorate.model.SemiSyncCluster.semiSync;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the replicas that acknowledge the commits of a lossless primary.
 *
 * @param primary the current primary, or the server that is about to be promoted
 */
public record AcknowledgerChoice(DurabilityPolicy policy, Instance primary) {

    /** Replicas that already acknowledge keep that role unless another one is clearly better. */
    private static final Comparator<Member> BEST_FIRST = Comparator.comparing(
                    (Member replica) -> !replica.isReplicating())
            .thenComparingInt(replica -> -semiSync(replica).priority())
            .thenComparing(replica -> !semiSync(replica).replicaActive())
            .thenComparing(replica -> !replica.instance()
                    .map(server -> server.binaryLog().logsReplicaUpdates())
                    .orElse(false))
            .thenComparing(Member::promotionRule)
            .thenComparing(Member::key);

    /**
     * One more than a commit needs, so that the failure of one replica blocks no write. More would make a failover
     * depend on more servers, because it must hear from all acknowledging replicas but {@code count - 1}.
     */
    public int wantedReplicas() {
        return policy.countFor(primary) + 1;
    }

    /**
     * Returns at most {@link #wantedReplicas} suitable servers, best first.
     *
     * @param candidates servers that are, or are about to be, running direct replicas of the primary
     */
    public List<Member> choose(Collection<Member> candidates) {
        return candidates.stream()
                .filter(this::isSuitable)
                .sorted(BEST_FIRST)
                .limit(wantedReplicas())
                .toList();
    }

    public boolean isSuitable(Member replica) {
        return unsuitability(replica).isEmpty();
    }

    /**
     * Why the server must not acknowledge, as a phrase that follows its name; empty if it may. Does not depend on the
     * server's current source, or on whether it is running.
     */
    public Optional<String> unsuitability(Member replica) {
        Instance server = replica.instance().orElse(null);
        if (server == null) {
            return Optional.of("has never been probed");
        }
        if (PendingRestart.isSetOn(replica)) {
            return Optional.of("is being restarted by a job");
        }
        if (server.isBinlogServer() || !server.binaryLog().isEnabled()) {
            return Optional.of(server.isBinlogServer() ? "is a binlog server" : "has no binary log");
        }
        if (replica.observation().multiSource().isPresent() || ClusterScope.isMultiSource(server)) {
            return Optional.of("has several sources");
        }
        if (!server.configuredDelay().isZero()) {
            return Optional.of("is a delayed replica");
        }
        if (server.channel().filter(ReplicationChannel::isFiltered).isPresent()) {
            return Optional.of("has replication filters");
        }
        // A priority on the primary shows that DetectSemiSyncEnforcedQuery is in use.
        if (primary.semiSync().priority() > 0 && server.semiSync().priority() <= 0) {
            return Optional.of("has the semi-sync priority 0");
        }
        return policy.mode() == DurabilityPolicy.Mode.LOSSLESS_CROSS_DC ? dataCenterProblem(server) : Optional.empty();
    }

    private Optional<String> dataCenterProblem(Instance replica) {
        String primaryDataCenter = primary.location().dataCenter();
        String dataCenter = replica.location().dataCenter();
        if (dataCenter.isEmpty() || primaryDataCenter.isEmpty()) {
            return Optional.of("is not known to be in another data center");
        }
        return dataCenter.equals(primaryDataCenter) ? Optional.of("is in the primary's data center") : Optional.empty();
    }
}
