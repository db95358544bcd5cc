package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * The server locks of one operation. They are maintenance records in the replicated state, and are taken all at once or
 * not at all. Their lease is short and is renewed while the operation runs, so the locks of a dead node expire soon. As
 * a {@code StepGuard}, this class rejects further steps once a lock has expired or an operator has ended it.
 * Thread-safe.
 */
final class ServerLocks implements StepGuard {

    static final Duration LEASE = Duration.ofSeconds(30);
    static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    private final ReplicatedLog log;
    private final Tasks tasks;
    private volatile Map<InstanceKey, Long> heldLockIds = Map.of();

    ServerLocks(ReplicatedLog log, Tasks tasks) {
        this.log = log;
        this.tasks = tasks;
    }

    /** Blocks until the locks are committed. Returns the refusal if they were not taken. */
    Optional<Refusal> acquire(NavigableSet<InstanceKey> keys, String owner, String reason) {
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        Instant now = tasks.instant();
        CompletionStage<Outcome> proposal = log.propose(
                new MetadataChange.LockServers(keys, owner, reason + Maintenance.LOCK_MARK, now, now.plus(LEASE)));
        Outcome outcome;
        try {
            outcome = tasks.await(proposal);
        } catch (RuntimeException e) {
            return Optional.of(refusalForFailedProposal(e));
        }
        return onLockOutcome(keys, outcome);
    }

    boolean holdsAll(Set<InstanceKey> keys) {
        return heldLockIds.keySet().containsAll(keys);
    }

    private List<Maintenance> activeLocks(NavigableSet<InstanceKey> keys) {
        Instant now = tasks.instant();
        Map<InstanceKey, Maintenance> maintenances = log.state().metadata().maintenances();
        return keys.stream()
                .flatMap(key -> Optional.ofNullable(maintenances.get(key)).stream())
                .filter(lock -> lock.isActiveAt(now))
                .toList();
    }

    private Optional<Refusal> onLockOutcome(NavigableSet<InstanceKey> keys, Outcome outcome) {
        return outcome.fold(
                firstLockId -> {
                    Map<InstanceKey, Long> lockIds = new TreeMap<>();
                    long id = firstLockId;
                    for (InstanceKey key : keys) {
                        lockIds.put(key, id++);
                    }
                    heldLockIds = lockIds;
                    return Optional.empty();
                },
                reason -> Optional.of(new Refusal(
                                RefusalCode.LOCKED,
                                reason,
                                "wait for the maintenance to end, or run end-maintenance if it is stale")
                        .because(activeLocks(keys).stream()
                                .map(lock -> Cause.IN_MAINTENANCE.of(lock.key()))
                                .toList())));
    }

    /** Returns the refusal for a Raft proposal that failed or whose outcome is unknown. */
    private static Refusal refusalForFailedProposal(RuntimeException cause) {
        String message = String.valueOf(cause.getMessage());
        return cause instanceof LogUnavailable
                ? Refusal.of(RefusalCode.NOT_LEADER, "the servers cannot be locked: " + message)
                : new Refusal(
                        RefusalCode.NOT_LEADER,
                        "it is not known whether the servers were locked: " + message,
                        "nothing else was done, and any lock expires within " + LEASE.toSeconds() + " s");
    }

    /** Extends the lease without waiting. If that fails, {@link #check} reports the expiry. */
    void renew() {
        if (!heldLockIds.isEmpty()) {
            Instant now = tasks.instant();
            log.propose(new MetadataChange.RenewLocks(new TreeSet<>(heldLockIds.values()), now, now.plus(LEASE)));
        }
    }

    /** Blocks until the locks are released. If the release fails, the locks expire at the end of their lease. */
    void release() {
        if (heldLockIds.isEmpty()) {
            return;
        }
        MetadataChange unlock = new MetadataChange.UnlockServers(new TreeSet<>(heldLockIds.values()));
        heldLockIds = Map.of();
        tasks.await(log.propose(unlock).handle((outcome, failure) -> failure == null));
    }

    @Override
    public Verdict check() {
        Instant now = tasks.instant();
        Map<InstanceKey, Maintenance> maintenances = log.state().metadata().maintenances();
        for (Map.Entry<InstanceKey, Long> lock : heldLockIds.entrySet()) {
            Maintenance currentLock = maintenances.get(lock.getKey());
            if (currentLock == null || currentLock.id() != lock.getValue() || !currentLock.isActiveAt(now)) {
                return Verdict.refused("the lock on " + lock.getKey() + " was released or has expired");
            }
        }
        return Verdict.allowed();
    }
}
