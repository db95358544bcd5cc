package io.quorate.model.jobs;

import io.quorate.model.users.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A plan of work on one cluster or many, and its progress. Jobs are stored in the replicated log, so the next leader
 * continues them.
 *
 * @param id numbers the jobs from 1; 0 for a job that is not stored
 * @param owner the user who started the job; empty if callers are anonymous
 * @param requestId identifies the request that started the job, so that a retry starts no second job. For
 *     an operator's job it is a value of {@link #requestIdOf}
 * @param message why the job is in its state; may be empty
 * @param updatedAt the time of the last change; for a job that has ended, its end
 * @param clusters the clusters that have work or were skipped, in the order in which the job takes them
 */
public record Job(
        long id,
        JobRequest request,
        String owner,
        String requestId,
        Instant createdAt,
        JobState state,
        String message,
        Instant updatedAt,
        List<JobCluster> clusters) {

    /** No client can imitate this prefix, because white space is stripped from request IDs. */
    private static final String PRINCIPAL_PREFIX = " ";

    public Job {
        clusters = List.copyOf(clusters);
    }

    /**
     * Identifies a request by its sender and its ID. The sender shares a field with the ID because log format 6 has no
     * other field for it. The result is stored, so its form must not change.
     */
    public static String requestIdOf(Principal sender, String id) {
        return PRINCIPAL_PREFIX + sender.toText() + " " + id;
    }

    /** Whether the request with this ID started the job. */
    public boolean wasStartedBy(String id) {
        return id.equals(requestId.startsWith(PRINCIPAL_PREFIX) ? requestId.split(" ", 3)[2] : requestId);
    }

    /**
     * Whose rights the job needs, as {@link Principal#toText} writes it. If the job records no sender, only the owner's
     * name is known. A scheduled drill has no owner.
     */
    public String principal() {
        if (requestId.startsWith(PRINCIPAL_PREFIX)) {
            return requestId.split(" ", 3)[1];
        }
        return owner.isEmpty() ? Principal.QUORATE : new Principal.Name(owner).toText();
    }

    public JobKind kind() {
        return request.kind();
    }

    /** Such as "job 7 (evacuate)". */
    public String label() {
        return "job " + id + " (" + kind().apiName() + ")";
    }

    /** Such as "job 7 (evacuate) on shop". Stored in the job's tags and downtimes, so its form must not change. */
    public String labelOn(JobCluster work) {
        return label() + " on " + work.alias();
    }

    public Optional<JobCluster> cluster(String clusterId) {
        return clusters.stream()
                .filter(cluster -> cluster.clusterId().equals(clusterId))
                .findFirst();
    }

    public boolean hasBegun() {
        return clusters.stream().anyMatch(JobCluster::hasBegun);
    }

    /** Whether the next step on the cluster may begin, as far as the states of the job and of its work go. */
    public boolean mayRun(JobCluster work) {
        return switch (state) {
            case RUNNING -> work.state() == WorkState.PENDING || work.state() == WorkState.RUNNING;
            case PAUSED, STOPPED -> work.mustContinue();
            default -> false;
        };
    }

    /** Whether the job is scheduled, and its start window has closed before any step began. */
    public boolean hasMissedStartAt(Instant now) {
        return request.schedule()
                        .filter(schedule -> now.isAfter(schedule.expiresAt()))
                        .isPresent()
                && !hasBegun();
    }

    public Optional<Instant> startedAt() {
        return clusters.stream()
                .flatMap(cluster -> cluster.steps().stream())
                .flatMap(step -> step.progress().startedAt().stream())
                .min(Instant::compareTo);
    }

    public Optional<Instant> endedAt() {
        return state.hasEnded() ? Optional.of(updatedAt) : Optional.empty();
    }

    /** Skipped clusters do not count. */
    public int stepCount() {
        return clusters.stream()
                .filter(cluster -> cluster.state() != WorkState.SKIPPED)
                .mapToInt(cluster -> cluster.steps().size())
                .sum();
    }

    public int doneStepCount() {
        return clusters.stream()
                .mapToInt(cluster -> cluster.nextStep().orElse(cluster.steps().size()))
                .sum();
    }

    public Job withState(JobState newState, String newMessage, Instant at) {
        return new Job(id, request, owner, requestId, createdAt, newState, newMessage, at, clusters);
    }

    public Job withClusters(List<JobCluster> newClusters, Instant at) {
        return new Job(id, request, owner, requestId, createdAt, state, message, at, newClusters);
    }

    public Job withId(long newId) {
        return new Job(newId, request, owner, requestId, createdAt, state, message, updatedAt, clusters);
    }
}
