package io.quorate.control.act.recovery.run;

import io.quorate.base.concurrent.Deadline;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.recovery.plan.converge.NextAction;
import io.quorate.control.act.recovery.plan.converge.PrimaryWrites;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.intent.ClusterRecord;
import io.quorate.model.intent.WritesIntent;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The writes that a failover or takeover has stopped on its primary. Every rollback restores them here. If that fails,
 * the primary keeps its {@link WritesToRestore}, and the reconciler continues.
 */
public record PausedWrites(RecoveryContext context) {

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * @param description the state in which the primary is left, with advice if it stays read-only
     * @param mayContinue objects if this node had to stop
     */
    public record Result(boolean isRestored, String description, Verdict mayContinue) {}

    /**
     * A takeover removes the entry itself, because a late statement can set the primary read-only again.
     *
     * @param plan empty if there are no writes to restore
     * @param retryTime how long to repeat a failed attempt, unless a failover waits to replace the primary
     */
    public Result restore(Plan plan, StepGuard guard, Duration retryTime) {
        return restore(plan, Readings.ofIdentities(context.topology()), guard, retryTime);
    }

    private Result restore(Plan plan, Readings readings, StepGuard guard, Duration retryTime) {
        if (plan.isEmpty()) {
            return left(" is left as it is, because the takeover has no writes to restore");
        }
        if (context.clusterRecord().isFenced(primary())) {
            return left(
                    " is fenced and is not made writable again; bring its successor back, or run release-fence and set-writeable on it");
        }
        Supplier<Result> attempts = () -> restoreUntil(context.tasks().deadline(retryTime), plan, readings, guard);
        return context.request().isTakeover()
                ? context.services().activity().whileAwaiting(primary(), attempts)
                : attempts.get();
    }

    private Result restoreUntil(Deadline deadline, Plan plan, Readings readings, StepGuard guard) {
        while (true) {
            WriteGate gate = context.writeGate(readings);
            PlanReport report = context.run(plan, guard, gate);
            if (report.failures().isEmpty()) {
                if (!context.request().isTakeover()) {
                    cancel();
                }
                return new Result(/* isRestored= */ true, primary() + " is writable again", Verdict.allowed());
            }
            if (gate.refusedFor(WriteGate.Cause.RESTARTED).isPresent()) {
                // It may have lost transactions and its semi-sync settings, so the rules for any restart apply.
                if (context.request().isTakeover() && gate.otherWriters().isEmpty()) {
                    cancel();
                }
                return left(" has restarted, and is not made writable; check it, and run set-writeable");
            }
            if (gate.refusedFor(WriteGate.Cause.NO_SEMI_SYNC).isPresent()) {
                // Only the reconciler restores it, once this recovery has ended.
                return left(" has lost its semi-sync setting, and is left as it is. " + defer());
            }
            if (!report.mayContinue().isAllowed()
                    || deadline.isExpired()
                    || !context.sleepUnlessPreempted(RETRY_INTERVAL)) {
                return new Result(
                        /* isRestored= */ false,
                        primary() + " COULD NOT BE MADE WRITABLE AGAIN: "
                                + report.failures().get(0).describeState() + ". " + defer(),
                        report.mayContinue());
            }
        }
    }

    /**
     * Makes the reconciler's attempt at once. If that is not safe yet, the primary keeps its entry.
     *
     * @return empty if the primary has no entry, is fenced or is writable
     */
    public Optional<Result> restoreIfRecorded(Topology knownTopology) {
        ClusterRecord cluster = context.clusterRecord();
        WritesIntent intent = cluster.writes()
                .map(writes -> writes.withPossibleWriters(
                        cluster.fencedSince(firstAttempt().id())))
                .orElse(null);
        if (intent == null || cluster.isFenced(primary())) {
            return Optional.empty();
        }
        Topology servers = context.probes()
                .withCurrentRole(
                        context.probes()
                                .refresh(
                                        knownTopology,
                                        PrimaryWrites.scope(intent, knownTopology)
                                                .serversToProbe(),
                                        PROBE_TIMEOUT),
                        primary());
        PlanContext planContext = context.planContext(servers);
        if (planContext
                .requireReachable(primary())
                .value()
                .filter(server -> !server.isReadOnly())
                .isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new PrimaryWrites(intent, planContext)
                .planReopening()
                .fold(
                        ready -> restore(ready.plan(), Readings.ofProbes(servers), context.guard(), Duration.ZERO),
                        refusal -> left(" was not made writable again: " + refusal.reason() + ". " + describeWait())));
    }

