package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.TimedQuery;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Interrupts a promotion whose candidate has lost transactions since they were checked. That can happen while the failover
 * waits for its lease or for the Raft log. The resumed failover then chooses again. A candidate that cannot be read is
 * rejected too.
 */
final class RestartGuard implements StepGuard {

    /** No server restarts within this time, so an undisturbed failover needs no further probe. */
    private static final Duration TRUSTED_PERIOD = Duration.ofMillis(100);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final InstanceKey candidate;
    private final GtidSet checkedGtids;
    private volatile Deadline trust;
    private volatile boolean isUnreadable;

    RestartGuard(RecoveryContext context, InstanceKey candidate, GtidSet checkedGtids) {
        this.context = context;
        this.candidate = candidate;
        this.checkedGtids = checkedGtids;
        this.trust = context.tasks().deadline(TRUSTED_PERIOD);
    }

    @Override
    public Optional<String> rejectionReason() {
        if (!trust.isExpired()) {
            return Optional.empty();
        }
        Optional<GtidSet> currentGtids = isUnreadable ? Optional.empty() : readExecutedGtids();
        if (currentGtids.isEmpty()) {
            isUnreadable = true;
            return Optional.of("the transactions of " + candidate + " cannot be checked");
        }
        Optional<String> loss = currentGtids
                .filter(executed -> !executed.contains(checkedGtids))
                .map(executed -> candidate + " has lost transactions since they were checked");
        if (loss.isEmpty()) {
            trust = context.tasks().deadline(TRUSTED_PERIOD);
        }
        return loss;
    }

    /** Whether a step was rejected because the candidate did not answer. Once true, the value does not change. */
    boolean isUnreadable() {
        return isUnreadable;
    }

    /** Tries the open connection first. After a restart of the host, only a new connection may get an answer. */
    private Optional<GtidSet> readExecutedGtids() {
        try {
            return TimedQuery.run(context, candidate, QUERY_TIMEOUT, ServerGateway::readStatus)
                    .executed();
        } catch (ServerException | TimeoutException e) {
            return context.probe(candidate, PROBE_TIMEOUT)
                    .flatMap(server -> server.gtid().executed());
        }
    }
}
