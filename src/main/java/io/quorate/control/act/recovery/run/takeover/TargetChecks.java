package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.plan.MissingTransactions;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.TimedQuery;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Queries the takeover's target (the future primary) during the write outage. These checks are needed because a
 * step can report success without having had its full effect.
 */
final class TargetChecks {

    /**
     * How long to watch the read-only primary for further writes; long enough to notice a client that writes a hundred
     * times a second.
     */
    private static final Duration LATE_WRITE_WAIT = Duration.ofMillis(25);

    /** Short, because the cluster might have no writable server meanwhile. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);
    private static final Duration PROBE_RETRY_TIMEOUT = Duration.ofSeconds(10);

    private final RecoveryContext context;
    private final TakeoverPlan plan;
    private Optional<GtidSet> verifiedGtids = Optional.empty();

    TargetChecks(RecoveryContext context, TakeoverPlan plan) {
        this.context = context;
        this.plan = plan;
    }

    /**
     * Whether the target has all of the primary's transactions. The catch-up step can end
     * too early, so only reading the executed GTIDs again proves that the target has all transactions.
     *
     * @param executed the primary's GTIDs when it became read-only
     * @param limit the time limit for all queries together
     */
    Verdict checkComplete(GtidSet executed, Duration limit) throws ServerException, TimeoutException {
        Deadline deadline = context.tasks().deadline(limit);
        Verdict ofTarget = checkExecuted(executed, deadline);
        return ofTarget.isAllowed() ? checkNoLateWrites(executed, deadline) : ofTarget;
    }

    /**
     * A target that replicates by binlog
     * coordinates may have been provisioned without GTIDs, so a missing GTID alone proves nothing. For such a target,
     * only transactions that MariaDB has skipped are reported.
     */
    private Verdict checkExecuted(GtidSet executed, Deadline deadline) throws ServerException, TimeoutException {
        Optional<GtidSet> applied = readExecuted(plan.target(), deadline);
        verifiedGtids = applied;
        if (applied.isEmpty()) {
            return plan.isByGtid() ? unknownGtidsOf(plan.target()) : Verdict.allowed();
        }
        GtidSet missing =
                MissingTransactions.of(applied.get(), executed, plan.pair().targetChannel());
        GtidSet lacking = plan.isByGtid() ? missing : MissingTransactions.beforeReplicaPosition(applied.get(), missing);
        return Verdict.refusedIf(
                !lacking.isEmpty(),
                plan.target() + " lacks transactions of " + plan.primary() + ": " + lacking.toLine()
                        + "; restore it from a new backup, or choose another target");
    }

    /**
     * On MariaDB, privileged accounts can write
     * despite {@code read_only}, and the takeover must not lose their transactions.
     */
    private Verdict checkNoLateWrites(GtidSet executed, Deadline deadline) throws ServerException, TimeoutException {
        if (plan.blocksAllWriters()) {
            return Verdict.allowed();
        }
        context.tasks().sleep(LATE_WRITE_WAIT);
        GtidSet current = readExecuted(plan.primary(), deadline).orElse(null);
        if (current == null) {
            return unknownGtidsOf(plan.primary());
        }
        return executed.contains(current)
                ? Verdict.allowed()
                : Verdict.refused(plan.primary()
                        + " is read-only, but an account exempt from read_only (READ ONLY ADMIN) has since written "
                        + current.subtract(executed).toLine());
    }

    private static Verdict unknownGtidsOf(InstanceKey server) {
        return Verdict.unknown("the executed GTIDs of " + server + " are unknown");
    }

    /** The target's transactions after its catch-up. */
    Optional<GtidSet> verifiedGtids() {
        return verifiedGtids;
    }

    private Optional<GtidSet> readExecuted(InstanceKey server, Deadline deadline)
            throws ServerException, TimeoutException {
        return TimedQuery.run(context, server, deadline.remaining(), ServerGateway::readStatus)
                .executed();
    }

    /** Whether the primary accepts writes and the target still replicates from it. False if either does not answer. */
    boolean isReplicaOfWritablePrimary() {
        try (ServerGateway primary = context.gateways().withTimeout(plan.primary(), PROBE_TIMEOUT);
                ServerGateway target = context.gateways().withTimeout(plan.target(), PROBE_TIMEOUT)) {
            return !primary.readStatus().isReadOnly()
                    && target.readStatus().channels().stream()
                            .anyMatch(channel -> channel.source().equals(plan.primary()));
        } catch (ServerException e) {
            return false;
        }
    }

    /** Retries on new connections; empty if the target stays unreachable. */
    Optional<ReplicationStatus> readTarget() {
        Deadline deadline = context.tasks().deadline(PROBE_RETRY_TIMEOUT);
        while (!deadline.isExpired()) {
            try (ServerGateway target = context.services().gateways().withTimeout(plan.target(), PROBE_TIMEOUT)) {
                return Optional.of(target.readStatus());
            } catch (ServerException e) {
                context.tasks().sleep(PROBE_INTERVAL);
            }
        }
        return Optional.empty();
    }
}
