package io.quorate.recovery.run;

import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.statemachine.RecoveryHistory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries, on the leader, every replica whose status is {@link ServerStatus.State#REPOINT_PENDING}. The status is
 * replicated, so the retries continue after a restart or a leader change. Each replica has at most one attempt under way.
 */
public final class PendingReplicas {

    /** How often to call {@link #retry}. */
    public static final Duration EVERY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(PendingReplicas.class);

    private final RecoveryServices with;
    private final Map<InstanceKey, CompletableFuture<Void>> underWay = new HashMap<>();
    private final Map<ServerStatus, RepointRetry> retries = new HashMap<>();

    public PendingReplicas(RecoveryServices with) {
        this.with = with;
    }

    /** Starts the attempts that are due and returns; any thread may call. */
    public synchronized void retry() {
        RecoveryHistory history = with.log().state().recoveries();
        Set<ServerStatus> pending = history.servers().all().stream()
                .filter(status -> status.state() == ServerStatus.State.REPOINT_PENDING)
                .collect(Collectors.toSet());
        retries.keySet().retainAll(pending);
        underWay.values().removeIf(CompletableFuture::isDone);
        with.work()
                .promotionPoints()
                .keySet()
                .removeIf(uid -> history.recovery(uid).isEmpty());
        if (!with.log().leadership().isLeader()) {
            return;
        }
        for (ServerStatus status : pending) {
            underWay.computeIfAbsent(status.key(), key -> attempt(status));
        }
    }

    private CompletableFuture<Void> attempt(ServerStatus status) {
        RepointRetry retry = retries.computeIfAbsent(status, first -> new RepointRetry(first, with));
        return CompletableFuture.supplyAsync(retry::attempt, with.operationIo())
                .thenCompose(ended -> ended)
                .exceptionally(error -> {
                    LOG.warn("Attempt to repoint [{}] failed: [{}]", status.key(), error.toString());
                    return null;
                });
    }
}
