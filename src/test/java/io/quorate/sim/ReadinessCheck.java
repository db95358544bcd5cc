package io.quorate.sim;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.KnownLossPolicy;
import io.quorate.control.act.recovery.plan.readiness.MaxLoss;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks {@link Invariant#READINESS}: compares the {@code readiness} forecast with the actual failover. */
final class ReadinessCheck {

    /** Faults from this long before the forecast may be unknown to the leader. */
    private static final long UNSEEN_NANOS = Duration.ofSeconds(7).toNanos();

    private final Simulation simulation;
    private final ScenarioCluster cluster;
    private final SimServer primary;
    private final ReadinessSummary forecast;
    private final long forecastAtNanos;

    /** Whether a refusal depends on who receives the last commit, because a replica really cannot pass commits on. */
    private final boolean dependsOnLastCommit;

    /** No probe shows that a stopped SQL thread will fail once the failover starts it. */
    private final boolean hasHiddenFault;

    /** A copy restarts its server, which is in doubt until the primary's next probe. */
    private final boolean hasFreshCopy;

    /** A new leader's own probes may predate the last changes of its predecessor. */
    private final boolean hasFreshLeader;

    private ReadinessCheck(Simulation simulation, ScenarioCluster cluster, ReadinessSummary forecast) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.primary = cluster.primary();
        this.forecast = forecast;
        this.hasFreshLeader =
                simulation.faults().nodeFaultCount(simulation.clock().nanoTime() - UNSEEN_NANOS) > 0;
        this.hasFreshCopy = cluster.checked().servers().stream()
                .filter(SimServer::isUp)
                .anyMatch(server -> simulation.tags(server.name()).containsKey("last-copy")
                        && server.instance().uptime().toNanos() < 2 * UNSEEN_NANOS);
        this.hasHiddenFault = cluster.checked().servers().stream().anyMatch(SimServer::hasLockWaitTimeoutsAhead);
        this.forecastAtNanos = simulation.clock().nanoTime();
        this.dependsOnLastCommit = (forecast.maxLoss().equals(Optional.of(MaxLoss.UNRECEIVED_BY_DONORS))
                        || cluster.checked().isLossless()
                        || cluster.checked().policy().recovery().constraints().refusesKnownLoss())
                && cluster.checked().servers().stream()
                        .anyMatch(server -> cannotPassCommitsOn(server)
                                || !primary.heldWrites().containsAll(server.heldWrites()));
        simulation.traceSetup("readiness of " + primary + ": " + forecast.state() + ", " + forecast.description()
                + ", obstacle " + forecast.obstacle().orElse(null) + ", maxLoss "
                + forecast.maxLoss().orElse(null));
    }

    private boolean cannotPassCommitsOn(SimServer server) {
        return server.isApplierBroken()
                || server.isDelayed()
                || simulation.tags(server.name()).containsKey(IncompleteData.TAG)
                || simulation.faults().hasErrantTransactions(server);
    }

    /** Records what the leader predicts; empty if no leader knows the cluster. The caller then fails the primary. */
    static Optional<ReadinessCheck> forecast(Simulation simulation, ScenarioCluster cluster) {
        return simulation
                .leader()
                .flatMap(leader ->
                        leader.view().clusterOf(cluster.primary().key()).map(leader::readiness))
                .map(forecast -> new ReadinessCheck(simulation, cluster, forecast));
    }

    /** Call before the primary returns. Blocks until a failover that was forecast has ended. */
    void check() {
        if (forecast.state() == Readiness.State.READY) {
            simulation.waitUntil(
                    () -> !isApplicable() || successor().isPresent(),
                    Duration.ofNanos(simulation.invariants().settleTimeoutNanos()));
        }
        if (!isApplicable()) {
            return;
        }
        findMismatch().ifPresent(actual -> {
            throw new InvariantViolation(
                    Invariant.READINESS,
                    "the forecast was " + forecast.state() + " (" + forecast.description() + "), but " + actual);
        });
        simulation.recordCoverage(
                forecast.obstacle().isPresent() ? Coverage.REFUSAL_FORECAST_CHECKED : Coverage.READINESS_CHECKED);
    }

    /** Whether a failover without a successor blocked recoveries at the forecast, and that block ended by itself. */
    private boolean hasShortBlockEndedBefore(RecoveryRecord failover) {
        return cluster.checked().recoveries().stream()
                .filter(earlier -> earlier.kind() == RecoveryKind.PRIMARY
                        && earlier.successor().isEmpty())
                .flatMap(earlier -> earlier.ended().stream())
                .map(end -> end.plus(RecoveryRecord.SHORT_BLOCK_PERIOD))
                .anyMatch(blockEnd -> Invariants.toSimulatedNanos(blockEnd) > forecastAtNanos
                        && !failover.startedAt().isBefore(blockEnd));
    }

    /** The failovers since the forecast. */
    private Stream<RecoveryRecord> failovers() {
        return cluster.checked().recoveries().stream()
                .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                        && Invariants.toSimulatedNanos(recovery.startedAt()) >= forecastAtNanos);
    }

    private Optional<InstanceKey> successor() {
        return failovers().flatMap(recovery -> recovery.successor().stream()).findFirst();
    }

    /**
     * Whether the forecast can be checked: the primary stayed down until it was replaced, no other server failed
     * or came back, at most one node failed, and no operator switched recoveries on or off.
     */
    private boolean isApplicable() {
        Faults faults = simulation.faults();
        long replacedAt = failovers()
                .filter(recovery -> recovery.successor().isPresent())
                .mapToLong(
                        recovery -> Invariants.toSimulatedNanos(recovery.ended().orElseThrow()))
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return faults.nodeFaultCount(forecastAtNanos - UNSEEN_NANOS) <= 1
                && !hasHiddenFault
                && !cluster.operator().wasSwitchChangedSince(forecastAtNanos)
                && firstOutage().filter(period -> period.endNanos >= replacedAt).isPresent()
                && !faults.hadFailedStatement(primary, forecastAtNanos)
                && cluster.checked().servers().stream()
                        .filter(server -> server != primary)
                        .noneMatch(this::hasFailedOrReturnedSinceForecast);
    }

    private Optional<Faults.OutagePeriod> firstOutage() {
        return simulation.faults().outages(primary).stream()
                .filter(period -> period.startNanos >= forecastAtNanos)
                .findFirst();
    }

    private boolean hasFailedOrReturnedSinceForecast(SimServer server) {
        return simulation.faults().hadFailedStatement(server, forecastAtNanos)
                || simulation.faults().wasStartedSince(server, forecastAtNanos)
                || simulation.faults().outages(server).stream()
                        .anyMatch(period -> period.startNanos >= forecastAtNanos
                                || (period.endNanos >= forecastAtNanos && !period.isOngoing()));
    }

    private Optional<String> findMismatch() {
        Optional<InstanceKey> successor = successor();
        boolean hasLag = simulation.faults().wasLagInjected(cluster.checked(), forecastAtNanos - UNSEEN_NANOS);
        if (hasLag && dependsOnLag()) {
            return Optional.empty();
        }
        if (forecast.state() != Readiness.State.READY) {
            // A cluster may be reported as not ready for a reason that does not prevent a promotion.
            // An obstacle can disappear, as when a delayed replica catches up, so only the first attempt counts.
            return failovers()
                    .filter(recovery -> recovery.acknowledgement().isEmpty())
                    .findFirst()
                    .filter(recovery -> !hasShortBlockEndedBefore(recovery))
                    // An interrupted failover can leave semi-sync on at a replica that its plan would not let
                    // acknowledge.
                    .filter(recovery -> forecast.successor().isEmpty()
                            || simulation.faults().nodeFaultCount(forecastAtNanos) == 0)
                    .filter(recovery ->
                            forecast.obstacle().isPresent() && !dependsOnLastCommit && !hasFreshCopy && !hasFreshLeader)
                    .filter(recovery -> forecast.successor().isEmpty()
                            || recovery.result()
                                    // A later probe can make a recovery successful whose commits waited as forecast.
                                    .filter(result -> result.isSuccessful()
                                            && result.blockedCommitsIndex().isEmpty())
                                    .isPresent())
                    .flatMap(RecoveryRecord::successor)
                    .map(promotedServer -> promotedServer + " was promoted");
        }
        if (successor.isEmpty()) {
            return Optional.of("no replica was promoted");
        }
        String successorName = successor.get().toString();
        boolean isUndisturbed = !hasLag
                && !mayBlockStop()
                && !simulation.faults().wasStopped(simulation.network().server(successor.get()))
                && simulation.faults().nodeFaultCount(forecastAtNanos - UNSEEN_NANOS) == 0;
        if (isUndisturbed
                && !forecast.successor().equals(Optional.of(successorName))
                && !forecast.alternativeSuccessors().contains(successorName)) {
            return Optional.of(successorName + " was promoted");
        }
        SimServer promotedServer = simulation.network().server(successor.get());
        return simulation.network().writes().stream()
                .filter(write -> forecast.maxLoss().equals(Optional.of(MaxLoss.NONE)))
                // The last probe may predate the moment at which this durability turned semi-sync off.
                .filter(write ->
                        !cluster.checked().setting(DurabilityKeys.DURABILITY).equals("async"))
                .filter(write -> !simulation.faults().affectedWrites().mayBeMissingOn(promotedServer, write))
                .filter(write -> write.isAcknowledged()
                        && write.server() == primary
                        && !promotedServer.hasRowOf(write)
                        && write.loggedAtNanos() <= primaryReturnedAtNanos())
                // An earlier crash of the primary may have destroyed a commit that had not waited for a replica.
                .filter(write -> write.loggedAtNanos() >= lastLossBeforeForecastNanos())
                .findFirst()
                .map(write -> successorName + " lacks the acknowledged commit "
                        + write.gtid().orElseThrow());
    }

    private long lastLossBeforeForecastNanos() {
        return simulation.faults().outages(primary).stream()
                .filter(period -> period.lostTransactions > 0 && period.startNanos < forecastAtNanos)
                .mapToLong(period -> period.startNanos)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /** These settings refuse a failover, or allow it, because of what the replicas have applied at the last moment. */
    private boolean dependsOnLag() {
        return cluster.checked().setting(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) > 0
                || cluster.checked().policy().recovery().constraints().refusesKnownLoss()
                || needsConsentForUnreceivedCommits()
                // A delayed replica that receives nothing more applies the commits that could not be copied from it.
                || (forecast.obstacle().isPresent()
                        && cluster.checked().servers().stream().anyMatch(SimServer::isDelayed))
                // While its guarantee is suspended, a lossless cluster refuses a known loss too.
                || (cluster.checked().isLossless() && !forecast.maxLoss().equals(Optional.of(MaxLoss.NONE)));
    }

    /** By default, only an operator may give up commits that every usable replica was too far behind to receive. */
    private boolean needsConsentForUnreceivedCommits() {
        return cluster.checked().policy().recovery().constraints().knownLoss() == KnownLossPolicy.ASK
                && successor().isEmpty()
                && simulation.network().writes().stream()
                        .filter(write -> write.server() == primary && write.isAcknowledged())
                        .anyMatch(write -> cluster.checked().servers().stream()
                                .noneMatch(server -> server != primary
                                        && server.hasReceived(write)
                                        && !cannotPassCommitsOn(server)));
    }

    /** On MariaDB, a silent primary can block the stop of a semi-sync replica, or of one that got no forced reconnect. */
    private boolean mayBlockStop() {
        return primary.flavor() == Flavor.MARIADB
                && firstOutage().orElseThrow().outage != Faults.Outage.KILL
                && (cluster.plan().semiSyncTimeout().isPresent()
                        || cluster.checked().servers().stream().anyMatch(simulation.faults()::wasStopped));
    }

    private long primaryReturnedAtNanos() {
        return firstOutage().orElseThrow().endNanos;
    }
}
