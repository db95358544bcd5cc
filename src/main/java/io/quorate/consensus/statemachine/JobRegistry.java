package io.quorate.consensus.statemachine;

import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The jobs that have not ended, and the newest of those that have. The limits are part of log format 6.
 *
 * @param jobs oldest first
 */
public record JobRegistry(long lastId, List<Job> jobs) {

    public static final JobRegistry EMPTY = new JobRegistry(0, List.of());

    /** Keeps a new job below the size limit of a log entry. */
    public static final int MAX_STEPS_PER_JOB = 2_000;

    static final int MAX_OPEN_JOBS = 200;
    static final int MAX_JOBS = 1_000;
    static final int MAX_STEPS = 10_000;

    public JobRegistry {
        jobs = List.copyOf(jobs);
    }

    public Optional<Job> find(long id) {
        for (int i = jobs.size() - 1; i >= 0; i--) {
            if (jobs.get(i).id() == id) {
                return Optional.of(jobs.get(i));
            }
        }
        return Optional.empty();
    }

    /** The jobs that have not ended, oldest first. */
    public Stream<Job> open() {
        return jobs.stream().filter(job -> !job.state().hasEnded());
    }

    /** The job that has begun work on the cluster and not ended it. There is at most one. */
    public Optional<Job> holderOf(String clusterId) {
        return open().filter(
                        job -> job.cluster(clusterId).filter(JobCluster::isHeld).isPresent())
                .findFirst();
    }

    /** A job that has work left on the cluster and no longer waits for its start time. */
    public Optional<Job> activeJobOn(String clusterId) {
        return open().filter(job -> job.state() != JobState.SCHEDULED)
                .filter(job ->
                        job.cluster(clusterId).filter(work -> !work.hasEnded()).isPresent())
                .findFirst();
    }

    /** Why there is no room for the job, even if all jobs that have ended were removed. */
    Optional<String> lackOfRoomFor(Job job) {
        if (sizeOf(job) > MAX_STEPS_PER_JOB) {
            return Optional.of("the job has " + sizeOf(job) + " steps, and the limit is " + MAX_STEPS_PER_JOB
                    + "; select fewer clusters");
        }
        if (open().count() >= MAX_OPEN_JOBS
                || open().mapToInt(JobRegistry::sizeOf).sum() + sizeOf(job) > MAX_STEPS) {
            return Optional.of("the jobs that have not ended are limited to " + MAX_OPEN_JOBS + " jobs and " + MAX_STEPS
                    + " steps; cancel a job, or wait for one to end");
        }
        return Optional.empty();
    }

    /** Gives the job the next ID, and removes the oldest jobs that have ended until the limits hold. */
    JobRegistry plus(Job job) {
        List<Job> kept = new ArrayList<>(jobs);
        kept.add(job.withId(lastId + 1));
        int steps = kept.stream().mapToInt(JobRegistry::sizeOf).sum();
        for (Iterator<Job> oldest = kept.iterator();
                oldest.hasNext() && (kept.size() > MAX_JOBS || steps > MAX_STEPS); ) {
            Job candidate = oldest.next();
            if (candidate.state().hasEnded()) {
                steps -= sizeOf(candidate);
                oldest.remove();
            }
        }
        return new JobRegistry(lastId + 1, kept);
    }

    /** The job's steps, including those that stand for skipped clusters. */
    public static int sizeOf(Job job) {
        return job.clusters().stream().mapToInt(work -> work.steps().size()).sum();
    }

    JobRegistry with(Job changed) {
        return new JobRegistry(
                lastId,
                jobs.stream()
                        .map(job -> job.id() == changed.id() ? changed : job)
                        .toList());
    }
}
