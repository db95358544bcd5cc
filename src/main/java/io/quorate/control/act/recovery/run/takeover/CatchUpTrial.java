package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;

/**
 * Measures how long a takeover's target (the future primary) takes to catch up while the primary still accepts writes.
 * This avoids a write outage that would exceed its limit, the takeover window, and end in a rollback.
 */
final class CatchUpTrial {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final RecoveryContext context;
    private final TakeoverPlan plan;
    private final TakeoverPolicy policy;

    CatchUpTrial(RecoveryContext context, TakeoverPlan plan, TakeoverPolicy policy) {
        this.context = context;
        this.plan = plan;
        this.policy = policy;
    }

    /** Repeats until the target catches up within half the takeover window. Refuses if it never does. */
    Verdict run() throws ServerException {
        Deadline deadline =
                context.tasks().deadline(policy.operations().thresholds().maintenanceLag());
        Duration catchUpTime;
        do {
            if (deadline.isExpired()) {
                return Verdict.refused(plan.target() + " cannot keep up: for "
                        + deadline.limit().toSeconds() + " s it has failed to catch up with " + plan.primary()
                        + " within " + policy.maxWriteOutage().toMillis() + " ms");
            }
            catchUpTime = measureCatchUpTime(deadline.remaining());
        } while (catchUpTime.compareTo(policy.maxWriteOutage().dividedBy(2)) > 0);
        context.record(
                plan.target() + " caught up with " + plan.primary() + " within " + catchUpTime.toMillis() + " ms");
        return Verdict.allowed();
    }

    /** How long the target takes to reach the primary's current position. Returns the takeover window on timeout. */
    private Duration measureCatchUpTime(Duration limit) throws ServerException {
        ServerGateway primary = context.connections().to(plan.primary());
        ServerGateway target = context.connections().to(plan.target());
        Deadline deadline = context.tasks().deadline(limit);
        Optional<GtidSet> executed = primary.readStatus().executed();
        if (plan.isByGtid() && executed.isPresent()) {
            return target.awaitExecuted(executed.get(), limit) ? deadline.elapsed() : policy.maxWriteOutage();
        }
        Optional<BinlogCoordinates> binlogEnd = primary.readBinlogEnd();
        while (binlogEnd.isPresent() && !deadline.isExpired() && !hasReached(target, binlogEnd.get())) {
            context.tasks().sleep(POLL_INTERVAL);
        }
        return deadline.isExpired() ? policy.maxWriteOutage() : deadline.elapsed();
    }

    private boolean hasReached(ServerGateway target, BinlogCoordinates binlogEnd) throws ServerException {
        return target.readStatus()
                .channel(plan.pair().targetChannel().name())
                .map(ReplicationChannel::executedCoordinates)
                .filter(coordinates -> coordinates.compareTo(binlogEnd) >= 0)
                .isPresent();
    }
}
