package io.quorate.sim;

import io.quorate.model.findings.Finding;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An operator follows the advice of the first finding, until every server replicates and has the primary's rows. A refused
 * command violates {@link Invariant#ADVICE}. The other outcomes are counted.
 */
record AdviceCheck(Simulation sim, ScenarioCluster cluster, AdvisedCommands commands) {

    enum Outcome {
        WHOLE_BY_ADVICE,
        WHOLE_AFTER_MORE_THAN_THREE_COMMANDS,
        ADVICE_WITHOUT_COMMAND,
        ADVISED_COMMAND_FAILED
    }

    private static final int USUAL_COMMANDS = 3;
    private static final int MAX_COMMANDS = 6;

    /** Longer than the longest poll interval. */
    private static final Duration PROBE_TIME = Duration.ofSeconds(7);

    /** Call once all faults have healed. */
    void run() {
        if (cluster.checked().hasTampering() || findDefect().isEmpty()) {
            return;
        }
        sim.sleep(PROBE_TIME);
        int count = 0;
        for (Optional<String> defect = findDefect(); defect.isPresent(); defect = findDefect()) {
            Optional<Finding> first = cluster.findings().min(Finding.WORST_FIRST);
            String situation = defect.get() + ": " + cluster.describeServers() + "; first finding: " + first;
            if (++count > MAX_COMMANDS) {
                throw new InvariantViolation(Invariant.ADVICE, "the advice leads in a circle. " + situation);
            }
            switch (first.flatMap(finding -> finding.action().command())
                    .map(commands::run)
                    .orElseGet(AdvisedCommands.Shown::new)) {
                case AdvisedCommands.Done _ -> sim.sleep(PROBE_TIME);
                case AdvisedCommands.Refused(String reason) ->
                    throw new InvariantViolation(Invariant.ADVICE, "refused: " + reason + ". " + situation);
                case AdvisedCommands.Failed(String reason) -> {
                    giveUp(Outcome.ADVISED_COMMAND_FAILED, reason);
                    return;
                }
                case AdvisedCommands.Shown _ -> {
                    giveUp(Outcome.ADVICE_WITHOUT_COMMAND, situation);
                    return;
                }
            }
        }
        if (count > 0) {
            sim.recordCoverage(
                    count <= USUAL_COMMANDS ? Outcome.WHOLE_BY_ADVICE : Outcome.WHOLE_AFTER_MORE_THAN_THREE_COMMANDS);
        }
    }

    private void giveUp(Outcome outcome, String reason) {
        sim.traceOperator(cluster.name() + ": gives up: " + reason);
        sim.recordCoverage(outcome);
    }

    private Optional<String> findDefect() {
        List<SimServer> servers = cluster.checked().untamperedServers();
        List<SimServer> writers = servers.stream().filter(SimServer::isWritable).toList();
        if (writers.size() != 1) {
            return Optional.of(writers + " are writable");
        }
        SimServer primary = writers.getFirst();
        for (SimServer server : servers) {
            if (!follows(server, primary, servers.size())) {
                return Optional.of(server + " does not follow " + primary);
            }
            if (!primary.heldWrites().containsAll(server.heldWrites())) {
                return Optional.of(server + " has rows that " + primary + " lacks");
            }
            // No probe can see rows that were deleted without the binary log.
            if (!server.hasDeletedRows() && !server.skippedWritesOf(primary).isEmpty()) {
                return Optional.of(server + " lacks rows of " + primary);
            }
        }
        return cluster.canCommit() ? Optional.empty() : Optional.of("clients cannot commit");
    }

    private boolean follows(SimServer server, SimServer primary, int maxDepth) {
        return server == primary
                || (maxDepth > 0
                        && server.isReplicating()
                        && server.source()
                                .flatMap(sim.network()::find)
                                .filter(source -> follows(source, primary, maxDepth - 1))
                                .isPresent());
    }
}
