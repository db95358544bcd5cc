package io.quorate.control.act.jobs;

import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.control.act.jobs.plan.ClusterPlan;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.RequestCheck;
import io.quorate.control.act.jobs.plan.StepCheck;
import io.quorate.control.act.jobs.plan.TakeoverTargets;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Makes the preview of a job: plans each cluster, and runs the checks that the first step will repeat. Thread-safe. */
public final class JobPlanning {

    /** The number of clusters whose servers are queried at a time. */
    private static final int CONCURRENCY = 16;

    private static final int PLAN_ID_LENGTH = 16;

    private final JobServices services;

    public JobPlanning(JobServices services) {
        this.services = services;
    }

    /** Blocks while the servers are queried. Changes nothing. */
    public JobPreview preview(JobRequest request) {
        JobDefinition definition = services.definitionOf(request.kind()).orElse(null);
        if (definition == null) {
            return invalid(
                    request,
                    List.of("this node cannot run jobs of the kind "
                            + request.kind().apiName()));
        }
        List<String> problems = new ArrayList<>(RequestCheck.problems(
                request,
                definition.planner(),
                services.registry().jobs(),
                services.recovery().tasks().instant()));
        List<ClusterView> clusters = select(request, problems);
        if (problems.isEmpty()) {
            List<Member> servers = clusters.stream()
                    .flatMap(cluster -> cluster.topology().members().stream())
                    .toList();
            problems.addAll(definition.planner().problemsAmong(request, servers));
        }
        if (!problems.isEmpty()) {
            return invalid(request, problems);
        }
        List<JobPreview.Entry> entries = services
                .recovery()
                .tasks()
                .inParallel(clusters, CONCURRENCY, cluster -> plan(request, definition, cluster))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        int steps = entries.stream()
                .mapToInt(entry -> entry.isBlocked() ? 1 : entry.work().steps().size())
                .sum();
        if (steps > JobRegistry.MAX_STEPS_PER_JOB) {
            return invalid(
                    request,
                    List.of("the job has " + steps + " steps, and the limit is " + JobRegistry.MAX_STEPS_PER_JOB
                            + "; select fewer clusters"));
        }
        return new JobPreview(
                request,
                planId(request, definition, entries),
                List.of(),
                entries,
                entries.stream().flatMap(entry -> entry.work().steps().stream()).anyMatch(definition::erases));
    }

    /** Whether the scheduled job could run on the cluster, if nothing changes before its time. Queries no server. */
    public Verdict forecast(Job job, ClusterView view) {
        ClusterSnapshot cluster = services.snapshotOf(view).orElse(null);
        JobDefinition definition = services.definitionOf(job.kind()).orElse(null);
        if (cluster == null || definition == null) {
            return Verdict.unknown("this node does not know the cluster's primary, or the kind of job");
        }
        return services.checkRights(job, cluster)
                .and(() -> StepCheck.forecast(
                        cluster.notBefore(job.request().schedule().orElseThrow().at()),
                        job.cluster(cluster.id()).orElseThrow(),
                        job.request(),
                        definition.planner()));
    }

    private static JobPreview invalid(JobRequest request, List<String> problems) {
        return new JobPreview(request, "", problems, List.of(), /* erases= */ false);
    }

    private List<ClusterView> select(JobRequest request, List<String> problems) {
        FleetView view = services.readModel().view();
        List<ClusterView> clusters = new ArrayList<>();
        if (request.clusterIds().isEmpty()) {
            clusters.addAll(LeftBehindServers.clusters(view));
        }
        for (String id : request.clusterIds().stream().distinct().toList()) {
            view.clusterById(id)
                    .filter(cluster -> cluster.topology().primary().isPresent())
                    .ifPresentOrElse(
                            clusters::add,
                            () -> problems.add("no cluster with the ID '" + id + "' and a primary is known"));
        }
        clusters.sort(Comparator.comparing(ClusterView::alias).thenComparing(ClusterView::name));
        return clusters;
    }

    /** Empty if the job has nothing to do on the cluster. */
    private Optional<JobPreview.Entry> plan(JobRequest request, JobDefinition definition, ClusterView view) {
        ClusterSnapshot cluster = services.snapshotOf(view).orElse(null);
        if (cluster == null) {
            return Optional.empty();
        }
        ClusterPlan plan = definition.planner().plan(request, cluster);
        if (plan.steps().isEmpty() && plan.obstacles().isEmpty()) {
            return Optional.empty();
        }
        List<Finding> findings = services.findings().apply(view);
        boolean dependsOnFindings = plan.steps().stream().anyMatch(StepCheck::isHeldUpByFindings);
        List<Finding> warnings = findings.stream()
                .filter(_ -> dependsOnFindings)
                .filter(finding -> finding.effectiveSeverity() == FindingSeverity.WARNING)
                .toList();
        JobCluster work = JobCluster.planned(
                cluster.id(),
                cluster.alias(),
                cluster.primary().key(),
                plan.steps(),
                warnings.stream()
                        .map(FindingKey::of)
                        .distinct()
                        .sorted(Comparator.comparing(FindingKey::toString))
                        .toList());
        List<String> notes = new ArrayList<>(plan.notes());
        warnings.forEach(warning -> notes.add("the job will accept the warning " + StepCheck.describe(warning)));
        List<String> obstacles = new ArrayList<>(plan.obstacles());
        if (view.id().isEmpty()) {
            obstacles.add(view.describeMissingId() + "; repeat the request shortly");
        }
        services.registry().activeJobOn(cluster.id()).ifPresent(other -> {
            String conflict = other.label() + " has work left on the cluster";
            if (request.schedule().isPresent()) {
                notes.add(conflict + ", and must end before the start time");
            } else {
                obstacles.add(conflict + "; wait for that job to end, or cancel it");
            }
        });
        if (obstacles.isEmpty()) {
            StepCheck.check(cluster, work, findings, Set.of()).objection().ifPresent(obstacles::add);
        }
        if (obstacles.isEmpty()) {
            obstacles.addAll(definition.preflight(request, cluster, plan.steps()));
            work.firstTakeover().ifPresent(step -> addTakeoverPreflight(view, step, notes, obstacles));
        }
        return Optional.of(new JobPreview.Entry(work, notes, obstacles));
    }

    /** Only the first takeover can be checked now: a later one depends on it. */
    private void addTakeoverPreflight(ClusterView view, JobStep first, List<String> notes, List<String> obstacles) {
        RecoveryOutcome outcome = services.takeOver(view, TakeoverTargets.requestOf(first), /* isDryRun= */ true);
        if (outcome instanceof RecoveryOutcome.Refused refused) {
            refused.refusals().forEach(refusal -> obstacles.add(refusal.message()));
        } else if (outcome instanceof RecoveryOutcome.Previewed previewed) {
            notes.addAll(previewed.preview().risks());
        }
    }

    /** A digest of everything that the operator agrees to: the clusters, their steps and the accepted warnings. */
    private static String planId(JobRequest request, JobDefinition definition, List<JobPreview.Entry> entries) {
        StringBuilder text = new StringBuilder(request.kind().name()).append(request.parameters());
        entries.stream()
                .filter(entry -> !entry.isBlocked())
                .map(JobPreview.Entry::work)
                .forEach(work -> {
                    text.append('\n').append(List.of(work.clusterId(), work.primary(), work.acceptedFindings()));
                    work.steps()
                            .forEach(step -> text.append(List.of(step.type(), step.server()))
                                    .append(
                                            definition.erases(step)
                                                    ? step.arguments()
                                                    : step.arguments().keySet()));
                });
        return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "")
                .substring(0, PLAN_ID_LENGTH);
    }
}
