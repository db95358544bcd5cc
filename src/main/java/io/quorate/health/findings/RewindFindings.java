package io.quorate.health.findings;

import io.quorate.model.Instance;
import io.quorate.model.ServerStatus;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.rewind.RewindRequirements;
import java.util.Optional;

/** Tells an operator before a crash that the policy {@code onReturn=rewind} will not work. */
final class RewindFindings {

    private RewindFindings() {}

    /** What to do about a former primary whose errant transactions no client saw succeed. */
    static FindingAction adviceFor(ClusterFacts facts, Instance server) {
        boolean isRefused = facts.forecasts().rewindsOnReturn()
                && facts.statuses()
                        .of(server.key())
                        .filter(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED))
                        .isPresent();
        String hookSet = facts.cluster().settings().getOrDefault("hookSet", "");
        boolean canCopy = server.version().hasClonePlugin()
                || facts.settings().hasCopyHooks().test(hookSet);
        boolean mayRewind = !isRefused && RewindRequirements.isSupported(server.version());
        if (canCopy) {
            return Actions.rebuild(server.key(), mayRewind);
        }
        return Actions.showServer(
                mayRewind
                        ? "Undo the transactions with rejoin --rewind. If that is refused, restore the server from a backup, or"
                                + " set CopyProcesses and rebuild it."
                        : "Restore the server from a backup, or set CopyProcesses and rebuild it.");
    }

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