    /**
     * Whether a failover or takeover that has ended may be resumed now. No claim has protected its servers meanwhile.
     *
     * @param probe probes at least the given servers
     */
    public Verdict mayResume(Function<List<InstanceKey>, Topology> probe) {
        WritesIntent intent = context.clusterRecord().writes().orElse(null);
        if (intent == null) {
            return Verdict.refused("the tag " + WritesToRestore.TAG + " has been removed");
        }
        return switch (new PrimaryWrites(intent, context.planContext(probe.apply(intent.servers()))).next()) {
            case NextAction.Resume _ -> Verdict.allowed();
            case NextAction.Wait wait -> Verdict.unknown(wait.reason());
            default -> Verdict.refused(primary() + " can become writable again");
        };
    }

    private Result left(String reason) {
        return new Result(/* isRestored= */ false, primary() + reason, Verdict.allowed());
    }

    /**
     * Leaves the rest to the reconciler. The entry of an earlier attempt is kept, so that the time limit does not begin again.
     *
     * @return the advice for the operator
     */
    public String defer() {
        if (ofPrimary().isEmpty()) {
            commit(context.firstAttemptAt(), /* needsSemiSync= */ false)
                    .objection()
                    .ifPresent(context::record);
        }
        return advice();
    }

    /** What follows if the primary stays read-only. */
    public String advice() {
        return ofPrimary().isPresent()
                ? describeWait()
                : "Check both servers, and run set-writeable on one of them if neither is writable";
    }

    /** Whether this takeover, or an earlier attempt at it, has recorded that the primary must get its writes back. */
    public boolean isRecorded() {
        return ofPrimary()
                .flatMap(writes -> history().byUidOrNumber(Long.toString(writes.recoveryId())))
                .filter(recovery -> recovery.failure().equals(context.request().failure()))
                .isPresent();
    }

    private String describeWait() {
        return "Quorate keeps checking for " + WritesToRestore.TIME_LIMIT.toMinutes()
                + " minutes, and restores writes once"
                + " the servers' answers show that to be safe. To choose the primary yourself, run set-read-only on "
                + primary() + " to end these checks, compare the servers, and run set-writeable on one of them";
    }

    /** The old primary's committed entry, which an earlier recovery may have set. */
    private Optional<WritesToRestore> ofPrimary() {
        return context.state().recordOf(primary()).get(WritesToRestore.class);
    }

    /** Records the writes to restore, and waits for the commit. */
    public Verdict commit(Instant since, boolean needsSemiSync) {
        RecoveryRecord own = history().recovery(context.request().uid()).orElseThrow();
        // Only the record of an interrupted attempt may still name the candidate that it has opened.
        boolean hasLostCandidate = !own.isPlanned()
                && own.intent().flatMap(RecoveryIntent::successor).isEmpty();
        long id = (hasLostCandidate ? firstAttempt() : own).id();
        return context.tasks().await(context.records().put(primary(), new WritesToRestore(id, since, needsSemiSync)));
    }

    /** Removes the primary's entry. Does not wait for the commit. */
    public void cancel() {
        context.records().remove(primary(), WritesToRestore.class);
    }

    private RecoveryRecord firstAttempt() {
        return history()
                .attemptsUpTo(history().recovery(context.request().uid()).orElseThrow())
                .getFirst();
    }

    private InstanceKey primary() {
        return context.failedServer();
    }

    private RecoveryHistory history() {
        return context.state().recoveries();
    }
}
