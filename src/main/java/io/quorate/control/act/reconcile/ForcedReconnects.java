package io.quorate.control.act.reconcile;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs this node's forced reconnects (restarts of a replica's I/O thread), at most one for each replica. An interrupted
 * reconnect is repeated until the I/O thread runs again, even after this node has lost its leadership. Thread-safe.
 */
public final class ForcedReconnects {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /** The time for a failover to start. Commits wait meanwhile if the source resumes, so it is short. */
    private static final Duration FAILOVER_START_TIME = Duration.ofMillis(500);

    private static final Duration RECENT = Duration.ofMinutes(1);

    public enum Purpose {
        /** The source is unreachable. A takeover that only waits for that source does not defer the reconnect. */
        CONFIRM_FAILURE,
        REPAIR
    }

    /** @param retryAt {@link Instant#MAX} while an attempt is running */
    private record Entry(ReplicaReconnect reconnect, Consumer<ForcedReconnect> onEnded, Instant retryAt) {
        Entry withRetryAt(Instant time) {
            return new Entry(reconnect, onEnded, time);
        }
    }

    private final RecoveryServices services;
    private final Map<InstanceKey, Entry> unfinishedReconnects = new ConcurrentSkipListMap<>();
    private final Map<InstanceKey, Instant> lastEndBySource = new ConcurrentHashMap<>();

    public ForcedReconnects(RecoveryServices services) {
        this.services = services;
    }

    /**
     * Whether a reconnect may start. False while the replica has an unfinished reconnect, while a recovery of its
     * source is running or has frozen the replica, and after the source has been replaced.
     */
    public boolean mayStart(InstanceKey replica, InstanceKey source, Purpose purpose) {
        return !isUnfinished(replica) && permission(replica, source, purpose) == ReplicaReconnect.Permission.GRANTED;
    }

    /**
     * Starts a reconnect in the background.
     *
     * @param onEnded receives the result of each attempt, on another thread
     * @return the pending reconnect; empty if another reconnect of the replica has just started
     */
    public Optional<ForcedReconnect> start(
            InstanceKey replica,
            ReplicationChannel channel,
            Purpose purpose,
            Instant now,
            Consumer<ForcedReconnect> onEnded) {
        return add(replica, channel, purpose, onEnded).map(entry -> {
            services.tasks().execute(() -> attempt(replica, entry, now));
            return ForcedReconnect.pending(replica, channel.source(), now);
        });
    }

    boolean startRepair(InstanceKey replica, ReplicationChannel channel, Consumer<ForcedReconnect> onEnded) {
        return mayStart(replica, channel.source(), Purpose.REPAIR)
                && start(replica, channel, Purpose.REPAIR, services.now(), onEnded)
                        .isPresent();
    }

    boolean isUnfinished(InstanceKey replica) {
        return unfinishedReconnects.containsKey(replica);
    }

    /** False between the attempts of an unfinished reconnect. */
    boolean isRunning(InstanceKey replica) {
        Entry entry = unfinishedReconnects.get(replica);
        return entry != null && entry.retryAt().equals(Instant.MAX);
    }

    boolean hasRecentlyEndedFor(InstanceKey source) {
        Instant endedAt = lastEndBySource.get(source);
        return endedAt != null && endedAt.plus(RECENT).isAfter(services.now());
    }

    /** Finishes a reconnect that another process began. Blocks the calling thread. */
    void finishOrphanedReconnect(InstanceKey replica, ReplicationChannel channel, Consumer<ForcedReconnect> onEnded) {
        add(replica, channel, Purpose.REPAIR, onEnded).ifPresent(entry -> {
            // Check the replica's reconnect tag again: it may have belonged to a reconnect that this node has just
            // finished.
            if (services.state().recordOf(replica).get(ReconnectIntent.class).isPresent()) {
                attempt(replica, entry, services.now());
            } else {
                unfinishedReconnects.remove(replica);
            }
        });
    }

