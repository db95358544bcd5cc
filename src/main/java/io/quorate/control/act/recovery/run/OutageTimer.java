package io.quorate.control.act.recovery.run;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.operations.executor.StepOutcome;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.DetectionRecord;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Measures for how long applications could not commit during one failover or takeover. The outage begins with the first
 * failed probe, hold or read-only statement. It ends once the successor is writable, has its acknowledging replicas and
 * gets the proxies' writes. Thread-safe.
 */
public final class OutageTimer {

    /** A recovery that fails ends its detection, and the next one is recorded within this time. */
    private static final Duration MAX_DETECTION_GAP = Duration.ofSeconds(5);

    private final RecoveryRequest request;
    private final InstantSource clock;
    private final List<StepReport> steps = new ArrayList<>();
    private Optional<Instant> heldAt = Optional.empty();
    private Optional<Instant> routedAt = Optional.empty();
    private int unroutedProxies;

    OutageTimer(RecoveryRequest request, InstantSource clock) {
        this.request = request;
        this.clock = clock;
    }

    synchronized void onStep(StepReport report) {
        if (report.outcome() instanceof StepOutcome.Succeeded) {
            steps.add(report);
        }
    }

    /** A proxy has begun to hold new connections. */
    public synchronized void onHold() {
        heldAt = heldAt.or(() -> Optional.of(clock.instant()));
    }

    public synchronized void expectRoutes(int proxyCount) {
        unroutedProxies = proxyCount;
    }

    /** A proxy has begun to send writes to the successor. */
    public synchronized void onRoute() {
        routedAt = Optional.of(clock.instant());
        unroutedProxies--;
    }

    /** Empty unless this recovery has made a successor writable and knows when writes stopped. */
    public synchronized Optional<Duration> outageOf(RecoveryRecord.Result result, RecoveryHistory history) {
        if (result.blockedCommitsIndex().isPresent()) {
            return Optional.empty();
        }
        return result.successor()
                .flatMap(this::end)
                .flatMap(end -> start(history).filter(end::isAfter).map(start -> Duration.between(start, end)));
    }

    private Optional<Instant> start(RecoveryHistory history) {
        Optional<Member> primary = request.topology().member(request.failure().key());
        Optional<Instant> failure = primary.flatMap(server -> failingSince(server.observation(), history));
        if (failure.isPresent()) {
            return failure;
        }
        // Otherwise writes stopped before this recovery began, at a time that it does not know.
        boolean tookWrites = request.predecessor().isEmpty()
                && !request.primaryCannotWrite()
                && primary.flatMap(Member::instance)
                        .filter(server -> !server.isReadOnly())
                        .isPresent();
        return tookWrites ? heldAt.or(this::readOnlySince) : Optional.empty();
    }

    /** A node that has started during the outage learns its beginning from the detections of earlier leaders. */
    private Optional<Instant> failingSince(Observation primary, RecoveryHistory history) {
        return primary.failingSince().map(firstFailure -> {
            Instant start = firstFailure;
            for (DetectionRecord detection : history.detectionsOf(primary.key()).reversed()) {
                if (detection.startedAt().isBefore(start)
                        && detection.isActiveAt(start.minus(MAX_DETECTION_GAP))
                        && primary.lastSeen()
                                .filter(detection.startedAt()::isBefore)
                                .isEmpty()) {
                    start = detection.startedAt();
                }
            }
            return start;
        });
    }

    /** A primary that is set read-only only after a candidate's reset had been down before. */
    private Optional<Instant> readOnlySince() {
        return steps.stream()
                .takeWhile(report -> !(report.step() instanceof Step.ResetReplication))
                .filter(report -> report.step() instanceof Step.SetReadOnly step
                        && step.readOnly()
                        && step.key().equals(request.failure().key()))
                .map(StepReport::startedAt)
                .findFirst();
    }

    /** The clients of a proxy that has not switched are still waiting. */
    private Optional<Instant> end(InstanceKey successor) {
        Optional<Instant> lastRoute = unroutedProxies > 0 ? Optional.of(clock.instant()) : routedAt;
        return lastEndOf(successor, step -> step instanceof Step.SetReadOnly change && !change.readOnly())
                .flatMap(writableAt -> Stream.of(Optional.of(writableAt), lastRoute, acknowledgedFrom(successor))
                        .flatMap(Optional::stream)
                        .max(Comparator.naturalOrder()));
    }

    /** When the last replica connected that the successor's commits need; empty without semi-sync. */
    private Optional<Instant> acknowledgedFrom(InstanceKey successor) {
        if (!hasSemiSync(
                successor,
                Step.SetSemiSync.Side.SOURCE,
                server -> server.semiSync().sourceEnabled())) {
            return Optional.empty();
        }
        return request.topology().members().stream()
                .map(Member::key)
                .filter(key -> !key.equals(successor)
                        && hasSemiSync(
                                key,
                                Step.SetSemiSync.Side.REPLICA,
                                server -> server.semiSync().replicaEnabled()))
                .flatMap(key -> lastEndOf(key, Step.StartReplication.class::isInstance).stream())
                .sorted()
                .limit(request.topology()
                        .instance(request.failure().key())
                        .map(server -> Math.max(1, server.semiSync().waitForReplicas()))
                        .orElse(1))
                .max(Comparator.naturalOrder());
    }

    private boolean hasSemiSync(InstanceKey server, Step.SetSemiSync.Side side, Predicate<Instance> wasEnabled) {
        for (StepReport report : steps.reversed()) {
            if (report.step() instanceof Step.SetSemiSync step && step.key().equals(server) && step.side() == side) {
                return step.enabled();
            }
        }
        return request.topology().instance(server).filter(wasEnabled).isPresent();
    }

    private Optional<Instant> lastEndOf(InstanceKey server, Predicate<Step> isWanted) {
        return steps.reversed().stream()
                .filter(report -> report.step().key().equals(server) && isWanted.test(report.step()))
                .map(report -> report.startedAt().plus(report.duration()))
                .findFirst();
    }
}
