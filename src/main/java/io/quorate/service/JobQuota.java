package io.quorate.service;

import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.model.jobs.Job;
import io.quorate.model.users.Role;
import java.util.List;
import java.util.Optional;

/**
 * Limits the open jobs of operators who have their role on only some clusters, so that they cannot use up the room in
 * the {@link JobRegistry} that all clusters share. Both the user and the cluster count, so neither more clusters nor
 * more users raise the limit.
 */
final class JobQuota {

    static final int MAX_OPEN_JOBS = 20;
    static final int MAX_OPEN_STEPS = JobRegistry.MAX_STEPS_PER_JOB;

    private JobQuota() {}

    /** Why the requester may not have the job. For a job that is already stored, only earlier jobs count. */
    static Optional<String> refusal(Requester requester, Job job, JobRegistry registry) {
        if (requester.permissions().hasOnAllClusters(Role.OPERATOR)) {
            return Optional.empty();
        }
        List<Job> others = registry.open()
                .filter(other -> job.id() == 0 || other.id() < job.id())
                .filter(other -> other.owner().equals(job.owner()) || sharesCluster(job, other))
                .toList();
        int steps = JobRegistry.sizeOf(job)
                + others.stream().mapToInt(JobRegistry::sizeOf).sum();
        if (others.size() < MAX_OPEN_JOBS && steps <= MAX_OPEN_STEPS) {
            return Optional.empty();
        }
        return Optional.of(job.owner() + " and the selected clusters already have " + others.size()
                + " jobs that have not ended, and an operator with a cluster limit may have " + MAX_OPEN_JOBS
                + " such jobs with " + MAX_OPEN_STEPS + " steps; cancel a job, or wait for one to end");
    }

    private static boolean sharesCluster(Job job, Job other) {
        return job.clusters().stream()
                .anyMatch(work -> other.cluster(work.clusterId()).isPresent());
    }
}
