package io.quorate.health.findings;

import io.quorate.model.Instance;
import io.quorate.model.ServerStatus;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.rewind.RewindRequirements;
import java.util.Optional;

/** Tells an operator where a rewind will not work: before a crash, and after a refusal. */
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

    static Optional<DraftFinding> notReady(ClusterFacts facts) {
        return facts.forecasts()
                .rewind()
                .map(forecast -> facts.finding(
                        FindingCode.REWIND_NOT_READY,
                        forecast.problem().replaceFirst("^a ", "A ").replaceFirst("^the ", "The "),
                        Actions.instruction(Kind.NONE, forecast.remedy())));
    }
}
