package io.quorate.recovery.plan.failover;

import io.quorate.model.InstanceKey;
import io.quorate.recovery.plan.RecoveryPolicy;
import java.util.ArrayList;
import java.util.List;

/**
 * How a failover could differ from its prediction if only one replica has received the last transactions when the
 * primary dies.
 *
 * @param alternatives replicas that would then be promoted instead of the predicted successor
 * @param nonDonors replicas from which no candidate could copy those transactions
 * @param canBlockFailover whether {@code unusableDonors} alone can acknowledge a semi-sync commit; the failover would then
 *     be refused, to avoid losing that commit
 * @param errantDonors replicas whose errant transactions the successor would copy along with the last transactions
 */
public record InFlightRisk(
        List<InstanceKey> alternatives,
        List<InstanceKey> nonDonors,
        boolean canBlockFailover,
        List<InstanceKey> errantDonors) {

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
        List<Candidate> alternatives = new ArrayList<>();
        List<Candidate> nonDonors = new ArrayList<>();
        List<Candidate> errantDonors = new ArrayList<>();
        for (Candidate holder : selection.ranked()) {
            if (holder.wasStopped() || holder.key().equals(successor.key())) {
                continue;
            }
            if (!canObtainFrom(successor, holder, policy)) {
                List<Candidate> able = eligible.stream()
                        .filter(candidate -> canObtainFrom(candidate, holder, policy))
                        .toList();
                alternatives.addAll(able);
                if (able.isEmpty()) {
                    nonDonors.add(holder);
                }
            } else if (holder.binlogOwner().isPresent() && eligible.contains(holder)) {
                // Without GTIDs the most advanced replica ranks first, however small its lead.
                alternatives.add(holder);
            } else if (holder.hasErrant()) {
                errantDonors.add(holder);
            }
        }
        return new InFlightRisk(
                keys(alternatives),
                keys(nonDonors),
                failure.designated().isEmpty() && selection.canAcknowledge(nonDonors),
                keys(errantDonors));
    }

    private static boolean canObtainFrom(Candidate candidate, Candidate holder, RecoveryPolicy policy) {
        return candidate.key().equals(holder.key())
                || (!holder.leavesRelayLogsUnapplied() && CatchUp.canDonate(holder, candidate, policy));
    }

    private static List<InstanceKey> keys(List<Candidate> replicas) {
        return replicas.stream().map(Candidate::key).distinct().sorted().toList();
    }
}
