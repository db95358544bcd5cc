package io.quorate.health.findings;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.Member;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports a failover that has lost commits until an operator acknowledges it. No downtime silences the finding. */
final class LossFindings {

    private LossFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts, RecoveryHistory history) {
        List<DraftFinding> findings = new ArrayList<>();
        for (Member server : facts.topology().members()) {
            if (!facts.isLeftBehind(server.key())) {
                of(server, history).ifPresent(findings::add);
            }
        }
        facts.leftBehind().forEach(server -> of(server.member(), history).ifPresent(findings::add));
        return findings;
    }

    private static Optional<DraftFinding> of(Member server, RecoveryHistory history) {
        return history.involving(server.key()).stream()
                .filter(recovery ->
                        recovery.needsAcknowledgement() && recovery.successor().equals(Optional.of(server.key())))
                .flatMap(recovery ->
                        alarmingCost(recovery, server).map(cost -> finding(cost, recovery, server.key())).stream())
                .reduce((earlier, later) -> later);
    }

    /** Before log format 8, only the successor's tag recorded the signs of a loss. */
    private static Optional<RecoveryCost> alarmingCost(RecoveryRecord recovery, Member successor) {
        boolean isStated =
                recovery.result().flatMap(RecoveryRecord.Result::cost).isPresent();
        boolean isTagged = successor
                .record()
                .get(LostCommits.class)
                .filter(tag -> tag.recoveryUid().equals(recovery.uid()))
                .isPresent();
        return recovery.cost()
                .filter(cost -> isStated ? cost.isAlarming() : isTagged)
                .map(cost -> cost.isAlarming()
                        ? cost
                        : cost.corrected(RecoveryCost.Reason.GUARANTEE_IN_DOUBT, cost.transactions()));
    }

    private static DraftFinding finding(RecoveryCost cost, RecoveryRecord recovery, InstanceKey successor) {
        InstanceKey failed = recovery.failure().key();
        String message = cost.describe() + ". " + successor + " replaced " + failed + " at "
                + Sentences.timeOfDay(recovery.startedAt()) + ". Save the commits from " + failed
                + ", or from its export if it was rebuilt or rewound.";
        return DraftFinding.of(FindingCode.COMMITS_LOST, message, Actions.acknowledge(recovery))
                .withSubject(successor.toString())
                .withSince(recovery.ended());
    }
}
