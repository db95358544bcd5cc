package io.quorate.sim;

import io.quorate.model.RecoveryKind;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.Optional;

/** Checks {@link Invariant#OUTAGE_REPORTED} and {@link Invariant#ADVICE} for one cluster. */
final class OutageChecks {

    private static final Duration REPORT_TIME = Duration.ofSeconds(10);
    private static final int MAX_COMMANDS = 4;

    private final Simulation sim;
    private final ScenarioCluster cluster;

    OutageChecks(Simulation sim, ScenarioCluster cluster) {
        this.sim = sim;
        this.cluster = cluster;
    }

    /** Blocks until clients can commit or the outage is reported. */
    void awaitReport() {
        long startNanos = sim.clock().nanoTime();
        long reopenings = reopenings();
        Optional<SimServer> writer = cluster.proxyWriter();
        while (worstFinding().isEmpty() && !cluster.checked().hasUnrecognizablePrimary() && !cluster.canCommit()) {
            long nowNanos = sim.clock().nanoTime();
            startNanos = sim.leader().isEmpty()
                    ? nowNanos
                    : Math.max(startNanos, sim.faults().lastFaultChangeNanos(cluster.checked()));
            if (reopenings() > reopenings) {
                // The read-only primary was reported. A wait for semi-sync afterwards is a new outage.
                reopenings = reopenings();
                startNanos = nowNanos;
            }
            if (!cluster.proxyWriter().equals(writer)) {
                // So is one that begins when a proxy that did not answer gets its new writer.
                writer = cluster.proxyWriter();
                startNanos = nowNanos;
            }
            if (nowNanos - startNanos > REPORT_TIME.toNanos()) {
                throw new InvariantViolation(
                        Invariant.OUTAGE_REPORTED,
                        "clients of " + cluster.name() + " cannot commit, but no finding is critical: "
                                + cluster.describeServers() + "; findings: "
                                + cluster.findings().map(Finding::code).toList());
            }
            sim.sleep(Duration.ofMillis(500));
        }
    }

    private long reopenings() {
        return cluster.checked().recoveries().stream()
                .filter(recovery -> recovery.kind() == RecoveryKind.WRITABILITY
                        && recovery.successor().isPresent())
                .count();
    }

    /** Runs the command of the worst finding for as long as clients cannot commit. Call after all other checks. */
    void followAdvice(AdvisedCommands commands) {
        for (int i = 0; i < MAX_COMMANDS; i++) {
            Optional<String> command = firstCommand();
            Optional<String> finding = worstFinding().map(Finding::id);
            if (command.isEmpty()
                    || cluster.canCommit()
                    || commands.run(command.get()) instanceof AdvisedCommands.Shown) {
                return;
            }
            sim.recordCoverage(Coverage.FOLLOWED_ADVICE);

            // Another finding can need the same command: a loss that comes to light needs a new acknowledgement.
            if (!sim.waitUntil(
                    () -> !(firstCommand().equals(command)
                                    && worstFinding().map(Finding::id).equals(finding))
                            && cluster.checked().runningRecoveries().isEmpty(),
                    AdvisedCommands.REMEDY_TIME)) {
                throw new InvariantViolation(
                        Invariant.ADVICE,
                        "clients of " + cluster.name() + " still get the advice to run " + command.get() + ": "
                                + cluster.describeServers());
            }
            sim.sleep(Duration.ofSeconds(6));
        }
    }

    private Optional<String> firstCommand() {
        return worstFinding().flatMap(finding -> finding.action().command());
    }

    /** The leader's worst critical finding of the cluster, even if a downtime silences it. */
    private Optional<Finding> worstFinding() {
        return cluster.findings()
                .filter(finding -> finding.severity() == FindingSeverity.CRITICAL)
                .min(Finding.WORST_FIRST);
    }
}
