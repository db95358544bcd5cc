package io.quorate.health.findings;

import io.quorate.model.Instance;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.rewind.RewindRequirements;
import java.util.Optional;

/** Tells an operator before a crash that the policy {@code onReturn=rewind} will not work. */
final class RewindFindings {

    private RewindFindings() {}

    /** Names the first such server. Only a lossless cluster has the proof that the policy needs. */
    static Optional<DraftFinding> notReady(ClusterFacts facts) {
        if (!facts.durability().isLossless() || !facts.forecasts().rewindsOnReturn()) {
            return Optional.empty();
        }
        return facts.topology().members().stream()
                .flatMap(member -> member.instance().stream())
                .filter(server -> server.binaryLog().isEnabled() && !server.isBinlogServer())
                .flatMap(server -> notReady(facts, server).stream())
                .findFirst();
    }

    private static Optional<DraftFinding> notReady(ClusterFacts facts, Instance server) {
        return RewindRequirements.findLack(server)
                .map(lack -> facts.finding(
                        FindingCode.REWIND_NOT_READY,
                        server.key() + " " + lack.problem()
                                + ", so it could not be rewound after a crash as the primary",
                        Actions.instruction(Kind.NONE, lack.remedy() + ", or change the policy onReturn.")));
    }
}
