package io.quorate.health.findings;

import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.jobs.RejoinForecast;
import io.quorate.model.jobs.RejoinForecast.Prospect;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Gives the findings about a server that has dropped out of its cluster the answer of the job that would return it. */
record RejoinAdvice(ClusterFacts facts, RejoinForecast plan) {

    private static final Set<FindingCode> ENDED_BY_REJOIN = EnumSet.of(
            FindingCode.SERVER_LEFT_BEHIND,
            FindingCode.ERRANT_TRANSACTIONS,
            FindingCode.UNACKNOWLEDGED_TRANSACTIONS,
            FindingCode.DATA_ERROR,
            FindingCode.COPY_FAILED,
            FindingCode.REPLICA_INCOMPLETE,
            FindingCode.REPLICATION_STOPPED,
            FindingCode.REPAIR_FAILED);

    /** @param forecast plans operations, so it is asked only if a finding needs it */
    static void applyTo(List<DraftFinding> findings, ClusterFacts facts, Supplier<RejoinForecast> forecast) {
        if (findings.stream().anyMatch(finding -> subjectOf(finding, facts).isPresent())) {
            RejoinAdvice advice = new RejoinAdvice(facts, forecast.get());
            findings.replaceAll(finding -> subjectOf(finding, facts)
                    .flatMap(server -> advice.forServer(server, finding.action()))
                    .or(() -> advice.forCluster(finding))
                    .map(finding::withAction)
                    .orElse(finding));
        }
    }

    private static Optional<InstanceKey> subjectOf(DraftFinding finding, ClusterFacts facts) {
        return finding.server().filter(server -> ENDED_BY_REJOIN.contains(finding.code()) && facts.isReachable(server));
    }

    /** For a finding that the missing servers cause. */
    private Optional<FindingAction> forCluster(DraftFinding finding) {
        boolean isCaused = finding.action().equals(Actions.BRING_REPLICA_BACK)
                || (finding.code() == FindingCode.REPLICAS_NOT_REPLICATING
                        && finding.action().onlyExplains());
        if (!isCaused) {
            return Optional.empty();
        }
        return returningCount() > 0
                ? Optional.of(Actions.rejoinAll(facts.cluster(), plan.count(Prospect.ERASED) > 0))
                : plan.servers().entrySet().stream()
                        .filter(entry -> facts.isReachable(entry.getKey()))
                        .findFirst()
                        .map(entry -> forObstacle(entry.getKey(), entry.getValue()));
    }

    private long returningCount() {
        return plan.count(Prospect.KEEPS_DATA) + plan.count(Prospect.ERASED);
    }

    private Optional<FindingAction> forServer(InstanceKey server, FindingAction own) {
        return Optional.ofNullable(plan.servers().get(server)).map(entry -> switch (entry.prospect()) {
            // Each stopped replica may have been stopped on purpose, so it keeps its own command.
            case KEEPS_DATA ->
                own.kind() == Kind.START_REPLICATION || isEnough(own, server)
                        ? own
                        : Actions.rejoinAll(facts.cluster(), /* erases= */ false);
            case ERASED -> Actions.rejoinAll(facts.cluster(), /* erases= */ true);
            case NEEDS_DRY_RUN, NEEDS_DISCARD -> forObstacle(server, entry);
            case LEFT_OUT ->
                switch (own.kind()) {
                    case EXPORT_TRANSACTIONS ->
                        own.withDescription("Export and review the transactions. "
                                + forObstacle(server, entry).description());
                    // An operator may start a replica that the job leaves alone, such as one in maintenance.
                    case START_REPLICATION -> own;
                    default -> forObstacle(server, entry);
                };
        });
    }

    /** Whether the finding's own command does all that the job would. Only the job stops a replica before it rejoins. */
    private boolean isEnough(FindingAction own, InstanceKey server) {
        return own.kind() == Kind.REJOIN
                && returningCount() == 1
                && facts.leftBehind().stream()
                        .map(LeftBehindServers.Server::member)
                        .noneMatch(left -> left.key().equals(server) && left.isReplicating());
    }

    private FindingAction forObstacle(InstanceKey server, RejoinForecast.Entry entry) {
        String obstacle = Sentences.withPeriod(entry.obstacle());
        return switch (entry.prospect()) {
            case NEEDS_DRY_RUN ->
                Actions.rejoinAll(
                        facts.cluster(),
                        "The plan shows whether " + server + " can be rewound. It cannot be copied: " + obstacle,
                        "--dry-run");
            case NEEDS_DISCARD ->
                Actions.rejoinAll(
                        facts.cluster(),
                        "First save what you need from the logs of " + server + ", because " + obstacle,
                        "--discard-errant");
            default -> Actions.showServer(server + " cannot rejoin yet: " + obstacle);
        };
    }
}
