package io.quorate.health.findings;

import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.WorkState;
import io.quorate.service.port.JobCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The findings about jobs that have stopped on a cluster, will stop there, or have missed their time. Thread-safe. */
final class JobFindings {

    private static final Duration EXPIRED_SHOWN_FOR = Duration.ofHours(1);

    /** A forecast plans a takeover, which costs too much to do for every request. */
    private static final Duration FORECAST_LIFETIME = Duration.ofSeconds(5);

    private record Forecast(Instant at, Optional<String> obstacle) {}

    /**
     * Keeps the cost for one cluster independent of the number of jobs.
     *
     * @param forecasts by job ID and cluster name
     */
    private record Index(
            JobRegistry registry, Map<String, List<Job>> jobsByClusterId, Map<String, Forecast> forecasts) {}

    private final JobCommands jobs;
    private volatile Index index = new Index(JobRegistry.EMPTY, Map.of(), Map.of());

    JobFindings(JobCommands jobs) {
        this.jobs = jobs;
    }

    List<DraftFinding> evaluate(ClusterFacts facts, JobRegistry registry) {
        String clusterId = facts.cluster().id().orElse("");
        Index current = indexOf(registry);
        List<DraftFinding> findings = new ArrayList<>();
        for (Job job : current.jobsByClusterId().getOrDefault(clusterId, List.of())) {
            if (job.state() == JobState.STOPPED) {
                findings.add(stopped(facts, job, job.cluster(clusterId).orElseThrow()));
            } else if (job.state() == JobState.SCHEDULED) {
                forecast(current, job, facts).ifPresent(obstacle -> findings.add(blocked(facts, job, obstacle)));
            } else if (isRecent(job.updatedAt(), facts.now())) {
                findings.add(about(
                        job,
                        facts,
                        FindingCode.JOB_EXPIRED,
                        "has expired: " + job.message(),
                        "Start a new job if you still need the work."));
            }
        }
        return findings;
    }

    private Optional<String> forecast(Index current, Job job, ClusterFacts facts) {
        String key = job.id() + " " + facts.cluster().name();
        Forecast known = current.forecasts().get(key);
        if (known == null || known.at().plus(FORECAST_LIFETIME).isBefore(facts.now())) {
            known = new Forecast(facts.now(), jobs.forecast(job, facts.cluster()));
            current.forecasts().put(key, known);
        }
        return known.obstacle();
    }

    private static DraftFinding blocked(ClusterFacts facts, Job job, String obstacle) {
        return about(
                        job,
                        facts,
                        FindingCode.JOB_BLOCKED,
                        "cannot run at its start time: " + obstacle,
                        "Fix the cause before the start time, or cancel the job.")
                .withSince(Optional.empty());
    }

    private static boolean isRecent(Instant time, Instant now) {
        return time.isAfter(now.minus(EXPIRED_SHOWN_FOR));
    }

    private static DraftFinding stopped(ClusterFacts facts, Job job, JobCluster work) {
        return about(
                job,
                facts,
                FindingCode.JOB_STOPPED,
                "has stopped: " + work.message(),
                "Fix the cause and resume the job, or cancel the job.");
    }

    private static DraftFinding about(Job job, ClusterFacts facts, FindingCode code, String event, String advice) {
        return facts.finding(
                        code,
                        "Job " + job.id() + " (" + job.kind().apiName() + ") " + event,
                        Actions.command(Kind.NONE, advice, "job", job.id()))
                .withSubject(Long.toString(job.id()))
                .withSince(Optional.of(job.updatedAt()));
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged registry is the same object.
    private Index indexOf(JobRegistry registry) {
        Index current = index;
        if (current.registry() != registry) {
            Map<String, List<Job>> jobsByClusterId = new HashMap<>();
            for (Job job : registry.jobs()) {
                job.clusters().stream()
                        .filter(work -> switch (job.state()) {
                            case STOPPED -> work.state() == WorkState.STOPPED;
                            case SCHEDULED -> !work.hasEnded();
                            default -> job.state() == JobState.EXPIRED;
                        })
                        .forEach(work -> jobsByClusterId
                                .computeIfAbsent(work.clusterId(), id -> new ArrayList<>())
                                .add(job));
            }
            current = new Index(registry, jobsByClusterId, new ConcurrentHashMap<>());
            index = current;
        }
        return current;
    }
}
