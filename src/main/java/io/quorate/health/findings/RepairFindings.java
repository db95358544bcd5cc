package io.quorate.health.findings;

import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Member;
import io.quorate.model.RepairProgress;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains why {@code RepairReplication} has not repaired a replica. Other rules report the problem itself. */
final class RepairFindings {

    private RepairFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts) {
        return Stream.concat(
                        facts.topology().members().stream(),
                        facts.leftBehind().stream().map(LeftBehindServers.Server::member))
                .filter(Member::isLastCheckValid)
                .flatMap(server -> RepairProgress.of(server)
                        .filter(progress -> hasProblem(facts, server, progress))
                        .flatMap(progress -> finding(facts, server, progress))
                        .stream())
                .toList();
    }

    /** The tag is not updated while repairs are paused, for example during a downtime. */
    private static boolean hasProblem(ClusterFacts facts, Member server, RepairProgress progress) {
        return server.isReplica()
                && switch (progress.problem()) {
                    case WRITABLE ->
                        server.instance()
                                .filter(instance -> !instance.isReadOnly())
                                .isPresent();
                    case FORMER_PRIMARY -> facts.isLeftBehind(server.key()) || !server.isReplicating();
                    case STOPPED -> !server.isReplicating();
                };
    }

    private static Optional<DraftFinding> finding(ClusterFacts facts, Member server, RepairProgress progress) {
        String repair = progress.problem().describeRepair(server.key()) + ": " + progress.reason();
        return switch (progress.state()) {
            case ATTEMPTED -> Optional.empty();
            case WAITING ->
                Optional.of(facts.finding(
                        FindingCode.REPAIR_WAITING,
                        server,
                        "Quorate waits to " + repair,
                        Actions.showServer("Remove the obstacle, or repair the replica yourself.")));
            case FAILED ->
                Optional.of(facts.finding(
                                FindingCode.REPAIR_FAILED, server, "Quorate cannot " + repair, remedy(server, progress))
                        .asInfoIf(server.annotations().isInMaintenanceAt(facts.now())
                                || facts.settings().isExcludedFromProblems().test(server.key())));
        };
    }

    private static FindingAction remedy(Member server, RepairProgress progress) {
        return switch (progress.problem()) {
            case WRITABLE -> Actions.setReadOnly(server.key());
            case FORMER_PRIMARY ->
                Actions.showServer("Save any transactions that the primary lacks, then rejoin or rebuild the replica.");
            case STOPPED -> Actions.showServer("Fix the cause and start replication, or rebuild the replica.");
        };
    }
}
