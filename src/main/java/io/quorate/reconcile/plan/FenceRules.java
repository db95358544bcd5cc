package io.quorate.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.Mark;
import io.quorate.model.ServerStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps fenced servers read-only. Also notices when a server that a recovery left behind (a server with an "open"
 * status) has rejoined or has become the primary again.
 */
public final class FenceRules {

    private static final Duration UPTIME_PRECISION = Duration.ofMillis(1500);

    private final ServerFacts facts;
    private final ServerStatus status;
    private final FenceEvidence evidence;

    private FenceRules(ServerFacts facts, ServerStatus status) {
        this.facts = facts;
        this.status = status;
        this.evidence = new FenceEvidence(status, facts::reachable);
    }

    /**
     * Whether these rules apply to a server with this status. A replica that still has to be repointed is handled by
     * {@link RepointRules}.
     */
    public static boolean isTracked(ServerStatus status) {
        return status.isOpen() && status.state() != State.REPOINT_PENDING;
    }

    static Optional<ServerRepair> review(ServerFacts facts) {
        return of(facts).flatMap(FenceRules::review);
    }

    static Optional<ServerRepair> releaseIfRebuilt(ServerFacts facts) {
        return of(facts).flatMap(FenceRules::releaseIfRebuilt);
    }

    private static Optional<FenceRules> of(ServerFacts facts) {
        return facts.status().filter(FenceRules::isTracked).map(status -> new FenceRules(facts, status));
    }

    private Optional<ServerRepair> review() {
        Optional<Instance> server = facts.reachable(status.key());
        if (server.isEmpty()) {
            // A fence migrated from Quorate's first release was limited to AwaitFailedPrimaryHours. If that time has
            // not passed yet, turn it into a permanent fence.
            return status.has(Mark.MIGRATED) && status.isFenced() && isAwaitedByFirstRelease()
                    ? change(Event.FENCE, "")
                    : releaseIfRebuilt();
        }
        if (!server.get().isReadOnly() && (status.isFenced() || status.state() == State.UNVERIFIED)) {
            return reviewWritable(server.get());
        }
        return !isRecoveryRunning() && isProbedSinceStatusChange() ? reviewReturned(server.get()) : Optional.empty();
    }

    private Optional<ServerRepair> reviewWritable(Instance server) {
        if (status.state() == State.UNVERIFIED || (status.has(Mark.MIGRATED) && !isAwaitedByFirstRelease())) {
            return change(Event.RELEASED, " was writable before the upgrade and is not fenced");
        }
        if (facts.awaitFailedPrimary().isZero()) {
            return Optional.empty();
        }
        Instant started = facts.probe()
                .flatMap(Observation::lastChecked)
                .orElse(facts.now())
                .minus(server.uptime());
        boolean wasChangedBySql = facts.readOnlyStart()
                .filter(before -> started.isBefore(before.plus(UPTIME_PRECISION)))
                .isPresent();
        return Optional.of(new ServerRepair.EnforceFence(status, server, wasChangedBySql));
    }

    private Optional<ServerRepair> reviewReturned(Instance server) {
        if (status.state() == State.REPLACING) {
            return Optional.of(new ServerRepair.SettleReplacement(
                    status, server.replicas().isEmpty() && hasReplicas(status.primary())));
        }
        if (evidence.hasRejoined(server, facts.statuses())) {
            // Do not record the rejoin while an operation holds the server's lock: a clone, for example, may still
            // restart the server.
            return facts.state().notes().maintenances().containsKey(status.key())
                    ? Optional.empty()
                    : Optional.of(new ServerRepair.RecordRejoin(
                            status, server.channel().orElseThrow().source()));
        }
        if (status.state() == State.FENCE_PENDING || (status.state() == State.UNVERIFIED && isStandalone(server))) {
            return change(Event.FENCED, " came back and is read-only; it stays fenced until you run rejoin or release-fence");
        }
        return releaseIfRebuilt();
    }

    private Optional<ServerRepair> releaseIfRebuilt() {
        return status.state() != State.REPLACING
                        && !isRecoveryRunning()
                        && evidence.isPrimaryAgain(
                                facts.policy(status).promotion().isApplied())
                ? Optional.of(new ServerRepair.ReleasePrimary(status))
                : Optional.empty();
    }

    private Optional<ServerRepair> change(Event event, String text) {
        return Optional.of(new ServerRepair.ChangeStatus(status, event, text));
    }

    /**
     * Whether {@code AwaitFailedPrimaryHours} has not yet passed since the status was set. The first release of Quorate
     * fenced an old primary only for that long.
     */
    private boolean isAwaitedByFirstRelease() {
        return facts.now().isBefore(status.since().plus(facts.awaitFailedPrimary()));
    }

    private boolean isRecoveryRunning() {
        return facts.state().recoveries().running().stream()
                .anyMatch(recovery -> recovery.failure().key().equals(status.failed()));
    }

    private boolean isProbedSinceStatusChange() {
        return facts.probe()
                .flatMap(Observation::lastSeen)
                .filter(at -> !at.isBefore(status.since()))
                .isPresent();
    }

    private boolean hasReplicas(InstanceKey source) {
        return facts.observations().values().stream()
                .filter(seen -> seen.isLastCheckValid() && seen.upstream().equals(Optional.of(source)))
                .anyMatch(seen -> facts.state().fleet().known().contains(seen.key()));
    }

    private static boolean isStandalone(Instance server) {
        return !server.isReplica() && server.replicas().isEmpty();
    }
}
