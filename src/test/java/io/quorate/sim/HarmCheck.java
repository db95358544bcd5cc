package io.quorate.sim;

import io.quorate.model.RecoveryKind;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.operations.plan.provision.PendingCopy;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.Faults.OutagePeriod;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks {@link Invariant#DO_NO_HARM} for one cluster whose faults have stopped changing. */
final class HarmCheck {

    private final Simulation sim;
    private final Faults faults;
    private final ScenarioCluster cluster;
    private final CheckedCluster checked;

    private HarmCheck(Simulation sim, ScenarioCluster cluster) {
        this.sim = sim;
        this.faults = sim.faults();
        this.cluster = cluster;
        this.checked = cluster.checked();
    }

    /** Blocks until clients can commit, unless they could not without Quorate either. */
    static void run(Simulation sim, ScenarioCluster cluster) {
        new HarmCheck(sim, cluster).awaitCommit();
    }

    private void awaitCommit() {
        if (checked.isTamperedWith() || cluster.canCommit() || !ObservedRun.canCommit(sim, cluster)) {
            return;
        }
        sim.recordCoverage(Coverage.OBSERVED_RUN);
        long startNanos = sim.clock().nanoTime();
        while (!cluster.canCommit()
                && !isForbiddenByDurability()
                && !isLeftAloneAndReported()
                && !hasForcedFailoverFailed()
                && !checked.isTamperedWith()) {
            long waitedNanos = sim.clock().nanoTime() - Math.max(startNanos, faults.lastFaultChangeNanos(checked));
            if (waitedNanos > sim.invariants().settleTimeoutNanos()) {
                throw new InvariantViolation(
                        Invariant.DO_NO_HARM,
                        "clients of " + cluster.name() + " cannot commit, but could if Quorate had only observed: "
                                + cluster.describeServers());
            }
            sim.sleep(Duration.ofSeconds(1));
        }
    }

    private boolean isForbiddenByDurability() {
        List<SimServer> usableServers = checked.servers().stream()
                .filter(server -> faults.ongoingOutage(server).isEmpty()
                        && !faults.wasStopped(server)
                        && !sim.tags(server.name()).containsKey(PendingCopy.TAG)
                        && !wasRightlyReplaced(server))
                .toList();
        Optional<OutagePeriod> primaryOutage = faults.ongoingOutage(cluster.primary());
        // Quorate cannot let commits continue on a primary that it cannot reach.
        boolean mustWait = checked.blocksWrites() || (checked.isLossless() && primaryOutage.isPresent());
        return mustWait
                && (primaryOutage
                                .filter(period -> period.outage.affectsReplicas())
                                .isPresent()
                        || !checked.canAcknowledge(cluster.primary(), usableServers));
    }

    /** A forced failover that fails leaves the primary read-only, and tells the operator so. */
    private boolean hasForcedFailoverFailed() {
        return cluster.primary().isReadOnly()
                && checked.recoveries().stream()
                        .filter(recovery -> recovery.kind().replacesPrimary())
                        .reduce((earlier, later) -> later)
                        .filter(recovery ->
                                !recovery.isRunning() && recovery.successor().isEmpty())
                        .filter(Invariants::isForced)
                        .isPresent();
    }

    /**
     * Quorate changes no server that is in maintenance. With {@code unmanaged}, the servers keep the semi-sync settings
     * of an earlier durability. Commits may then wait, but a critical finding must say so.
     */
    private boolean isLeftAloneAndReported() {
        return (cluster.hasLeftoverSemiSync() || cluster.operator().hasMaintenance())
                && cluster.primary().isWritable()
                && sim.leader().stream()
                        .flatMap(leader -> leader
                                .view()
                                .clusterOf(cluster.primary().key())
                                .stream()
                                .flatMap(view -> leader.services().ports().findings().ofCluster(view).stream()))
                        .anyMatch(finding -> finding.severity() == FindingSeverity.CRITICAL);
    }

    /** A former primary need not become a replica. A stall within {@code stallSeconds} is no reason to lose it. */
    private boolean wasRightlyReplaced(SimServer server) {
        long stallNanos = Duration.ofSeconds(checked.setting(RecoveryKeys.PRIMARY_STALL_SECONDS))
                .minusMillis(200)
                .toNanos();
        return !server.isReplicating()
                && checked.recoveries().stream()
                        .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                                && recovery.failure().key().equals(server.key()))
                        .anyMatch(recovery -> Invariants.isForced(recovery)
                                || faults.outages(server).stream().anyMatch(period -> isSevere(period, stallNanos)));
    }

    private static boolean isSevere(OutagePeriod period, long stallNanos) {
        return period.outage.needsRestart() || period.endNanos - period.startNanos >= stallNanos;
    }
}
