package io.quorate.control.act.recovery.plan.failover;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.Acknowledgers;
import io.quorate.model.ApplierSettings;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Restarts;
import io.quorate.model.SemiSync;
import io.quorate.model.Verdict;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Decides whether a successor is certain to get every commit that the failed primary of a lossless cluster has
 * acknowledged. Each such commit was received by at least {@code count} of the {@link #members}. So nothing is lost if
 * fewer than {@code count} members are <em>in doubt</em>, which means that they may hold, or may have discarded, a
 * commit that the successor does not get. Those members are also too few to acknowledge another commit if the primary
 * resumes.
 */
public final class AcknowledgerQuorum {

    private final PrimaryFailure failure;
    private final SortedSet<InstanceKey> members;
    private final SemiSync primarySemiSync;
    private final int count;

    private AcknowledgerQuorum(PrimaryFailure failure, Acknowledgers record) {
        this.failure = failure;
        this.primarySemiSync = SemiSyncCluster.semiSync(failure.failedMember());
        this.members = new TreeSet<>(record.servers());
        members.removeAll(failure.takeovers().unmovedReplicas());
        failure.topology().replicasOf(failure.failed()).stream()
                .filter(replica -> replica.isLastCheckValid()
                        && SemiSyncCluster.semiSync(replica).mayAcknowledge())
                .forEach(replica -> members.add(replica.key()));
        // The last probe can be newer than the record. A read-only server took no commits with its weaker settings.
        int enforcedCount = failure.failedMember()
                .instance()
                .filter(primary -> !primary.isReadOnly())
                .map(server -> SemiSyncVerdict.of(server).guaranteedCount())
                .orElse(record.count());
        this.count = Math.max(1, Math.min(record.count(), enforcedCount));
    }

    /** Empty unless the policy is lossless and the primary's record shows that the guarantee is in force. */
    public static Optional<AcknowledgerQuorum> of(PrimaryFailure failure, RecoveryPolicy policy) {
        return Acknowledgers.of(failure.failedMember())
                .filter(record -> policy.durability().isLossless()
                        && record.isGuaranteed()
                        && failure.otherCoPrimary().isEmpty())
                .map(record -> new AcknowledgerQuorum(failure, record));
    }

    /** False if the primary's last probe shows that it took writes without lossless semi-sync, whatever the record says. */
    public boolean isConfirmedByLastProbe() {
        // Judges the settings alone, because a stored probe does not say whether semi-sync was active.
        return SemiSyncVerdict.asPrimary(primarySemiSync, 0).guaranteedCount() > 0
                || failure.failedMember()
                        .instance()
                        .filter(primary -> !primary.isReadOnly())
                        .isEmpty();
    }

    /** The known servers that may hold an acknowledged commit. */
    public List<InstanceKey> members() {
        return List.copyOf(members);
    }

    /** Whether the replica may have restarted, and lost its relay logs, since the primary's last probe. */
    public boolean mayHaveLostRelayLogs(Member replica) {
        return replica.instance().filter(ApplierSettings::hasDurableRelayLogs).isEmpty()
                && failure.failedMember()
                        .observation()
                        .lastSeen()
                        .map(probedAt -> Restarts.mayHaveStartedAfter(replica.observation(), probedAt)
                                && !Restarts.wasRunningAt(replica.observation(), probedAt))
                        .orElse(true);
    }

    /** Whether too many members are in doubt, or a primary that was just demoted is missing, whichever replica is promoted. */
    boolean isOutOfReach(Measurement measurement) {
        return !doubts(key -> receivedBeforeReset(key).isPresent()
                                ? Verdict.allowed()
                                : checkProbes(key).and(() -> checkMeasurement(key, measurement)))
                        .isEmpty()
                || !measurement
                        .positions()
                        .keySet()
                        .containsAll(failure.takeovers().demotedPrimaries());
    }

    /**
     * Why the successor may lack an acknowledged commit, one phrase each; empty if it cannot.
     *
     * @param catchUp the successor's catch-up
     * @param loss the transactions that no reachable replica has received
     */
    List<String> doubts(Measurement measurement, CandidateSet candidateSet, CatchUp catchUp, Optional<Loss> loss) {
        List<String> doubts = new ArrayList<>(doubts(key -> check(key, measurement, candidateSet, catchUp)));
        // The members vouch only for the failed primary's own commits: their move to it discarded their relay logs.
        failure.takeovers().demotedPrimaries().stream()
                .filter(key -> !measurement.positions().containsKey(key)
                        || !checkPosition(key, candidateSet, catchUp).isAllowed())
                .sorted()
                .forEach(
                        key -> doubts.add(
                                key
                                        + " was the primary until just before the failure, and may hold commits that the successor cannot get"));
        loss.filter(missing -> !wasWaitingForAcknowledgement(missing))
                .ifPresent(missing -> doubts.add("no reachable replica has received " + missing.transactions()));
        return doubts;
    }

    private Verdict check(InstanceKey key, Measurement measurement, CandidateSet candidateSet, CatchUp catchUp) {
        GtidSet beforeReset = receivedBeforeReset(key).orElse(null);
        if (beforeReset != null) {
            return reaches(catchUp, new ReplicationProgress.Transactions(beforeReset))
                    ? Verdict.allowed()
                    : Verdict.unknown("had received transactions that the successor cannot get");
        }
        return checkProbes(key)
                .and(() -> checkMeasurement(key, measurement))
                .and(() -> isSilenced(key)
                        ? checkSilenced(key, candidateSet, catchUp)
                        : checkPosition(key, candidateSet, catchUp));
    }

    /** With a higher count, the attempt that has reset the candidate may have had doubts about it. One such member is then tolerated anyway. */
    private Optional<GtidSet> receivedBeforeReset(InstanceKey key) {
        return Optional.ofNullable(failure.resetCandidates().get(key)).filter(_ -> count == 1);
    }

    private List<String> doubts(Function<InstanceKey, Verdict> check) {
        List<String> doubts = new ArrayList<>();
        members.forEach(key -> check.apply(key).objection().ifPresent(doubt -> doubts.add(key + " " + doubt)));
        int unknownClients = Math.max(0, primarySemiSync.sourceClients() - members.size());
        if (doubts.size() + unknownClients < count) {
            return List.of();
        }
        if (unknownClients > 0) {
            doubts.add(failure.failed() + " had " + Plurals.of(unknownClients, "semi-sync client")
                    + " that Quorate does not monitor");
        }
        return List.copyOf(doubts);
    }

    private Verdict checkProbes(InstanceKey key) {
        Member replica = failure.topology().member(key).orElse(null);
        if (replica == null) {
            return Verdict.unknown("has left the cluster");
        }
        Optional<Instant> stalledSince = ReplicaStall.hiddenSince(replica);
        if (stalledSince.isPresent()) {
            if (!isSilenced(key)) {
                return Verdict.unknown("has a stalled I/O thread whose connection could not be ended");
            }
            // Whatever the replica has acknowledged was then in the primary's binary log at that probe.
            return failure.failedMember()
                            .observation()
                            .lastSeen()
                            .filter(stalledSince.get()::isBefore)
                            .isPresent()
                    ? Verdict.allowed()
                    : Verdict.unknown(
                            "has a stalled I/O thread that hides its position, and may have received commits after the primary's last probe");
        }
        if (!replica.isLastCheckValid()) {
            return Verdict.unknown("is unreachable");
        }
        if (replica.record().has(PendingCopy.class)) {
            return Verdict.unknown("is being rebuilt");
        }
        // An interrupted failover changes a replica's source only after the replica has applied its relay logs.
        if (!replicatesFromPrimary(replica) && !failure.stoppedByRecovery().contains(key)) {
            return Verdict.unknown("has another source, and changing the source discards relay logs");
        }
        return mayHaveLostRelayLogs(replica)
                        || RestartedReplicas.of(failure).replicaKeys().contains(key)
                ? Verdict.unknown("may have restarted since the primary's last probe, which can discard relay logs")
                : Verdict.allowed();
    }

    private boolean replicatesFromPrimary(Member replica) {
        return replica.instance()
                .flatMap(server -> server.channel().map(failure.latestPosition(server)::channel))
                .filter(channel -> channel.source().equals(failure.failed()))
                .isPresent();
    }

    private boolean isSilenced(InstanceKey key) {
        return failure.silencedReplicas().contains(key);
    }

    /** The freeze has no final position of such a replica, so its latest probe decides. */
    private Verdict checkSilenced(InstanceKey key, CandidateSet candidateSet, CatchUp catchUp) {
        Member replica = failure.topology().member(key).orElseThrow();
        boolean isCovered = replica.isLastCheckValid()
                ? CandidateSet.of(
                                failure,
                                Map.of(
                                        key,
                                        ReplicaPosition.of(replica.instance().orElseThrow())))
                        .candidates()
                        .stream()
                        .anyMatch(candidate -> isCovered(candidate, catchUp))
                : candidateSet.candidates().stream()
                        .anyMatch(other -> hasReadLastProbedEnd(other) && isCovered(other, catchUp));
        return isCovered
                ? Verdict.allowed()
                : Verdict.unknown("is stalled, and may have received transactions that the successor cannot get");
    }

    /**
     * Compares coordinates, because MySQL's {@code gtid_executed} lacks the commits that are acknowledged but not complete.
     * The forecast for a running primary assumes that the replica gets there.
     */
    private boolean hasReadLastProbedEnd(Candidate replica) {
        BinlogCoordinates end = failure.failedMember()
                .instance()
                .map(primary -> primary.binaryLog().coordinates())
                .orElse(BinlogCoordinates.NONE);
        ReplicationChannel channel = replica.channel();
        return !end.isEmpty()
                && channel.source().equals(failure.failed())
                && (channel.readCoordinates().equals(end)
                        || channel.readCoordinates().isAfter(end)
                        || failure.reprobedPositions().isEmpty());
    }

    private Verdict checkMeasurement(InstanceKey key, Measurement measurement) {
        if (isSilenced(key)) {
            return Verdict.allowed();
        }
        return measurement.connectingReplicas().contains(key)
                ? Verdict.unknown("has not stopped its I/O thread")
                : Optional.ofNullable(measurement.failures().get(key))
                        .map(reason -> Verdict.unknown("has failed (" + reason + ")"))
                        .orElseGet(Verdict::allowed);
    }

    private Verdict checkPosition(InstanceKey key, CandidateSet candidateSet, CatchUp catchUp) {
        boolean isCovered = candidateSet.candidates().stream()
                .filter(candidate -> candidate.key().equals(key))
                .findFirst()
                .map(candidate -> isCovered(candidate, catchUp) && wasCoveredBeforeFreeze(candidate, catchUp))
                .orElseGet(() -> failure.topology()
                        .instance(key)
                        .flatMap(Instance::executedGtids)
                        .filter(executed -> reaches(catchUp, new ReplicationProgress.Transactions(executed)))
                        .isPresent());
        return isCovered
                ? Verdict.allowed()
                : Verdict.unknown("may have received transactions that the successor cannot get");
    }

    /** Also checks the relay logs that MariaDB is about to discard, which a candidate's progress leaves out. */
    private static boolean isCovered(Candidate replica, CatchUp catchUp) {
        ReplicationChannel channel = replica.channel();
        Optional<Boolean> areRelayLogsCovered = channel.retrievedGtids()
                .filter(retrieved -> replica.instance().usesMariaDbGtid() && !retrieved.isEmpty())
                .map(retrieved -> reaches(catchUp, new ReplicationProgress.Transactions(retrieved)));
        return replica.isProgressFreeOfErrantGtids()
                ? catchUp.covers(replica) && areRelayLogsCovered.orElse(true)
                : areRelayLogsCovered.orElse(false);
    }

    /** The freeze starts MariaDB's SQL thread, which discards the relay logs if the I/O thread has just stopped. */
    private boolean wasCoveredBeforeFreeze(Candidate replica, CatchUp catchUp) {
        ReplicationChannel before = failure.latestPosition(replica.instance()).channel(replica.channel());
        return before.retrievedGtids()
                .filter(retrieved -> before.wouldPurgeRelayLogs() && !retrieved.isEmpty())
                .map(retrieved -> reaches(catchUp, new ReplicationProgress.Transactions(retrieved)))
                .orElse(true);
    }

    private static boolean reaches(CatchUp catchUp, ReplicationProgress progress) {
        return catchUp.reachedProgress()
                .filter(reached -> reached.covers(progress))
                .isPresent();
    }

    /** Unlike MySQL's {@code gtid_executed}, MariaDB's position includes the commits that still wait for the disk or a replica. */
    boolean wasWaitingForAcknowledgement(Loss loss) {
        boolean isMariaDb = failure.failedMember()
                .instance()
                .map(Instance::version)
                .filter(version -> version.isMariaDb())
                .isPresent();
        boolean waitsForDisk = failure.failedMember()
                .instance()
                .flatMap(server -> server.impairments().commitStall())
                .filter(stall -> stall.isStorageFault()
                        && SemiSyncVerdict.of(primarySemiSync).guaranteedCount() > 0)
                .isPresent();
        return isMariaDb
                && (waitsForDisk
                        || loss.count()
                                .filter(missing -> missing <= primarySemiSync.waitingCommits())
                                .isPresent());
    }
}
