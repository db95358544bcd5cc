package io.quorate.sim;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.operations.plan.server.StartReplica;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.plan.server.SwitchSemiSync;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks {@link Invariant#OUTAGE_REPORTED} and {@link Invariant#ADVICE} for one cluster. */
final class OutageChecks {

    private static final Duration REPORT_TIME = Duration.ofSeconds(10);
    private static final Duration REMEDY_TIME = Duration.ofSeconds(60);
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
    void followAdvice() {
        for (int i = 0; i < MAX_COMMANDS; i++) {
            Optional<String> command = firstCommand();
            Optional<String> finding = worstFinding().map(Finding::id);
            if (command.isEmpty()
                    || cluster.canCommit()
                    || !run(List.of(command.get().split(" ")))) {
                return;
            }
            sim.recordCoverage(Coverage.FOLLOWED_ADVICE);

            // Another finding can need the same command: a loss that comes to light needs a new acknowledgement.
            if (!sim.waitUntil(
                    () -> !(firstCommand().equals(command)
                                    && worstFinding().map(Finding::id).equals(finding))
                            && cluster.checked().runningRecoveries().isEmpty(),
                    REMEDY_TIME)) {
                throw new InvariantViolation(
                        Invariant.ADVICE,
                        "clients of " + cluster.name() + " still get the advice to run " + command.get() + ": "
                                + cluster.describeServers());
            }
            sim.sleep(Duration.ofSeconds(6));
        }
    }

    /** Returns false for a command that only shows something. */
    private boolean run(List<String> words) {
        sim.traceOperator(cluster.name() + ": follows the advice " + String.join(" ", words));
        switch (words.get(1)) {
            case "ack-recovery" -> cluster.operator().acknowledgeRecoveries();
            case "set-writeable" -> {
                cluster.acceptLoss();
                run(new SwitchReadOnly(key(words.get(2)), false));
            }
            case "start-replica" -> run(new StartReplica(key(words.get(2)), /* isRestart= */ false));
            case "disable-semi-sync-source" -> {
                cluster.endGuarantee();
                run(new SwitchSemiSync(key(words.get(2)), Side.SOURCE, false));
            }
            case "recover" -> {
                cluster.acceptLoss();
                sim.await(sim.recover(
                        key(words.get(2)).host(),
                        words.stream().skip(4).findFirst().map(to -> key(to).host())));
            }
            case "policy" -> {
                cluster.endGuarantee();
                String[] setting = words.get(4).split("=");
                sim.commitPersistently(new ClusterChange.SetPolicy(
                        cluster.checked().entry().orElseThrow().id(),
                        /* replacesAll= */ false,
                        new TreeMap<>(Map.of(setting[0], setting[1]))));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void run(Operation operation) {
        // An operation is refused while a recovery runs, and the operator would repeat it.
        var _ = sim.waitUntil(() -> cluster.checked().runningRecoveries().isEmpty(), REMEDY_TIME);
        sim.await(sim.awaitLeader()
                .controlPlane()
                .operations()
                .run(OperationRequest.of(operation, "operator"))
                .toCompletableFuture());
    }

    private static InstanceKey key(String text) {
        return InstanceKey.parse(text).orElseThrow();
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
