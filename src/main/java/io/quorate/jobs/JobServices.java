package io.quorate.jobs;

import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.jobs.plan.ClusterSnapshot;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.findings.Finding;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.users.RightsCheck;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ReadModel;
import io.quorate.recovery.plan.takeover.TakeoverCommand;
import io.quorate.recovery.plan.takeover.TakeoverRequest;
import io.quorate.recovery.run.RecoveryOutcome;
import io.quorate.recovery.run.RecoveryServices;
import io.quorate.recovery.run.takeover.TakeoverService;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The services that the planning and the running of jobs share.
 *
 * @param prober probes a server, and completes when the view shows the result
 * @param findings the findings of a cluster, worst first
 */
public record JobServices(
        RecoveryServices recovery,
        ReadModel readModel,
        TakeoverService takeovers,
        Function<InstanceKey, CompletionStage<Observation>> prober,
        Function<ClusterView, List<Finding>> findings,
        List<JobDefinition> definitions,
        RightsCheck rights) {

    Optional<JobDefinition> definitionOf(JobKind kind) {
        return definitions.stream()
                .filter(definition -> definition.kind() == kind)
                .findFirst();
    }

    JobRegistry registry() {
        return recovery.log().state().jobRegistry();
    }

    /** Empty if the cluster has no primary. */
    Optional<ClusterSnapshot> snapshotOf(ClusterView cluster) {
        return cluster.topology()
                .primary()
                .map(primary -> new ClusterSnapshot(
                        cluster.id().orElse(cluster.name()),
                        cluster.alias(),
                        cluster.topology(),
                        primary,
                        recovery.policies().of(cluster.name()),
                        registry().jobs(),
                        recovery.tasks().instant()));
    }

    RecoveryOutcome takeOver(ClusterView cluster, TakeoverRequest request, boolean isDryRun) {
        return takeovers.takeOver(new TakeoverCommand.Graceful(
                cluster.topology(), cluster.alias(), cluster.domain(), request, isDryRun, Optional.empty()));
    }
}
