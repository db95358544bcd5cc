package io.quorate.model.jobs;

import io.quorate.model.InstanceKey;
import io.quorate.model.findings.FindingKey;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A job's work on one cluster. A stored job has at least one step on each cluster, and the steps run in order.
 *
 * @param alias the cluster's alias when the job was planned
 * @param primary the cluster's primary when the job was planned
 * @param acceptedFindings the warnings that do not stop the job, because the operator has seen them
 * @param message why the work stopped or was skipped, or what the cleanup could not do; may be empty
 * @param needsCleanUp whether the work has stopped or was cancelled, and the leader has yet to remove what the job set
 */
public record JobCluster(
        String clusterId,
        String alias,
        InstanceKey primary,
        List<JobStep> steps,
        List<FindingKey> acceptedFindings,
        WorkState state,
        String message,
        boolean needsCleanUp) {

    public JobCluster {
        steps = List.copyOf(steps);
        acceptedFindings = List.copyOf(acceptedFindings);
    }

    /** Work that has not begun. */
    public static JobCluster planned(
            String clusterId,
            String alias,
            InstanceKey primary,
            List<JobStep> steps,
            List<FindingKey> acceptedFindings) {
        return new JobCluster(clusterId, alias, primary, steps, acceptedFindings, WorkState.PENDING, "", false);
    }

    /** The index of the first step that is not done. */
    public OptionalInt nextStep() {
        return IntStream.range(0, steps.size())
                .filter(index -> steps.get(index).state() != WorkState.DONE)
                .findFirst();
    }

    public Optional<JobStep> firstTakeover() {
        return steps.stream()
                .filter(step -> step.effect() == JobStep.Effect.PROMOTES_SERVER)
                .findFirst();
    }

    public boolean hasBegun() {
        return steps.stream().anyMatch(step -> step.progress().hasBegun());
    }

    /** Whether the job has begun its work here and not ended it. No other job may work on the cluster meanwhile. */
    public boolean isHeld() {
        return hasBegun() && !hasEnded();
    }

    public boolean hasEnded() {
        return state == WorkState.DONE || state == WorkState.CANCELLED || state == WorkState.SKIPPED;
    }

    /** Whether a pause must wait, because a step is unfinished or a server is out of service. */
    public boolean mustContinue() {
        return state == WorkState.RUNNING
                && (steps.stream().anyMatch(step -> step.state() == WorkState.RUNNING)
                        || !serversOutOfService().isEmpty());
    }

    /** The server that is the primary after the steps that are done. */
    public InstanceKey expectedPrimary() {
        InstanceKey expected = primary;
        for (JobStep step : steps) {
            if (step.effect() == JobStep.Effect.PROMOTES_SERVER && step.state() == WorkState.DONE) {
                expected = step.server();
            }
        }
        return expected;
    }

    /** The servers that the job has taken out of service and not yet returned. */
    public SortedSet<InstanceKey> serversOutOfService() {
        SortedSet<InstanceKey> servers = new TreeSet<>();
        for (JobStep step : steps) {
            if (step.effect() == JobStep.Effect.TAKES_SERVER_OUT
                    && step.progress().hasBegun()) {
                servers.add(step.server());
            } else if (step.effect() == JobStep.Effect.RETURNS_SERVER && step.state() == WorkState.DONE) {
                servers.remove(step.server());
            }
        }
        return Collections.unmodifiableSortedSet(servers);
    }

    public JobCluster withState(WorkState newState, String newMessage) {
        return new JobCluster(clusterId, alias, primary, steps, acceptedFindings, newState, newMessage, needsCleanUp);
    }

    public JobCluster withSteps(List<JobStep> newSteps) {
        return new JobCluster(clusterId, alias, primary, newSteps, acceptedFindings, state, message, needsCleanUp);
    }

    public JobCluster withAcceptedFindings(List<FindingKey> findings) {
        return new JobCluster(clusterId, alias, primary, steps, findings, state, message, needsCleanUp);
    }

    public JobCluster withCleanUpNeeded(boolean isNeeded) {
        return new JobCluster(clusterId, alias, primary, steps, acceptedFindings, state, message, isNeeded);
    }
}
