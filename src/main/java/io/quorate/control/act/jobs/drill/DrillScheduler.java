package io.quorate.control.act.jobs.drill;

import io.quorate.base.concurrent.Scheduler;
import io.quorate.config.keys.DrillKeys;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.jobs.JobPlanning;
import io.quorate.control.act.jobs.plan.drill.DueDrill;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.jobs.DrillSchedule;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the drills that the clusters' schedules call for, on the leader. */
public final class DrillScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(DrillScheduler.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final RecoveryServices services;
    private final ReadModel readModel;
    private final JobPlanning planning;
    private final AtomicBoolean isStarting = new AtomicBoolean();

    /** A drill that was refused is not tried again, because its cluster may be in an incident. */
    private final Set<DueDrill> skipped = ConcurrentHashMap.newKeySet();

    private DrillScheduler(RecoveryServices services, ReadModel readModel, JobPlanning planning) {
        this.services = services;
        this.readModel = readModel;
        this.planning = planning;
    }

    public static void start(
            Scheduler scheduler, RecoveryServices services, ReadModel readModel, JobPlanning planning) {
        scheduler.repeat(
                CHECK_INTERVAL,
                "Cannot check the drill schedules",
                new DrillScheduler(services, readModel, planning)::tick);
    }

    private void tick() {
        if (!services.log().leadership().isLeader()) {
            return;
        }
        Instant now = services.tasks().instant();
        skipped.removeIf(drill -> drill.at().isBefore(now.minus(Duration.ofDays(1))));
        List<ClusterView> clusters = LeftBehindServers.clusters(readModel.view()).stream()
                .filter(cluster -> dueDrill(cluster).isPresent())
                .toList();
        if (!clusters.isEmpty() && isStarting.compareAndSet(false, true)) {
            services.tasks().execute(() -> {
                try {
                    clusters.forEach(cluster -> dueDrill(cluster).ifPresent(drill -> startOrSkip(cluster, drill)));
                } catch (RuntimeException e) {
                    LOG.warn("Cannot start a scheduled drill: {}", e.toString());
                } finally {
                    isStarting.set(false);
                }
            });
        }
    }

    private Optional<DueDrill> dueDrill(ClusterView cluster) {
        Instant now = services.tasks().instant();
        return DrillSchedule.parse(
                        services.policies().of(cluster.name()).values().get(DrillKeys.SCHEDULE))
                .flatMap(schedule -> cluster.id().map(id -> DueDrill.latest(id, schedule, now)))
                .filter(drill -> !skipped.contains(drill)
                        && drill.mayStart(services.log().state().jobRegistry().jobs(), now));
    }

    private void startOrSkip(ClusterView cluster, DueDrill drill) {
        if (startDrill(cluster, drill) instanceof Outcome.Refused(String reason)) {
            skipped.add(drill);
            String message = "The scheduled drill of " + cluster.alias() + " was skipped: " + reason;
            LOG.warn(message);
            services.audit()
                    .record("drill-skipped", cluster.topology().primary().map(Member::key), "", message);
        }
    }

    private Outcome startDrill(ClusterView cluster, DueDrill drill) {
        if (services.log().state().recoveries().areRecoveriesDisabled()) {
            return Outcome.refused("recoveries are disabled");
        }
        if (cluster.topology().downtimeAt(services.tasks().instant()).isPresent()) {
            return Outcome.refused("the cluster is in downtime");
        }
        JobPreview preview = planning.preview(JobRequest.of(JobKind.DRILL, List.of(drill.clusterId()), Map.of()));
        if (!preview.canStart()) {
            return Outcome.refused(preview.refusal().orElseThrow());
        }
        if (!preview.work().get(0).acceptedFindings().isEmpty()) {
            return Outcome.refused("the cluster has warnings, which only an operator may accept: "
                    + preview.work().get(0).acceptedFindings().stream()
                            .map(FindingKey::toString)
                            .collect(Collectors.joining(", ")));
        }
        JobChange create = new JobChange.CreateJob(
                preview.toJob("", drill.requestId(), services.tasks().instant())
                        .withOrigin(Optional.empty(), Optional.of(drill.at())));
        return services.tasks().await(services.log().propose(create));
    }
}
