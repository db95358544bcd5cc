package io.quorate.recovery.plan;

import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * What follows if one replica alone has received the last transactions when the primary dies.
 *
 * @param alternatives replicas that would then be promoted instead of the predicted successor
 * @param nonDonors replicas from which no candidate could copy those transactions
 * @param canBlockFailover whether the non-donors alone can acknowledge a semi-sync commit, so that the failover is refused
 * @param errantDonors replicas whose errant transactions would be copied with those transactions
 */
public record InFlightRisk(
        List<InstanceKey> alternatives,
        List<InstanceKey> nonDonors,
        boolean canBlockFailover,
        List<InstanceKey> errantDonors) {

    public static final InFlightRisk NONE = new InFlightRisk(List.of(), List.of(), false, List.of());

    /** @param failure one for which the planner finds a successor */
    public static InFlightRisk of(PrimaryFailure failure, RecoveryPolicy policy) {
        Selection selection = new DeadPrimaryPlanner(policy).selection(failure, key -> true);
        Contender successor = selection.winner().contender();
        List<Contender> eligible = selection.eligible();
        List<Contender> alternatives = new ArrayList<>();
        List<Contender> nonDonors = new ArrayList<>();
        List<Contender> errantDonors = new ArrayList<>();
        for (Contender holder : selection.ranked()) {
            if (holder.wasStopped() || holder.key().equals(successor.key())) {
                continue;
            }
            if (!obtains(successor, holder, policy)) {
                List<Contender> able = eligible.stream()
                        .filter(candidate -> obtains(candidate, holder, policy))
                        .toList();
                alternatives.addAll(able);
                if (able.isEmpty()) {
                    nonDonors.add(holder);
                }
            } else if (holder.log().isPresent() && eligible.contains(holder)) {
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

    private static boolean obtains(Contender candidate, Contender holder, RecoveryPolicy policy) {
        return candidate.key().equals(holder.key())
                || (!holder.withholdsRelayLogs() && CatchUp.canFeed(holder, candidate, policy));
    }

    private static List<InstanceKey> keys(List<Contender> replicas) {
        return replicas.stream().map(Contender::key).distinct().sorted().toList();
    }
}
