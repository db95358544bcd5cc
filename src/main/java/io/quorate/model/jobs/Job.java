package io.quorate.model.jobs;

import io.quorate.model.JobRef;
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
 * @param requestId identifies the request that started the job, so that a retry starts no second job
 * @param message why the job is in its state; may be empty
 * @param updatedAt the time of the last change; for a job that has ended, its end
 * @param clusters the clusters that have work or were skipped, in the order in which the job takes them
 * @param sender who sent the request, as {@link Principal#toText} writes it; empty if that is not recorded
 * @param scheduledFor the time in the cluster's drill schedule for which this drill was started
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
        List<JobCluster> clusters,
        Optional<String> sender,
        Optional<Instant> scheduledFor) {

    public Job {
        clusters = List.copyOf(clusters);
    }

    /**
     * Whose rights the job needs, as {@link Principal#toText} writes it. If the job records no sender, only the owner's
     * name is known. A scheduled drill has no owner.
     */
    public String principal() {
        return sender.orElseGet(() -> owner.isEmpty() ? Principal.QUORATE : new Principal.Name(owner).toText());
    }

    public JobKind kind() {
        return request.kind();
    }

    /** Such as "job 7 (evacuate)". */
    public String label() {
        return "job " + id + " (" + kind().apiName() + ")";
    }

    /** Such as "job 7 (evacuate) on shop". Nodes before log format 10 recognize a job's tags and downtimes by this form. */
    public String labelOn(JobCluster work) {
        return label() + " on " + work.alias();
    }

    public JobRef refOn(JobCluster work) {
        return new JobRef(id, work.alias());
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
        return new Job(
                id, request, owner, requestId, createdAt, newState, newMessage, at, clusters, sender, scheduledFor);
    }

    public Job withClusters(List<JobCluster> newClusters, Instant at) {
        return new Job(id, request, owner, requestId, createdAt, state, message, at, newClusters, sender, scheduledFor);
    }

    public Job withId(long newId) {
        return new Job(
                newId, request, owner, requestId, createdAt, state, message, updatedAt, clusters, sender, scheduledFor);
    }

    public Job withOrigin(Optional<String> newSender, Optional<Instant> scheduledTime) {
        return new Job(
                id,
                request,
                owner,
                requestId,
                createdAt,
                state,
                message,
                updatedAt,
                clusters,
                newSender,
                scheduledTime);
    }
}