    /** Retries, in the background, the interrupted reconnects that are due and whose replica is reachable. */
    void retryUnfinished(Predicate<InstanceKey> isReachable) {
        Instant now = services.now();
        unfinishedReconnects.forEach((replica, entry) -> {
            if (now.isAfter(entry.retryAt())
                    && isReachable.test(replica)
                    && unfinishedReconnects.replace(replica, entry, entry.withRetryAt(Instant.MAX))) {
                services.tasks().execute(() -> attempt(replica, entry, now));
            }
        });
    }

    private Optional<Entry> add(
            InstanceKey replica, ReplicationChannel channel, Purpose purpose, Consumer<ForcedReconnect> onEnded) {
        ReplicaReconnect reconnect = new ReplicaReconnect(
                services.gateways(),
                services.log(),
                services.tasks(),
                replica,
                channel,
                () -> permission(replica, channel.source(), purpose));
        Entry entry = new Entry(reconnect, onEnded, Instant.MAX);
        return unfinishedReconnects.putIfAbsent(replica, entry) == null ? Optional.of(entry) : Optional.empty();
    }

    private void attempt(InstanceKey replica, Entry entry, Instant startedAt) {
        ForcedReconnect.Result result = ForcedReconnect.Result.INCONCLUSIVE;
        services.activity().beginReconnect(replica);
        try {
            result = entry.reconnect().run();
        } finally {
            services.activity().endReconnect(replica);
            Instant endedAt = services.now();
            lastEndBySource.values().removeIf(endedAt.minus(RECENT)::isAfter);
            lastEndBySource.put(entry.reconnect().source(), endedAt);
            if (entry.reconnect().isUnfinished()) {
                Duration delay =
                        result == ForcedReconnect.Result.TIMED_OUT_WHILE_STOPPING ? FAILOVER_START_TIME : RETRY_DELAY;
                unfinishedReconnects.put(replica, entry.withRetryAt(endedAt.plus(delay)));
            } else {
                unfinishedReconnects.remove(replica);
            }
            entry.onEnded()
                    .accept(new ForcedReconnect(replica, entry.reconnect().source(), startedAt, endedAt, result));
        }
    }

    private ReplicaReconnect.Permission permission(InstanceKey replica, InstanceKey source, Purpose purpose) {
        ReplicatedState state = services.state();
        boolean isTolerated = purpose == Purpose.CONFIRM_FAILURE
                ? services.activity().isAwaited(source)
                : isAtMostAdjusted(state.recoveries(), source);
        ReplicaReconnect.Permission ofSource = isTolerated
                ? ReplicaReconnect.Permission.GRANTED
                : ReplicaReconnect.Permission.of(state.recoveries(), source);
        // A recovery that has put the replica below another server for the time being may move it back at any moment.
        boolean mayBeMovedBack = state.clusterIntents()
                .entryOf(replica)
                .filter(entry -> entry.isRollback() && entry.interimSources().contains(source))
                .flatMap(entry -> state.recoveries().recovery(entry.recoveryUid()))
                .filter(RecoveryRecord::isRunning)
                .isPresent();
        return ofSource == ReplicaReconnect.Permission.GRANTED && (mayBeMovedBack || isFrozen(state, replica, source))
                ? ReplicaReconnect.Permission.DEFERRED
                : ofSource;
    }

    /** A semi-sync recovery reconnects replicas itself, and relies on no stopped thread. */
    private static boolean isAtMostAdjusted(RecoveryHistory history, InstanceKey source) {
        return !history.serverStatuses().isFenced(source)
                && history.running().stream()
                        .filter(recovery -> recovery.failure().key().equals(source))
                        .allMatch(recovery -> recovery.kind() == RecoveryKind.SEMI_SYNC);
    }

    /** A failover also freezes the replicas of a lost replica. They must not fetch more when that server returns. */
    private static boolean isFrozen(ReplicatedState state, InstanceKey replica, InstanceKey source) {
        return Claims.recoveryOn(state, replica)
                .filter(recovery -> !recovery.isPlanned())
                .flatMap(RecoveryRecord::intent)
                .filter(intent -> intent.stoppedReplicas().contains(replica)
                        && !intent.successor().equals(Optional.of(source)))
                .isPresent();
    }
}
