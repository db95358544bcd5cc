package io.quorate.control.act.recovery.plan.failover;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.health.ServerVerdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The replicas of a dead primary whose positions have been read, and their combined progress. If any replica uses
 * GTIDs, all replicas are compared by the more common GTID flavor (MySQL or MariaDB), and replicas of the other flavor
 * count as having no GTIDs. If no replica uses GTIDs, all are compared by their coordinates in the primary's binary
 * log.
 */
final class CandidateSet {

    private final List<Candidate> candidates;
    private final Optional<ReplicationProgress> combinedProgress;

    /**
     * Computes the combined progress.
     *
     * @param binlogCoordinatesSource without GTIDs, the server whose binlog coordinates count; replicas that read
     *     another log cannot be compared
     */
    private CandidateSet(List<Candidate> candidates, Optional<InstanceKey> binlogCoordinatesSource) {
        this.candidates = candidates;
        this.combinedProgress = candidates.stream()
                .filter(c -> c.isProgressFreeOfErrantGtids()
                        && c.binlogCoordinatesSource().equals(binlogCoordinatesSource))
                .flatMap(c -> c.progressWithoutErrant().stream())
                .reduce(ReplicationProgress::union);
    }

    static CandidateSet of(PrimaryFailure failure, Map<InstanceKey, ReplicaPosition> positions) {
        Optional<Instance> primary = failure.failedMember().instance();
        List<Candidate> candidates = new ArrayList<>();
        for (Member member : OrphanedReplicas.reachable(failure.topology(), failure.failed())) {
            ReplicaPosition replicaPosition = positions.get(member.key());
            if (replicaPosition != null) {
                member.instance()
                        .ifPresent(instance -> toCandidate(failure, member, instance, replicaPosition, primary)
                                .ifPresent(candidates::add));
            }
        }
        return withCommonComparisonBasis(failure, CandidateGaps.withGaps(failure, withMajorityGtidFlavor(candidates)));
    }

    private static CandidateSet withCommonComparisonBasis(PrimaryFailure failure, List<Candidate> candidates) {
        if (candidates.stream().anyMatch(c -> c.gtidPositioning().isPresent())) {
            return new CandidateSet(candidates, Optional.empty());
        }
        List<Candidate> coordinateCandidates = candidates.stream()
                .map(c -> c.comparedByCoordinates(failure.binlogOwnerOf(c.channel())))
                .toList();
        return new CandidateSet(coordinateCandidates, mainBinlogOwner(failure.failed(), coordinateCandidates));
    }

    /** The failed primary if any replica reads its binary log, otherwise the server whose log most replicas read. */
    private static Optional<InstanceKey> mainBinlogOwner(InstanceKey failed, List<Candidate> coordinateCandidates) {
        Map<InstanceKey, Long> readerCountByOwner = coordinateCandidates.stream()
                .flatMap(c -> c.binlogCoordinatesSource().stream())
                .collect(Collectors.groupingBy(
                        binlogCoordinatesSource -> binlogCoordinatesSource, TreeMap::new, Collectors.counting()));
        return readerCountByOwner.containsKey(failed)
                ? Optional.of(failed)
                : readerCountByOwner.entrySet().stream()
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
        Optional<ReplicationChannel> probedChannel = instance.channel();
        // The topology may predate the reset of an interrupted failover's candidate.
        return probedChannel.filter(replicaPosition::hasChannel).map(channel -> {
            Optional<GtidSet> executed = replicaPosition.executed();
            return new Candidate(
                    member,
                    instance,
                    replicaPosition.channel(channel),
                    failure.isStoppedByOperator(instance, channel),
                    executed,
                    failure.wasWriterSinceLastProbe(member.key())
                            ? instance.gtid().errant()
                            : ReplicaErrantGtids.of(instance, executed, primary),
                    Optional.empty(),
                    replicaPosition.blockage(),
                    ServerVerdict.of(member, failure.topology()).withPrimary(failure.failedMember()),
                    Optional.empty());
        });
    }

    private static List<Candidate> withMajorityGtidFlavor(List<Candidate> candidates) {
        long oracleCount =
                candidates.stream().filter(CandidateSet::hasOracleGtids).count();
        long mariaDbCount = candidates.stream()
                .filter(c -> c.executed().isPresent() && !hasOracleGtids(c))
                .count();
        boolean useOracle = oracleCount >= mariaDbCount;
        return candidates.stream()
                .map(c -> c.executed().isEmpty() || hasOracleGtids(c) == useOracle ? c : c.withoutGtids())
                .toList();
    }

    private static boolean hasOracleGtids(Candidate c) {
        return c.executed().map(OracleGtidSet.class::isInstance).orElse(false);
    }

    List<Candidate> candidates() {
        return candidates;
    }

    /** The candidates' instances. Omits binlog servers, unless there are no other replicas. */
    List<Instance> instances() {
        List<Instance> servers = candidates.stream()
                .map(Candidate::instance)
                .filter(instance -> !instance.isBinlogServer())
                .toList();
        return servers.isEmpty() ? candidates.stream().map(Candidate::instance).toList() : servers;
    }

    boolean isEmpty() {
        return candidates.isEmpty();
    }

    /** Whether the replicas are compared by binlog coordinates, which is the case if none of them uses GTIDs. */
    boolean areComparedByCoordinates() {
        return candidates.stream().anyMatch(c -> c.binlogCoordinatesSource().isPresent());
    }

    /** Orchestrator's name for the way replicas are compared and repointed. */
    String recoveryMethodName() {
        if (candidates.stream().anyMatch(c -> c.gtidPositioning().isPresent())) {
            return "MasterRecoveryGTID";
        }
        return areComparedByCoordinates() ? "MasterRecoveryPseudoGTID" : "NotMasterRecovery";
    }

    /** Whether the replica read a different binary log from the others, so that their positions cannot be compared. */
    boolean isIncomparable(Candidate candidate) {
        return candidate.binlogCoordinatesSource().isPresent()
                && combinedProgress.isPresent()
                && !candidate
                        .progressWithoutErrant()
                        .map(combinedProgress.get()::covers)
                        .orElse(false);
    }

    /** The union of what the replicas received from the primary; empty if unknown. */
    Optional<ReplicationProgress> combinedProgress() {
        return combinedProgress;
    }

    /**
     * How much of {@link #combinedProgress()} the replica has not received, in the unit of
     * {@link ReplicationProgress#amountBeyond}; {@code Long.MAX_VALUE} if unknown.
     */
    long missingAmount(Candidate candidate) {
        return candidate
                .progressWithoutErrant()
                .filter(progress -> !isIncomparable(candidate))
                .flatMap(progress -> combinedProgress.map(combined -> combined.amountBeyond(progress)))
                .orElse(Long.MAX_VALUE);
    }

    String describeAmount(long amount) {
        return combinedProgress
                .map(combined -> combined.describeAmount(amount))
                .orElseGet(() -> Plurals.of(amount, "transaction"));
    }
}
