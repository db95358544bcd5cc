package io.quorate.model.jobs;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a job would do. Making a preview changes nothing.
 *
 * @param planId changes when the clusters or their steps change
 * @param problems what is wrong with the request itself; if there are any, no cluster was planned
 * @param clusters the selected clusters that have work or obstacles, by alias
 * @param erases whether the job discards data, and so starts only with this plan's ID
 */
public record JobPreview(
        JobRequest request, String planId, List<String> problems, List<Entry> clusters, boolean erases) {

    /** Short, because one log entry holds the reasons of all clusters. */
    private static final int MAX_SKIP_REASON_LENGTH = 250;

    public JobPreview {
        problems = List.copyOf(problems);
        clusters = List.copyOf(clusters);
    }

    /**
     * @param notes risks, and the warnings that the cluster has now. They do not prevent the job
     * @param obstacles why the job cannot work on the cluster, each with its remedy
     */
    public record Entry(JobCluster work, List<String> notes, List<String> obstacles) {

        public Entry {
            notes = List.copyOf(notes);
            obstacles = List.copyOf(obstacles);
        }

        public boolean isBlocked() {
            return !obstacles.isEmpty();
        }

        /** A cluster that is left out stays in the job, so that the job's result cannot hide it. */
        private JobCluster toStoredWork() {
            if (!isBlocked()) {
                return work;
            }
            String reason = obstacles.get(0);
            JobStep skip = JobStep.of("skip", work.primary(), JobStep.Effect.NONE, Map.of(), "leave the cluster out");
            return work.withSteps(List.of(skip.withProgress(StepProgress.PENDING.withState(WorkState.SKIPPED))))
                    .withAcceptedFindings(List.of())
                    .withState(
                            WorkState.SKIPPED,
                            reason.length() <= MAX_SKIP_REASON_LENGTH
                                    ? reason
                                    : reason.substring(0, MAX_SKIP_REASON_LENGTH) + "...");
        }
    }

    /** The work on the clusters without obstacles. */
    public List<JobCluster> work() {
        return clusters.stream()
                .filter(entry -> !entry.isBlocked())
                .map(Entry::work)
                .toList();
    }

    public List<Entry> blockedClusters() {
        return clusters.stream().filter(Entry::isBlocked).toList();
    }

    /** The job to store. Call only if {@link #canStart()}. */
    public Job toJob(String owner, String requestId, Instant now) {
        JobState state = request.schedule().isPresent() ? JobState.SCHEDULED : JobState.RUNNING;
        return new Job(
                0,
                request,
                owner,
                requestId,
                now,
                state,
                "",
                now,
                clusters.stream().map(Entry::toStoredWork).toList(),
                Optional.empty(),
                Optional.empty());
    }

    /** Why the job cannot start; empty if it can. */
    public Optional<String> refusal() {
        if (canStart()) {
            return Optional.empty();
        }
        if (!problems.isEmpty()) {
            return Optional.of(String.join("; ", problems));
        }
        List<Entry> blocked = blockedClusters();
        if (blocked.isEmpty()) {
            return Optional.of("the job has nothing to do on the selected clusters");
        }
        Entry first = blocked.get(0);
        return Optional.of(first.work().alias() + ": " + String.join("; ", first.obstacles())
                + (blocked.size() > 1 ? " (" + blocked.size() + " clusters have obstacles; a dry run lists all)" : ""));
    }

    public boolean canStart() {
        return problems.isEmpty()
                && !work().isEmpty()
                && (request.skipsBlockedClusters() || blockedClusters().isEmpty());
    }
}
