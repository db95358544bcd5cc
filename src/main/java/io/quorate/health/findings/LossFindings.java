package io.quorate.health.findings;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.Member;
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
        return LostCommits.inTags(server.annotations().tags())
                .flatMap(loss -> history.recovery(loss.recoveryUid())
                        .filter(recovery -> recovery.needsAcknowledgement()
                                && recovery.successor().equals(Optional.of(server.key())))
                        .map(recovery -> finding(loss, recovery, server.key())));
    }

    private static DraftFinding finding(LostCommits loss, RecoveryRecord recovery, InstanceKey successor) {
        InstanceKey failed = recovery.failure().key();
        String message = "The failover at " + Sentences.timeOfDay(recovery.startedAt()) + " promoted " + successor
                + (loss.certainty() == LostCommits.Certainty.KNOWN ? ", which lacks" : ", which may lack")
                + " commits of " + failed + ". Save them from there before you rebuild that server.";
        return DraftFinding.of(FindingCode.COMMITS_LOST, message, Actions.acknowledge(recovery))
                .withSubject(successor.toString())
                .withSince(recovery.ended());
    }
}
