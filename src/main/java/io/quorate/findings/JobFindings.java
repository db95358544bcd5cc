package io.quorate.findings;

import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.WorkState;
import io.quorate.statemachine.JobRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The findings about jobs that have stopped on a cluster, or have missed their start time. Thread-safe. */
final class JobFindings {

    private static final Duration EXPIRED_SHOWN_FOR = Duration.ofHours(1);

    /** Keeps the cost for one cluster independent of the number of jobs. */
    private record Index(JobRegistry registry, Map<String, List<Job>> jobsByClusterId) {}

    private volatile Index index = new Index(JobRegistry.EMPTY, Map.of());

    List<DraftFinding> evaluate(ClusterFacts facts, JobRegistry registry) {
        String clusterId = facts.cluster().id().orElse("");
        List<DraftFinding> findings = new ArrayList<>();
        for (Job job : indexOf(registry).jobsByClusterId().getOrDefault(clusterId, List.of())) {
            if (job.state() == JobState.STOPPED) {
                findings.add(stopped(facts, job, job.cluster(clusterId).orElseThrow()));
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
                if (job.state() == JobState.STOPPED || job.state() == JobState.EXPIRED) {
                    job.clusters().stream()
                            .filter(work -> job.state() == JobState.EXPIRED || work.state() == WorkState.STOPPED)
                            .forEach(work -> jobsByClusterId
                                    .computeIfAbsent(work.clusterId(), id -> new ArrayList<>())
                                    .add(job));
                }
            }
            current = new Index(registry, jobsByClusterId);
            index = current;
        }
        return current;
    }
}
