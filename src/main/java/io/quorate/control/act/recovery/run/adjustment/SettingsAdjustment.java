package io.quorate.control.act.recovery.run.adjustment;

import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Acknowledgers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.SettingRule;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Probes the servers again and changes the settings that are still wrong. The primary is reported as its own successor,
 * as hooks and clients written for orchestrator expect.
 */
public final class SettingsAdjustment implements Procedure {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final Adjustment adjustment;
    private final InstanceKey primary;
    private final Progress progress = new Progress();

    public SettingsAdjustment(RecoveryContext context, Adjustment adjustment) {
        this.context = context;
        this.adjustment = adjustment;
        this.primary = context.failedServer();
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        return plan(context.topology())
                .fold(ready -> Optional.empty(), refusal -> Optional.of(failed(refusal.message())));
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        progress.addError(reason);
        context.record(reason);
        return progress.failureResult();
    }

    @Override
    public ProcedureResult run() {
        Topology probedTopology = context.probes().withCurrentRole(probe(), primary);
        return plan(probedTopology)
                .fold(
                        ready -> apply(ready.plan(), probedTopology),
                        refusal -> unsuccessful("nothing was changed: " + refusal.message()));
    }

    /**
     * Probes the replicas and then the primary. In the opposite order, a replica could appear to have transactions that
     * the primary lacks.
     */
    private Topology probe() {
        Topology knownTopology = context.topology();
        List<InstanceKey> replicas = Stream.concat(
                        adjustment.serversToProbe(knownTopology).stream(), unseenAcknowledgers(knownTopology))
                .filter(key -> !key.equals(primary))
                .toList();
        return context.probes()
                .refresh(
                        context.probes().refreshWith(knownTopology, replicas, PROBE_TIMEOUT),
                        List.of(primary),
                        PROBE_TIMEOUT);
    }

    /** A new leader may not have seen these replicas move yet, and they may hold commits that the primary has lost. */
    private Stream<InstanceKey> unseenAcknowledgers(Topology topology) {
        return topology.member(primary).flatMap(Acknowledgers::of).stream()
                .flatMap(record -> record.servers().stream())
                .filter(key -> topology.member(key).isEmpty());
    }

    private PlanningResult plan(Topology topology) {
        return adjustment.plan(context.planContext(topology));
    }

    private ProcedureResult apply(Plan plan, Topology probedTopology) {
        PlanReport report = context.run(plan, context.guard(), context.writeGate(Readings.ofProbes(probedTopology)));
        progress.addParticipants(report);
        report.failures().forEach(failedSteps -> progress.addError(failedSteps.describeState()));
        if (report.mayContinue() instanceof Verdict.Objection objection) {
            return new ProcedureResult(failed("interrupted: " + objection.reason()), objection);
        }
        if (!report.ranToCompletion()) {
            return unsuccessful("some steps failed; " + primary + " may be unchanged");
        }
        Optional<Instance> server = probedTopology.instance(primary);
        RecoveryRecord.Result result = progress.successResult(
                primary,
                server.map(Instance::alias).orElse(""),
                "NotMasterRecovery",
                server.map(instance -> instance.binaryLog().coordinates()).orElse(BinlogCoordinates.NONE));
        boolean mayHaveLostCommits = probedTopology
                .member(primary)
                .filter(SettingsAdjustment::hasRestartedWithoutSyncing)
                .isPresent();
        return new ProcedureResult(
                mayHaveLostCommits
                        ? result.withCost(RecoveryCost.of(RecoveryCost.Reason.OLD_PRIMARY_NOT_DURABLE))
                        : result,
                Verdict.allowed());
    }

    private static boolean hasRestartedWithoutSyncing(Member primary) {
        return (primary.record().has(WritableBeforeRestart.class)
                        || PrimaryRole.pendingRestore(primary).isPresent())
                && !SettingRule.syncsEveryCommit(
                        primary.instance().orElseThrow().settings());
    }

    private ProcedureResult unsuccessful(String reason) {
        return new ProcedureResult(failed(reason), Verdict.allowed());
    }
}
