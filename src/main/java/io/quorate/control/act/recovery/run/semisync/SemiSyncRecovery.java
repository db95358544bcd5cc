package io.quorate.control.act.recovery.run.semisync;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncPlanner;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * Runs the {@link SemiSyncExecutor} as a recovery. The primary is reported as its own successor, as hooks and clients
 * written for orchestrator expect.
 */
public final class SemiSyncRecovery implements Procedure {

    private final RecoveryContext context;
    private final InstanceKey primary;
    private final SemiSyncRule rule;
    private final Progress progress = new Progress();

    public SemiSyncRecovery(RecoveryContext context) {
        this.context = context;
        this.primary = context.failedServer();
        this.rule = context.policy().otherFailures().operationPolicy().semiSync();
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        return check(context.topology()).objection().map(this::failed);
    }

    private Verdict check(Topology topology) {
        return SemiSyncPlanner.checkRecovery(
                topology, primary, rule, context.tasks().instant());
    }

    /** The pre-failover hooks are skipped, because no server fails over. */
    @Override
    public List<HookPoint> preHooks() {
        return List.of();
    }

    @Override
    public ProcedureResult run() {
        SemiSyncExecutor.Owner owner = new SemiSyncExecutor.Owner(
                WriteClaim.Kind.RECOVERY,
                context.request().uid(),
                context.lease(),
                context.guard(),
                _ -> Verdict.allowed(),
                context::record,
                _ -> {});
        SemiSyncExecutor.Outcome outcome = new SemiSyncExecutor(
                        context.services(), new SemiSyncSchedule(), owner, primary, context.topology())
                .run(probed -> SemiSyncGoal.ByPriority.choose(probed, primary, rule));
        outcome.changedServers().forEach(progress::addParticipant);
        outcome.failures().forEach(progress::addError);
        if (outcome.mayContinue() instanceof Verdict.Objection objection) {
            return new ProcedureResult(failed("interrupted: " + objection.reason()), objection);
        }
        if (!outcome.failures().isEmpty()) {
            return unsuccessful("some steps failed; " + primary + " may be unchanged");
        }
        Member server = outcome.topology().member(primary).orElseThrow();
        if (!server.isLastCheckValid()) {
            return unsuccessful(primary + " has become unreachable");
        }
        if (outcome.changedServers().isEmpty()) {
            return unsuccessful("nothing was changed: "
                    + check(outcome.topology()).objection().orElse("commits complete again"));
        }
        Instance probed = server.instance().orElseThrow();
        return new ProcedureResult(
                progress.successResult(
                        primary,
                        probed.alias(),
                        "NotMasterRecovery",
                        probed.binaryLog().coordinates()),
                Verdict.allowed());
    }

    private ProcedureResult unsuccessful(String reason) {
        return new ProcedureResult(failed(reason), Verdict.allowed());
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        progress.addError(reason);
        context.record(reason);
        return progress.failureResult();
    }
}
