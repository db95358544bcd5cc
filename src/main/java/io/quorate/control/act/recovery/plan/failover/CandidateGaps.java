package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.GtidState;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the transactions that each candidate lacks and cannot get by replicating. Compares the candidate with the
 * failed primary's last probe and with every reachable replica.
 */
final class CandidateGaps {

    private CandidateGaps() {}

    static List<Candidate> withGaps(PrimaryFailure failure, List<Candidate> candidates) {
        Topology topology = failure.topology();
        if (IncompleteData.isIntermediateWithPermanentGap(failure.failedMember(), topology)) {
            return candidates;
        }
        GtidSet replicaGtids = gtidsOfMariaDbReplicas(failure, candidates);
        return candidates.stream()
                .map(candidate -> candidate.withGap(findGap(candidate, replicaGtids, topology)))
                .toList();
    }

    private static Optional<ReplicationGap> findGap(Candidate candidate, GtidSet replicaGtids, Topology topology) {
        Optional<ReplicationGap> gapAtLastProbe = ReplicationGaps.of(candidate.member(), topology);
        return gapAtLastProbe
                .filter(ReplicationGap::isPermanent)
                .or(() -> candidate.executed().orElse(null) instanceof OracleGtidSet
                        ? ReplicationGaps.observedGapOf(withMeasuredState(candidate), topology)
                        : ReplicationGaps.relativeTo(candidate.member(), replicaGtids, topology));
    }

    /**
     * The member with the channel status and GTID set that the failover has just read, instead of those from its last
     * probe. A MySQL replica may have read past a gap since that probe.
     */
    private static Member withMeasuredState(Candidate candidate) {
        Member member = candidate.member();
        GtidState gtid = candidate.instance().gtid();
        Instance measuredInstance = candidate
                .instance()
                .withChannels(List.of(candidate.channel()))
                .withGtid(new GtidState(gtid.mode(), candidate.executed(), gtid.purged(), gtid.errant()));
        return new Member(
                member.observation().withInstance(measuredInstance),
                member.annotations(),
                member.depth(),
                member.isCoPrimary());
    }

    /** The transactions that the MariaDB replicas hold, without errant ones. */
    private static GtidSet gtidsOfMariaDbReplicas(PrimaryFailure failure, List<Candidate> candidates) {
        Stream<GtidSet> candidateGtids = candidates.stream()
                .filter(Candidate::isProgressFreeOfErrantGtids)
                .flatMap(c -> c.receivedGtidsWithoutErrant().stream());
        Stream<GtidSet> indirectReplicaGtids = candidates.stream()
                .filter(candidate -> !candidate.hasErrantTransactions())
                .flatMap(candidate -> failure.topology().replicasOf(candidate.key()).stream())
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .filter(replica ->
                        !replica.gtid().hasErrant() && replica.channels().size() == 1)
                .flatMap(replica -> replica.executedGtids().stream());
        return Stream.concat(candidateGtids, indirectReplicaGtids)
                .filter(MariaDbGtidSet.class::isInstance)
                .reduce(MariaDbGtidSet.empty(), GtidSet::union);
    }
}
