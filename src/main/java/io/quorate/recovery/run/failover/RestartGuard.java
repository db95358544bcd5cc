package io.quorate.recovery.run.failover;

import io.quorate.concurrent.Deadline;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.executor.StepGuard;
import io.quorate.recovery.run.RecoveryContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Interrupts a promotion whose candidate has lost transactions since they were checked. That can happen while the failover
 * waits for its lease or for the Raft log. The resumed failover then chooses again.
 */
final class RestartGuard implements StepGuard {

    /** No server restarts within this time, so an undisturbed failover needs no further probe. */
    private static final Duration TRUSTED_PERIOD = Duration.ofMillis(100);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final InstanceKey candidate;
    private final GtidSet checkedGtids;
    private volatile Deadline trust;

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
        Optional<String> loss = context.probe(candidate, PROBE_TIMEOUT)
                .flatMap(server -> server.gtid().executed())
                .filter(executed -> !executed.contains(checkedGtids))
                .map(executed -> candidate + " has lost transactions since they were checked");
        if (loss.isEmpty()) {
            trust = context.tasks().deadline(TRUSTED_PERIOD);
        }
        return loss;
    }
}
