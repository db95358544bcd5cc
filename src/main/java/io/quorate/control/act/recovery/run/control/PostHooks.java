package io.quorate.control.act.recovery.run.control;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.adapters.hooks.RoleSwap;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.RecoveryChange.CompleteHooks;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.StepJournal;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.util.List;

/** The hooks that follow a recovery. */
public final class PostHooks {

    private PostHooks() {}

    static List<HookPoint> hookPointsFor(RecoveryKind kind, RecoveryRecord.Result result) {
        if (result.successor().isEmpty()) {
            return List.of(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
        }
        return switch (kind) {
            case SEMI_SYNC, WRITABILITY -> List.of(HookPoint.POST_FAILOVER);
            case INTERMEDIATE_SOURCE, GROUP_MEMBER ->
                List.of(HookPoint.POST_INTERMEDIATE_FAILOVER, HookPoint.POST_FAILOVER);
            case PRIMARY, CO_PRIMARY ->
                List.of(HookPoint.POST_TAKE_PRIMARY, HookPoint.POST_PRIMARY_FAILOVER, HookPoint.POST_FAILOVER);
            case TAKEOVER ->
                List.of(
                        HookPoint.POST_TAKE_PRIMARY,
                        HookPoint.POST_PRIMARY_FAILOVER,
                        HookPoint.POST_FAILOVER,
                        HookPoint.POST_GRACEFUL_TAKEOVER);
        };
    }

    /**
     * The values for the hooks of the given point. The {@code POST_TAKE_PRIMARY} hooks get only the new and the old
     * primary.
     */
    public static HookValues hookValuesFor(
            HookPoint point, HookContext context, InstanceKey failedServer, RecoveryRecord.Result result) {
        return point == HookPoint.POST_TAKE_PRIMARY
                ? new RoleSwap(context.uid(), result.successor().orElseThrow(), failedServer)
                : context;
    }

    /**
     * Runs all post-recovery hooks of a recovery whose node stopped before it recorded their completion. A hook may
     * therefore run twice. Blocks.
     *
     * @param onInterruption called if this node was not the confirmed leader for long enough to start every hook
     */
    static void runPending(RecoveryRecord recovery, RecoveryServices services, Runnable onInterruption) {
        StepJournal journal = new StepJournal(recovery.uid(), services.log(), services.tasks());
        journal.open();
        try {
            if (!runAll(recovery, services, journal)) {
                onInterruption.run();
            }
        } catch (RuntimeException e) {
            journal.record("the post-recovery hooks could not be run: " + e.getMessage());
        }
        services.tasks().await(journal.flushed());
    }

    private static boolean runAll(RecoveryRecord recovery, RecoveryServices services, StepJournal journal) {
        LeaderLease lease = LeaderLease.acquire(services.log());
        RecoveryRecord.Result result = recovery.result().orElseThrow();
        ClusterPolicy policy = services.policies().of(recovery.failure().clusterName());
        HookContext context =
                HookContexts.afterRecovery(HookContexts.of(recovery, policy.recovery(), services.node()), result);
        journal.record(
                "node " + recovery.node() + " stopped before confirming the post-recovery hooks; running them on "
                        + services.node() + ", so some may run twice");
        RecoveryServices.Hooks hooks = services.hooks().forHookSet(policy.hookSet());
        for (HookPoint point : hookPointsFor(recovery.kind(), result)) {
            if (lease.awaitDecision(services.tasks()).objection().isPresent()) {
                return false;
            }
            hooks.run(
                    point,
                    hookValuesFor(point, context, recovery.failure().key(), result),
                    event -> event.timelineStep().ifPresent(journal::record));
        }
        // This leader does not come back to the hooks, and the old primary cannot rejoin while they are pending.
        var _ = services.log().proposeRepeatedly(new CompleteHooks(recovery.uid()));
        return true;
    }
}
