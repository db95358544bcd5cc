package io.quorate.control.act.jobs;

import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.takeover.TakeoverService;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Verdict;
import io.quorate.model.findings.Finding;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.users.RightsCheck;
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

    /** Whether the job's sender may order work on the cluster. */
    Verdict checkRights(Job job, ClusterSnapshot cluster) {
        return rights.mayOperateOnClusterOf(job.principal(), cluster.primary().key());
    }

    RecoveryOutcome takeOver(ClusterView cluster, TakeoverRequest request, boolean isDryRun) {
        return takeovers.takeOver(new TakeoverCommand.Graceful(
                cluster.topology(), cluster.alias(), cluster.domain(), request, isDryRun, Optional.empty()));
    }
}
