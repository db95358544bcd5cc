package io.quorate.control.diagnose.analysis;

import io.quorate.model.CommitStall;
import io.quorate.model.Instance;
import io.quorate.model.LockWait;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ServerImpairments;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.util.Optional;

/** Whether a server can commit and accept clients, and for how long it could not. */
public record WriteFacts(Facts facts) {

    private static final int MIN_FAILED_WRITE_PROBES = 2;

    private static final Duration MIN_FULL_TABLES = Duration.ofMillis(2500);

    /** A large commit or the lock of a backup delays the other commits for some seconds. */
    private static final Duration MIN_COMMIT_STALL = LockWait.LONG_WAIT;

    /** Whether commits wait for more acknowledgements than the connected replicas can give. */
    public boolean isShortOfSemiSyncReplicas() {
        return facts.semiSync().hasTooFewReplicas();
    }

    /** Whether two consecutive probes showed waiting commits, and no completed one. */
    public boolean areCommitsBlocked() {
        return facts.memory().blockedCommits().isBlockedLongerThan(facts.member(), Duration.ZERO);
    }

    /** Whether commits have waited, and none has completed, for longer than the configured threshold. */
    public boolean areCommitsLocked() {
        return facts.memory()
                .blockedCommits()
                .isBlockedLongerThan(facts.member(), facts.settings().semiSyncLockThreshold());
    }

    /**
     * The server's consecutive failed write probes; empty if the latest write probe succeeded, or write probes are off.
     */
    Optional<WriteFailures> writeFailures() {
        return facts.memory()
                .writeFailures(facts.key())
                .filter(failures -> failures.latest().isFailure());
    }

    /** The error that keeps the write probe from testing this server. */
    public Optional<String> writeProbeObstacle() {
        return facts.memory()
                .writeFailures(facts.key())
                .map(WriteFailures::latest)
                .filter(check -> check.result() == WriteCheckResult.Result.UNAVAILABLE)
                .map(WriteCheckResult::message);
    }

    /** Whether writes have stalled, or write probes keep failing. */
    public boolean isUnableToWrite() {
        // A write probe that only waits says nothing about a server on which others commit.
        return commitStall().isPresent()
                || writeFailures()
                        .filter(failures -> failures.attempts() >= MIN_FAILED_WRITE_PROBES
                                && Duration.between(failures.since(), facts.now())
                                                .compareTo(MIN_COMMIT_STALL)
                                        >= 0
                                && !failures.standstillDuration(facts.member()).isZero())
                        .isPresent();
    }

    /** Why writes do not commit, once it is clear that this is more than a short wait or the clients' own errors. */
    public Optional<CommitStall> commitStall() {
        return writeFailures()
                .filter(failures -> failures.proofs() >= MIN_FAILED_WRITE_PROBES)
                .map(failures -> failures.latest().result() == WriteCheckResult.Result.BINARY_LOG_FULL
                        ? CommitStall.DISK_FULL
                        : CommitStall.TABLES_FULL)
                .or(() -> facts.member()
                        .instance()
                        .flatMap(BlockedCommitTracker::stallOf)
                        .filter(this::isOutage))
                .or(() -> tableLockWait().filter(LockWait::isLong).map(wait -> CommitStall.LOCK));
    }

    /** Writers that wait for a lock on a table or on the whole server. */
    Optional<LockWait> tableLockWait() {
        return impairments().lockWait().filter(wait -> !wait.isRowLock() && !facts.isReadOnly());
    }

    /** For how long probes have shown waiting commits, and no completed one. */
    public Duration commitWaitDuration() {
        return facts.memory().blockedCommits().waitDuration(facts.member());
    }

    /**
     * Whether the server has reached its connection limit. That is the case if the server refused this node's probe
     * with "too many connections", admitted the probe only as an administrator, or reports that it has refused clients.
     */
    public boolean isOutOfConnections() {
        return facts.isReachable()
                ? impairments().refusesClients()
                : facts.failure()
                        .map(ProbeFailure::kind)
                        .filter(kind -> kind == ProbeFailure.Kind.TOO_MANY_CONNECTIONS)
                        .isPresent();
    }

    /** How long the server has refused clients because of too many connections. */
    public Duration clientRefusalDuration() {
        return facts.memory().clientRefusalDuration(facts.member());
    }

    private boolean isOutage(CommitStall stall) {
        return switch (stall) {
            case DISK_FULL -> true;
            case TABLES_FULL -> commitWaitDuration().compareTo(MIN_FULL_TABLES) >= 0;
            case BINARY_LOG, STORAGE, LOCK -> commitWaitDuration().compareTo(MIN_COMMIT_STALL) >= 0;
            case INSERTS_FAIL -> false;
        };
    }

    private ServerImpairments impairments() {
        return facts.member().instance().map(Instance::impairments).orElse(ServerImpairments.NONE);
    }
}
