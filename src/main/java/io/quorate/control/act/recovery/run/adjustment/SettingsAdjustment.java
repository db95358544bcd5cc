package io.quorate.control.act.recovery.run.adjustment;

import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.WriteGate;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Acknowledgers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.RequiredGtids;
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
        this.primary = context.request().failure().key();
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        return plan(context.request().topology())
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
        Topology knownTopology = context.request().topology();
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
        return adjustment.plan(new PlanContext(
                topology,
                context.policy().otherFailures().operationPolicy(),
                context.tasks().instant()));
    }

    private ProcedureResult apply(Plan plan, Topology probedTopology) {
        PlanReport report = context.run(
                plan,
                context.guard(),
                WriteGate.requiring(() -> WriteRequirements.asProbed(probedTopology, primary)
                        .holding(requiredGtids(probedTopology))
                        .withOtherWriters(context.fencedServers(), WriteRequirements.Proof.READ_ONLY_OR_UNREACHABLE)
                        .withOtherWriters(departedMembers(probedTopology), WriteRequirements.Proof.READ_ONLY)
                        .withOtherWriters(
                                formerPrimaries(probedTopology), WriteRequirements.Proof.READ_ONLY_OR_UNREACHABLE)));
        progress.addParticipants(report);
        report.failures().forEach(failedSteps -> progress.addError(failedSteps.describeState()));
        if (report.guardRejection().isPresent()) {
            return new ProcedureResult(
                    failed("interrupted: " + report.guardRejection().get()), report.guardRejection());
        }
        if (!report.ranToCompletion()) {
            return unsuccessful("some steps failed; " + primary + " may be unchanged");
        }
        Optional<Instance> server = probedTopology.member(primary).flatMap(Member::instance);
        return new ProcedureResult(
                progress.successResult(
                        primary,
                        server.map(Instance::alias).orElse(""),
                        "NotMasterRecovery",
                        server.map(instance -> instance.binaryLog().coordinates())
                                .orElse(BinlogCoordinates.NONE)),
                Optional.empty());
    }

    /** If no replica follows the primary, an operator may have promoted a member that has left its topology. */
    private List<InstanceKey> departedMembers(Topology topology) {
        ReplicatedState state = context.services().log().state();
        return state
                .clusters()
                .findByMember(primary)
                .filter(cluster -> topology.replicasOf(primary).stream().noneMatch(Member::isReplicating))
                .stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(key ->
                        topology.member(key).isEmpty() && state.fleet().known().contains(key))
                .toList();
    }

    /** Clients may still write to a former primary that restarts writable. The reconciler sets it read-only at its next probe. */
    private List<InstanceKey> formerPrimaries(Topology topology) {
        ReplicatedState state = context.services().log().state();
        Stream<InstanceKey> members = topology.members().stream()
                .filter(member -> FormerPrimaries.isKeptReadOnly(state, member.observation()))
                .map(Member::key);
        // A takeover may have attached such a server after its last probe.
        Stream<InstanceKey> leftBehind = state.recoveries()
                .serverStatuses()
                .findByPrimary(primary)
                .filter(status -> status.isLeftBehind() && status.role() != ServerStatus.Role.REPLICA)
                .map(ServerStatus::key)
                .filter(key ->
                        topology.member(key).isEmpty() && state.fleet().known().contains(key));
        return Stream.concat(members, leftBehind).toList();
    }

    private Optional<GtidSet> requiredGtids(Topology probedTopology) {
        Optional<GtidSet> stored = context.services()
                .log()
                .state()
                .clusterIntents()
                .requiredOf(primary)
                .map(RequiredGtids::set);
        return probedTopology
                .member(primary)
                .flatMap(Member::instance)
                .flatMap(server -> server.gtid().executed())
                .map(executed -> stored.filter(
                                required -> !context.request().isForced() && !executed.contains(required))
                        .orElse(executed));
    }

    private ProcedureResult unsuccessful(String reason) {
        return new ProcedureResult(failed(reason), Optional.empty());
    }
}
