package io.quorate.sim;

import io.quorate.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.recovery.plan.readiness.MaxLoss;
import io.quorate.recovery.plan.readiness.Readiness;
import io.quorate.sim.server.SimServer;
import java.util.Optional;

/** Checks {@link Invariant#READINESS}: compares the {@code readiness} forecast with the actual failover. */
final class ReadinessCheck {

    private final Simulation simulation;
    private final SimServer primary;
    private final ReadinessSummary forecast;
    private final long forecastAtNanos;

    ReadinessCheck(Simulation simulation, String primary) {
        this.simulation = simulation;
        this.primary = simulation.server(primary);
        this.forecast = simulation.readiness(primary);
        this.forecastAtNanos = simulation.clock().nanoTime();
        simulation.traceSetup("readiness: " + forecast.state() + ", " + forecast.description() + ", maxLoss "
                + forecast.maxLoss().orElse(null));
    }

    Optional<InvariantViolation> violation() {
        return isApplicable()
                ? findMismatch()
                        .map(actual -> new InvariantViolation(
                                Invariant.READINESS,
                                "the forecast was " + forecast.state() + " (" + forecast.description() + "), but "
                                        + actual))
                : Optional.empty();
    }

    void recordCoverage() {
        if (isApplicable()) {
            simulation.recordCoverage(Coverage.READINESS_CHECKED);
        }
    }

    /**
     * Whether the forecast can be checked: the primary stayed down until it was replaced, no other server failed
     * or came back, and at most one node failed.
     */
    private boolean isApplicable() {
        Faults faults = simulation.faults();
        long replacedAt = simulation.recoveries().stream()
                .filter(recovery -> recovery.successor().isPresent() && recovery.kind() == RecoveryKind.PRIMARY)
                .mapToLong(
                        recovery -> Invariants.toSimulatedNanos(recovery.ended().orElseThrow()))
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return faults.nodeFaultCount() <= 1
                && faults.outages(primary).stream().allMatch(period -> period.endNanos >= replacedAt)
                && !faults.hadFailedStatement(primary, forecastAtNanos)
                && simulation.servers().stream()
                        .filter(server -> server != primary)
                        .noneMatch(this::hasFailedOrReturnedSinceForecast);
    }

    private boolean hasFailedOrReturnedSinceForecast(SimServer server) {
        return simulation.faults().hadFailedStatement(server, forecastAtNanos)
                || simulation.faults().outages(server).stream()
                        .anyMatch(period -> period.startNanos >= forecastAtNanos
                                || (period.endNanos >= forecastAtNanos && !period.isOngoing()));
    }

    private Optional<String> findMismatch() {
        Optional<InstanceKey> successor = simulation.recoveries().stream()
                .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY)
                .flatMap(recovery -> recovery.successor().stream())
                .findFirst();
        if (forecast.state() != Readiness.State.READY) {
            // A cluster may be reported as not ready for a reason that does not prevent a promotion.
            // An obstacle can disappear, as when a delayed replica catches up, so only the first attempt counts.
            return simulation.recoveries().stream()
                    .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                            && recovery.acknowledgement().isEmpty())
                    .findFirst()
                    .flatMap(RecoveryRecord::successor)
                    .filter(promotedServer -> forecast.obstacle().isPresent()
                            && forecast.successor().isEmpty())
                    .map(promotedServer -> promotedServer + " was promoted");
        }
        if (successor.isEmpty()) {
            return Optional.of("no replica was promoted");
        }
        String successorName = successor.get().toString();
        boolean isUndisturbed =
                !simulation.faults().wasLagInjected() && simulation.faults().nodeFaultCount() == 0;
        if (isUndisturbed
                && !forecast.successor().equals(Optional.of(successorName))
                && !forecast.alternativeSuccessors().contains(successorName)) {
            return Optional.of(successorName + " was promoted");
        }
        SimServer promotedServer = simulation.network().server(successor.get());
        return simulation.network().writes().stream()
                .filter(write -> forecast.maxLoss().equals(Optional.of(MaxLoss.NONE)))
                .filter(write -> write.isAcknowledged()
                        && write.server() == primary
                        && !promotedServer.hasRowOf(write)
                        && write.loggedAtNanos() <= primaryReturnedAtNanos())
                .findFirst()
                .map(write -> successorName + " lacks the acknowledged commit "
                        + write.gtid().orElseThrow());
    }

    private long primaryReturnedAtNanos() {
        return simulation.faults().outages(primary).get(0).endNanos;
    }
}
