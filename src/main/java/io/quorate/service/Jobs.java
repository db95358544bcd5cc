package io.quorate.service;

import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.WorkState;
import io.quorate.model.users.Identity;
import io.quorate.model.users.Role;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.Ports;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Previews, starts and controls jobs. Every change needs the role operator on all clusters of the job. */
public record Jobs(FleetLookup fleet, Changes changes, Ports ports) {

    /** Fails with {@link Rejected} if the request itself is wrong. Obstacles on clusters are part of the result. */
    public CompletionStage<JobPreview> preview(Requester requester, JobRequest request) {
        if (request.clusterIds().isEmpty()) {
            Authorizer.requireOnAllClusters(requester, Role.OPERATOR);
        }
        request.clusterIds().forEach(id -> changes.authorizer().requireOnClusterId(requester, Role.OPERATOR, id));
        requireTokenValidAtStart(requester, request);
        return ports.recovery().jobs().preview(request).thenApply(preview -> {
            preview.clusters()
                    .forEach(entry -> changes.authorizer()
                            .requireOnClusterId(
                                    requester, Role.OPERATOR, entry.work().clusterId()));
            if (!preview.problems().isEmpty()) {
                throw new Rejected(
                        ProblemCode.INVALID_REQUEST, preview.refusal().orElseThrow());
            }
            return preview;
        });
    }

    /** The job would stop at its start time, when it is too late to schedule it again. */
    private static void requireTokenValidAtStart(Requester requester, JobRequest request) {
        requester
                .caller()
                .identity()
                .flatMap(Identity::token)
                .ifPresent(token -> request.schedule()
                        .filter(schedule -> !token.isValidAt(schedule.at()))
                        .ifPresent(schedule -> {
                            throw new Rejected(
                                    ProblemCode.NOT_PERMITTED,
                                    "the API token expires at " + token.expiresAt() + ", before the job would start",
                                    "Use a token that is valid until the job has ended.");
                        }));
    }

    /**
     * Stores the job, once for each request ID. The leader then runs it.
     *
     * @param planId from a preview; the job starts only if its plan is unchanged
     */
    public CompletionStage<Job> start(Requester requester, JobRequest request, Optional<String> planId) {
        ObserveOnly.refuseUnlessDryRun(ports, requester);
        // A retry must not be planned again, because the job of the first request has changed the clusters.
        String requestId = requester.idempotentRequest("").changeId();
        Optional<Job> earlier =
                list().stream().filter(job -> job.requestId().equals(requestId)).findFirst();
        if (earlier.isPresent()) {
            changes.authorizer().require(requester, new JobChange.CreateJob(earlier.get()));
            return CompletableFuture.completedFuture(earlier.get());
        }
        return preview(requester, request).thenCompose(preview -> {
            preview.refusal().ifPresent(reason -> {
                throw new Rejected(ProblemCode.REFUSED, reason);
            });
            if (preview.erases() && planId.isEmpty()) {
                throw new Rejected(
                        ProblemCode.REFUSED,
                        "the job discards data, so it starts only from a plan that you have seen",
                        "Make a dry run, and repeat the request with the ID of its plan.");
            }
            if (planId.isPresent() && !planId.get().equals(preview.planId())) {
                throw new Rejected(
                        ProblemCode.REFUSED_BY_STATE,
                        "the clusters have changed since that plan was shown; the current plan ID is "
                                + preview.planId(),
                        "Repeat the dry run.");
            }
            Job job = preview.toJob(fleet.owner(requester), requestId, fleet.now())
                    .withOrigin(Optional.of(requester.principal().toText()), Optional.empty());
            JobQuota.refusal(requester, job, ports.log().state().jobRegistry()).ifPresent(reason -> {
                throw new Rejected(ProblemCode.REFUSED_BY_STATE, reason);
            });
            return changes.apply(requester, new JobChange.CreateJob(job))
                    .thenCompose(result ->
                            keepWithinQuota(requester, result.state(), Changes.valueOrThrow(result.outcome())));
        });
    }

    /** Concurrent requests can all pass the first check of the quota, so the surplus jobs are cancelled once stored. */
    private CompletionStage<Job> keepWithinQuota(Requester requester, ReplicatedState state, long id) {
        Job job = find(state, id);
        return JobQuota.refusal(requester, job, state.jobRegistry())
                .map(reason -> changes.proposeWithoutRequestId(requester, new JobChange.CancelJob(id, "", fleet.now()))
                        .<Job>thenApply(cancelled -> {
                            throw new Rejected(ProblemCode.REFUSED_BY_STATE, reason);
                        }))
                .orElseGet(() -> CompletableFuture.completedFuture(job));
    }

    /** Newest first. */
    public List<Job> list() {
        return fleet.state().jobRegistry().jobs().stream()
                .sorted(Comparator.comparingLong(Job::id).reversed())
                .toList();
    }

    public Job get(long id) {
        return find(fleet.state(), id);
    }

    /** Steps that have begun still finish, and a server that is out of service is first returned. */
    public CompletionStage<Job> pause(Requester requester, long id) {
        return send(requester, new JobChange.PauseJob(id, fleet.owner(requester), fleet.now()));
    }

    /** @param acceptsWarnings whether the warnings that the stopped clusters have now no longer stop the job */
    public CompletionStage<Job> resume(Requester requester, long id, boolean acceptsWarnings) {
        ObserveOnly.refuseUnlessDryRun(ports, requester);
        SortedMap<String, List<FindingKey>> accepted = new TreeMap<>();
        for (JobCluster work : get(id).clusters()) {
            if (acceptsWarnings && work.state() == WorkState.STOPPED) {
                accepted.put(work.clusterId(), warningsOf(work));
            }
        }
        return send(requester, new JobChange.ResumeJob(id, accepted, fleet.now()));
    }

    /** Undoes no step. The leader removes what the job set, such as a downtime, and then ends the job. */
    public CompletionStage<Job> cancel(Requester requester, long id) {
        return send(requester, new JobChange.CancelJob(id, fleet.owner(requester), fleet.now()));
    }

    private List<FindingKey> warningsOf(JobCluster work) {
        return fleet.view().clusterById(work.clusterId()).stream()
                .flatMap(cluster -> ports.findings().ofCluster(cluster).stream())
                .filter(finding -> finding.severity() == FindingSeverity.WARNING)
                .map(FindingKey::of)
                .toList();
    }

    private <C extends JobChange & JobChange.OperatorCommand> CompletionStage<Job> send(
            Requester requester, C command) {
        long id = get(command.id()).id();
        return changes.propose(requester, command).thenApply(state -> find(state, id));
    }

    private static Job find(ReplicatedState state, long id) {
        return state.jobRegistry()
                .find(id)
                .orElseThrow(() -> new Rejected(ProblemCode.UNKNOWN_JOB, "there is no job " + id));
    }
}
