package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells the commits that a crash has caught in flight from those that broken or slow replication has left behind. Every
 * crash under asynchronous replication can lose the first kind, mostly unseen, so refusing the failover would protect
 * nothing.
 */
final class InFlightTail {

    private InFlightTail() {}

    /**
     * Whether the successor, or a replica that it copies from, was receiving until the failure and had kept up.
     *
     * @param arePositionsFinal false if the replicas may still receive transactions
     */
    static boolean explainsLoss(
            PrimaryFailure failure, CandidateSet candidateSet, Selection.Winner winner, boolean arePositionsFinal) {
        List<Candidate> receivers = Stream.concat(Stream.of(winner.candidate()), winner.catchUp().donors().stream())
                .filter(InFlightTail::hasOnlyLostItsSource)
                .toList();
        if (receivers.isEmpty() || !arePositionsFinal) {
            return !receivers.isEmpty();
        }
        if (gets(failure.lastWrites(), failure, candidateSet, winner)) {
            return true;
        }
        Member primary = failure.failedMember();
        boolean wasConnectedAtLastProbe = primary.instance().stream()
                .anyMatch(server ->
                        receivers.stream().anyMatch(replica -> server.replicas().contains(replica.key())));
        return failure.finalWrites().isEmpty()
                && wasConnectedAtLastProbe
                && gets(LastWrites.beforeLastProbe(primary.observation()), failure, candidateSet, winner);
    }

    private static boolean hasOnlyLostItsSource(Candidate replica) {
        ReplicationChannel channel = replica.instance().channel().orElse(replica.channel());
        return !replica.wasStoppedByOperator()
                && (!channel.ioError().isPresent() || channel.ioError().isLostConnection());
    }

    private static boolean gets(
            Optional<LastWrites> writes, PrimaryFailure failure, CandidateSet candidateSet, Selection.Winner winner) {
        return writes.flatMap(known -> known.progress(failure.failedMember(), candidateSet))
                .flatMap(written -> winner.catchUp().reachedProgress().map(reached -> reached.covers(written)))
                .orElse(false);
    }
}
