package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * How a failover could differ from its prediction if only one replica has received the last transactions when the
 * primary dies.
 *
 * @param alternativeSuccessors replicas that would then be promoted instead of the predicted successor
 * @param unusableDonors replicas from which no candidate could copy those transactions
 * @param canBlockFailover whether acknowledgements from the {@code unusableDonors} are enough for a semi-sync commit;
 *     the failover would then be refused, to avoid losing that commit
 * @param donorsWithErrantTransactions replicas whose errant transactions the successor would copy along with the last
 *     transactions
 */
public record InFlightRisk(
        List<InstanceKey> alternativeSuccessors,
        List<InstanceKey> unusableDonors,
        boolean canBlockFailover,
        List<InstanceKey> donorsWithErrantTransactions) {

    public static final InFlightRisk NONE = new InFlightRisk(List.of(), List.of(), false, List.of());

    /**
     * Computes the risk.
     *
     * @param failure must be a failure for which the planner finds a successor
     */
    public static InFlightRisk of(PrimaryFailure failure, RecoveryPolicy policy) {
        Selection selection = new DeadPrimaryPlanner(policy).selection(failure, key -> true);
        Candidate successor = selection.winner().candidate();
        List<Candidate> eligible = selection.eligible();
        List<Candidate> alternativeSuccessors = new ArrayList<>();
        List<Candidate> unusableDonors = new ArrayList<>();
        List<Candidate> donorsWithErrantTransactions = new ArrayList<>();
        for (Candidate replicaAhead : selection.ranked()) {
            if (replicaAhead.wasStoppedByOperator() || replicaAhead.key().equals(successor.key())) {
                continue;
            }
            if (!canObtainFrom(successor, replicaAhead, policy)) {
                List<Candidate> capableCandidates = eligible.stream()
                        .filter(candidate -> canObtainFrom(candidate, replicaAhead, policy))
                        .toList();
                alternativeSuccessors.addAll(capableCandidates);
                if (capableCandidates.isEmpty()) {
                    unusableDonors.add(replicaAhead);
                }
            } else if (replicaAhead.binlogCoordinatesSource().isPresent() && eligible.contains(replicaAhead)) {
                // Without GTIDs the most advanced replica ranks first, however small its lead.
                alternativeSuccessors.add(replicaAhead);
            } else if (replicaAhead.hasErrantTransactions()) {
                donorsWithErrantTransactions.add(replicaAhead);
            }
        }
        return new InFlightRisk(
                keys(alternativeSuccessors),
                keys(unusableDonors),
                failure.designatedSuccessor().isEmpty() && selection.canAcknowledgeCommit(unusableDonors),
                keys(donorsWithErrantTransactions));
    }

    private static boolean canObtainFrom(Candidate candidate, Candidate replicaAhead, RecoveryPolicy policy) {
        return candidate.key().equals(replicaAhead.key())
                || (!replicaAhead.leavesRelayLogsUnapplied() && CatchUp.canBeDonorFor(replicaAhead, candidate, policy));
    }

    private static List<InstanceKey> keys(List<Candidate> replicas) {
        return replicas.stream().map(Candidate::key).distinct().sorted().toList();
    }
}
