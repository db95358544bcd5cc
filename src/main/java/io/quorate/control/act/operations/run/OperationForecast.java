package io.quorate.control.act.operations.run;

import io.quorate.control.act.gate.erase.Erasure;
import io.quorate.control.act.gate.erase.ErasureFacts;
import io.quorate.control.act.gate.erase.ErasureForecast;
import io.quorate.control.act.operations.plan.AccountCheck;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.provision.InterruptedResetCheck;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The part of a dry run that needs only the last probes, and so runs on any node without blocking. It cannot see what only
 * a query shows, such as a schema change among the transactions of a rewind.
 */
public record OperationForecast(OperationServices services) {

    /** @param leavingServers see {@link PlanContext#leavingServers} */
    public Optional<Refusal> refusal(Operation operation, Set<InstanceKey> leavingServers) {
        PlanContexts contexts = new PlanContexts(operation, leavingServers, services);
        Topology topology = contexts.knownTopology();
        PlanContext context = contexts.of(topology, Optional.empty());
        return InterruptedResetCheck.check(operation, topology)
                .or(() -> operation
                        .plan(context)
                        .<PlanningResult>fold(ready -> AccountCheck.check(ready, topology), refusal -> refusal)
                        .fold(
                                ready -> Erasure.in(operation, ready.plan())
                                        .map(erasure -> refusal(erasure, context))
                                        .orElseGet(() -> skippedTransactions(ready.plan(), topology)),
                                Optional::of));
    }

    private static Optional<Refusal> skippedTransactions(Plan plan, Topology topology) {
        return plan.steps().stream()
                .flatMap(step ->
                        step instanceof Step.ChangeSource change && !DataChecks.fetchesOwnTransactions(plan, step.key())
                                ? topology
                                        .instance(change.key())
                                        .flatMap(replica -> topology.instance(change.source())
                                                .flatMap(source -> SameServerIdCheck.forecast(replica, source)))
                                        .stream()
                                : Stream.empty())
                .findFirst();
    }

    private Optional<Refusal> refusal(Erasure erasure, PlanContext context) {
        Provisioning copy = erasure.copy().orElse(null);
        if (copy == null) {
            return Optional.empty();
        }
        if (erasure.usesHooks() && !services.copyHooks().areConfigured(copy)) {
            return Optional.of(CopyHookRun.missingHooks(copy));
        }
        ErasureFacts facts = new ErasureFacts(
                context,
                context.topology().instance(copy.server()).orElseThrow(),
                context.topology().instance(copy.below()),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty(),
                /* holdsLostBinlogTail= */ false,
                !services.exportDirectory().get().isEmpty(),
                Optional.empty());
        return new ErasureForecast(erasure, facts).refusal();
    }
}
