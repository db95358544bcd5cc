package io.quorate.sim;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.quorate.model.RecoveryRecord;
import io.quorate.mysql.MySqlSettings;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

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
    private final PromotionChecks promotionChecks;
    private final FinalStateChecks finalStateChecks;
    private Optional<ReadinessCheck> readinessCheck = Optional.empty();
    private long lastSingleWriterNanos;
    private boolean checksFailovers = true;

    Invariants(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
        this.statementChecks = new StatementChecks(simulation, loop);
        this.promotionChecks = new PromotionChecks(simulation, loop);
        this.finalStateChecks = new FinalStateChecks(simulation, loop);
        simulation.raft().listen(statementChecks);
        simulation.raft().listen(promotionChecks);
        loop.environmentTasks().every(CHECK_INTERVAL, this::checkSingleWritableServer);
    }

    /**
     * Leaves out the invariants of failovers and fences. They assume that one recovery runs at a time, that an address
     * keeps its server, and that only Quorate makes a replica writable.
     */
    void skipFailoverChecks() {
        checksFailovers = false;
        simulation.raft().removeListener(promotionChecks);
    }

    void checkBeforeStatement(Statement statement, StatementOutcome outcome) {
        if (!checksFailovers) {
            return;
        }
        statementChecks.check(statement);
        if (outcome == StatementOutcome.EXECUTE || outcome == StatementOutcome.LOSE_REPLY) {
            promotionChecks.checkBeforeStatement(statement);
        }
    }

    /** Records what {@code readiness} predicts. The caller then makes the primary fail. */
    void recordReadinessForecast(String primary) {
        readinessCheck = Optional.of(new ReadinessCheck(simulation, primary));
    }

    private void checkSingleWritableServer() {
        if (!checksFailovers) {
            return;
        }
        Faults faults = simulation.faults();
        List<String> writableHosts = simulation.servers().stream()
                .filter(server ->
                        server.isWritable() && faults.ongoingOutage(server).isEmpty())
                .collect(groupingBy(simulation::separateClusterOf, TreeMap::new, mapping(SimServer::name, toList())))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        if (writableHosts.size() < 2 || faults.hasUnfencedWriter()) {
            lastSingleWriterNanos = loop.now();
            return;
        }
        Duration pollInterval = simulation.configuration().duration(DiscoveryKeys.INSTANCE_POLL_SECONDS);
        long limit = pollInterval.multipliedBy(2).plusSeconds(3).toNanos();
        if (loop.now() - Math.max(lastSingleWriterNanos, faults.lastFaultChangeNanos()) > limit) {
            throw new InvariantViolation(
                    Invariant.FENCE, writableHosts + " are all still writable; only one should be");
        }
    }

    /** A statement without a reply blocks its caller until the gateway's read timeout expires. */
    private long settleTimeoutNanos() {
        boolean hasLostOrFailedStatement = simulation.servers().stream()
                .anyMatch(server -> simulation.faults().hadFailedStatement(server, 0));
        return SETTLE_TIMEOUT
                .plus(hasLostOrFailedStatement ? MySqlSettings.TimeLimits.DEFAULT.operationRead() : Duration.ZERO)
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
            violation = finalStateChecks.violation().or(() -> readinessCheck.flatMap(ReadinessCheck::violation));
            if (violation.isEmpty()) {
                finalStateChecks.checkDurability();
                readinessCheck.ifPresent(ReadinessCheck::recordCoverage);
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
