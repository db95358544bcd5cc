package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the checks of each {@link Invariant}: at every statement, at every commit, periodically, and at the end. */
final class Invariants {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /**
     * Exceeds the sum of a replica's connect retry interval, two short recovery block periods and the longest
     * back-off between retries.
     */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(160);

    private final Simulation simulation;
    private final EventLoop loop;
    private final StatementChecks statementChecks;
    private final ClaimChecks claimChecks;
    private final PromotionChecks promotionChecks;
    private final CostChecks costChecks;
    private final Map<CheckedCluster, Long> lastSingleWriterNanos = new HashMap<>();

    Invariants(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
        this.statementChecks = new StatementChecks(simulation, loop);
        this.promotionChecks = new PromotionChecks(simulation, loop);
        this.claimChecks = new ClaimChecks(simulation, loop);
        this.costChecks = new CostChecks(simulation, loop);
        simulation.raft().listen(costChecks);
        simulation.raft().listen(claimChecks);
        simulation.raft().listen(statementChecks);
        simulation.raft().listen(promotionChecks);
        loop.environmentTasks()
                .every(CHECK_INTERVAL, () -> simulation.checkedClusters().forEach(this::checkSingleWritableServer));
    }

    void checkBeforeStatement(Statement statement, StatementOutcome outcome) {
        claimChecks.check(statement);

        statementChecks.check(statement);
        if (outcome == StatementOutcome.EXECUTE || outcome == StatementOutcome.LOSE_REPLY) {
            promotionChecks.checkBeforeStatement(statement);
        }
    }

    void checkLateStatement(Statement statement) {
        statementChecks.checkLateArrival(statement);
    }

    private void checkSingleWritableServer(CheckedCluster cluster) {
        Faults faults = simulation.faults();
        List<SimServer> writableServers = cluster.untamperedServers().stream()
                .filter(server ->
                        server.isWritable() && faults.ongoingOutage(server).isEmpty())
                .toList();
        if (writableServers.size() < 2) {
            lastSingleWriterNanos.put(cluster, loop.now());
            return;
        }
        Duration pollInterval = simulation.configuration().duration(DiscoveryKeys.INSTANCE_POLL_SECONDS);
        long limit = pollInterval.multipliedBy(2).plusSeconds(3).toNanos();
        long since = Math.max(lastSingleWriterNanos.getOrDefault(cluster, 0L), faults.lastFaultChangeNanos(cluster));
        if (loop.now() - since > limit) {
            throw new InvariantViolation(
                    Invariant.FENCE, writableServers + " are all still writable; only one should be");
        }
    }

    /** A statement without a reply blocks its caller until the gateway's read timeout expires. */
    long settleTimeoutNanos() {
        boolean hasLostOrFailedStatement = simulation.servers().stream()
                .anyMatch(server -> simulation.faults().hadFailedStatement(server, 0));
        return SETTLE_TIMEOUT
                .plus(hasLostOrFailedStatement ? simulation.network().statementTimeout() : Duration.ZERO)
                .toNanos();
    }

    /** Waits until the final state satisfies all invariants, and fails if the time limit expires first. */
    void awaitValidFinalState(Runnable stopClients) {
        long startNanos = loop.now();
        simulation.traceSetup("settling");
        stopClients.run();
        Optional<InvariantViolation> violation = Optional.empty();
        while (loop.now() - Math.max(startNanos, simulation.faults().lastFaultChangeNanos()) < settleTimeoutNanos()) {
            simulation.sleep(CHECK_INTERVAL);
            List<FinalStateChecks> checks = simulation.checkedClusters().stream()
                    .map(cluster -> new FinalStateChecks(simulation, loop, cluster))
                    .toList();
            violation = checks.stream()
                    .flatMap(check -> check.violation().stream())
                    .findFirst()
                    .or(costChecks::finalViolation);
            if (violation.isEmpty()) {
                checks.forEach(FinalStateChecks::checkDurability);
                return;
            }
        }
        loop.fail(violation.orElseThrow());
        loop.throwIfFailed();
    }

    /** Whether an operator forced the replacement of a primary that may be alive. */
    static boolean isForced(RecoveryRecord recovery) {
        return recovery.failure().commandHint().startsWith("force-");
    }

    static long toSimulatedNanos(Instant time) {
        return Duration.between(EventLoop.START, time).toNanos();
    }
}
