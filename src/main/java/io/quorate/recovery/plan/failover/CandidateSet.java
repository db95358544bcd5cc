package io.quorate.recovery.plan.failover;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Plurals;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.recovery.plan.IncompleteData;
import io.quorate.recovery.plan.ReplicaPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The measured replicas of a dead primary, and their combined progress. If any replica uses GTIDs, all are compared by
 * GTIDs of one flavor, and the others count as having none. Otherwise they are compared by their coordinates in the
 * primary's binary log.
 */
final class CandidateSet {

    private final List<Candidate> all;
    private final Optional<ReplicationProgress> total;

    /**
     * Computes the combined progress.
     *
     * @param binlogOwner without GTIDs, the server whose binlog coordinates count; replicas that read another log
     *     cannot be compared
     */
    private CandidateSet(List<Candidate> all, Optional<InstanceKey> binlogOwner) {
        this.all = all;
        this.total = all.stream()
                .filter(c -> c.isProgressClean() && c.binlogOwner().equals(binlogOwner))
                .flatMap(c -> c.progress().stream())
                .reduce(ReplicationProgress::union);
    }

    static CandidateSet of(PrimaryFailure failure, Map<InstanceKey, ReplicaPosition> positions) {
        Optional<Instance> primary = failure.failedMember().instance();
        List<Candidate> found = new ArrayList<>();
        for (Member member : OrphanedReplicas.reachable(failure.topology(), failure.failed())) {
            ReplicaPosition replicaPosition = positions.get(member.key());
            if (replicaPosition != null) {
                member.instance()
                        .ifPresent(instance -> toCandidate(failure, member, instance, replicaPosition, primary)
                                .ifPresent(found::add));
            }
        }
        return comparable(failure, CandidateGaps.withGaps(failure, ofOneFlavor(found)));
    }

    private static CandidateSet comparable(PrimaryFailure failure, List<Candidate> found) {
        if (found.stream().anyMatch(c -> c.positioning().isPresent())) {
            return new CandidateSet(found, Optional.empty());
        }
        List<Candidate> byCoordinates = found.stream()
                .map(c -> c.comparedByCoordinates(failure.binlogOwnerOf(c.channel())))
                .toList();
        return new CandidateSet(byCoordinates, mainBinlogOwner(failure.failed(), byCoordinates));
    }

    /** The failed primary if any replica reads its binary log, otherwise the server whose log most replicas read. */
    private static Optional<InstanceKey> mainBinlogOwner(InstanceKey failed, List<Candidate> byCoordinates) {
        Map<InstanceKey, Long> readers = byCoordinates.stream()
                .flatMap(c -> c.binlogOwner().stream())
                .collect(Collectors.groupingBy(binlogOwner -> binlogOwner, TreeMap::new, Collectors.counting()));
        return readers.containsKey(failed)
                ? Optional.of(failed)
                : readers.entrySet().stream()
                        .max(Map.Entry.<InstanceKey, Long>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                        .map(Map.Entry::getKey);
    }

    private static Optional<Candidate> toCandidate(
            PrimaryFailure failure,
            Member member,
            Instance instance,
            ReplicaPosition replicaPosition,
            Optional<Instance> primary) {
        Optional<ReplicationChannel> before = instance.channel();
        return before.map(channel -> {
            Optional<GtidSet> executed = replicaPosition.executed();
            return new Candidate(
                    member,
                    instance,
                    replicaPosition.channel(channel),
                    failure.isStopped(instance, channel),
                    executed,
                    failure.isOtherCoPrimary(member.key())
                            ? instance.gtid().errant()
                            : ErrantSinceProbe.of(instance, executed, primary),
                    Optional.empty(),
                    replicaPosition.blockage(),
                    IncompleteData.apartFromGaps(member, failure.failedMember(), failure.topology())
                            .or(() -> replicaPosition.channel(channel).isFiltered()
                                    ? Optional.of("replication filters were added to it after the last probe")
                                    : Optional.empty()),
                    Optional.empty());
        });
    }

    private static List<Candidate> ofOneFlavor(List<Candidate> found) {
        long oracle = found.stream().filter(CandidateSet::isOracle).count();
        long mariaDb = found.stream()
                .filter(c -> c.executed().isPresent() && !isOracle(c))
                .count();
        boolean useOracle = oracle >= mariaDb;
        return found.stream()
                .map(c -> c.executed().isEmpty() || isOracle(c) == useOracle ? c : c.withoutGtids())
                .toList();
    }

    private static boolean isOracle(Candidate c) {
        return c.executed().map(OracleGtidSet.class::isInstance).orElse(false);
    }

    List<Candidate> all() {
        return all;
    }

    /** The candidates' instances. Omits binlog servers, unless there are no other replicas. */
    List<Instance> instances() {
        List<Instance> servers = all.stream()
                .map(Candidate::instance)
                .filter(instance -> !instance.isBinlogServer())
                .toList();
        return servers.isEmpty() ? all.stream().map(Candidate::instance).toList() : servers;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Whether the replicas are compared by binlog coordinates, which is the case if none of them uses GTIDs. */
    boolean areComparedByCoordinates() {
        return all.stream().anyMatch(c -> c.binlogOwner().isPresent());
    }

    /** Orchestrator's name for the way replicas are compared and repointed. */
    String method() {
        if (all.stream().anyMatch(c -> c.positioning().isPresent())) {
            return "MasterRecoveryGTID";
        }
        return areComparedByCoordinates() ? "MasterRecoveryPseudoGTID" : "NotMasterRecovery";
    }

    /** Whether the replica read a different binary log from the others, so that their positions cannot be compared. */
    boolean isIncomparable(Candidate candidate) {
        return candidate.binlogOwner().isPresent()
                && total.isPresent()
                && !candidate.progress().map(total.get()::covers).orElse(false);
    }

    /** The union of what the replicas received from the primary; empty if unknown. */
    Optional<ReplicationProgress> total() {
        return total;
    }

    /**
     * How much of {@link #total()} the replica has not received, in the unit of
     * {@link ReplicationProgress#amountBeyond}; {@code Long.MAX_VALUE} if unknown.
     */
    long missing(Candidate candidate) {
        return candidate
                .progress()
                .filter(own -> !isIncomparable(candidate))
                .flatMap(own -> total.map(t -> t.amountBeyond(own)))
                .orElse(Long.MAX_VALUE);
    }

    String describeAmount(long amount) {
        return total.map(t -> t.describeAmount(amount)).orElseGet(() -> Plurals.of(amount, "transaction"));
    }
}
