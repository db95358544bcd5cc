package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.JobChange;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobSchedule;
import io.quorate.model.jobs.JobState;
import io.quorate.model.users.Permissions;
import io.quorate.service.Jobs;
import io.quorate.service.Requester;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** An operator who uses jobs in a simulation, through the leader's {@link Jobs} service. */
public final class SimJobs {

    private static final Duration JOB_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    /** The ways in which a leader can be lost. */
    public enum LeaderLoss {
        CRASH,
        TRANSFER,
        PAUSE,
        UNKNOWN_COMMIT,
        UNKNOWN_DROP;

        public void inject(Faults faults) {
            switch (this) {
                case CRASH -> faults.crashLeader(Duration.ofSeconds(5));
                case TRANSFER -> faults.transferLeadership();
                case PAUSE -> faults.pauseLeader(Duration.ofSeconds(8));
                case UNKNOWN_COMMIT -> faults.loseNextProposalOutcome(true);
                case UNKNOWN_DROP -> faults.loseNextProposalOutcome(false);
            }
        }
    }

    public record Operator(String user, Permissions permissions, String id, boolean isDryRun) implements Requester {
        @Override
        public RequestRegistry.Request idempotentRequest(String description) {
            return RequestRegistry.Request.of(id, description, "");
        }
    }

    private final Simulation sim;

    public SimJobs(Simulation sim) {
        this.sim = sim;
    }

    /**
     * Runs a job once for each of its proposals, statements and hooks, and injects the fault at that step.
     *
     * @param setUp builds and starts the simulation, and returns the request
     * @param check receives the job once it has ended or stopped and the cluster has settled
     * @return the number of runs
     */
    public static int runWithFaultAtEveryStep(
            Function<Simulation, JobRequest> setUp, Consumer<Simulation> fault, BiConsumer<Simulation, Job> check) {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int steps = 0;
        while (isInjected.getAndSet(false)) {
            int step = ++steps;
            Simulation.run(step, sim -> {
                SimJobs jobs = new SimJobs(sim);
                // A start in the near future leaves time to set the fault before the job's first step.
                long id = jobs.start(jobs.after(Duration.ofSeconds(1), setUp.apply(sim)))
                        .id();
                sim.faults().atStep(step, () -> {
                    isInjected.set(true);
                    fault.accept(sim);
                });
                jobs.awaitRest(id);
                sim.settle();
                check.accept(sim, jobs.get(id));
            });
        }
        return steps;
    }

    /** A request for the clusters of the given hosts. */
    public JobRequest request(JobKind kind, Map<String, String> parameters, String... hosts) {
        sim.await(
                "the IDs of the clusters",
                () -> Stream.of(hosts)
                        .allMatch(host -> sim.leader()
                                .flatMap(leader -> leader.view().clusterOf(sim.key(host)))
                                .flatMap(cluster -> cluster.id())
                                .isPresent()));
        return JobRequest.of(
                kind,
                Stream.of(hosts)
                        .map(host -> sim.cluster(host).id().orElseThrow())
                        .toList(),
                parameters);
    }

    static JobRequest scheduled(JobRequest request, JobSchedule schedule) {
        return new JobRequest(
                request.kind(),
                request.clusterIds(),
                request.parameters(),
                Optional.of(schedule),
                request.concurrency(),
                request.skipsBlockedClusters(),
                request.reason());
    }

    /** Schedules the request, with the default start window. */
    public JobRequest after(Duration delay, JobRequest request) {
        return scheduled(
                request,
                JobSchedule.of(
                        sim.clock().instant().plus(delay).atZone(ZoneId.of("Europe/Berlin")),
                        JobSchedule.DEFAULT_WINDOW));
    }

    public JobPreview preview(JobRequest request) {
        return call(jobs -> jobs.preview(admin(), request));
    }

    public Job start(JobRequest request) {
        return call(jobs -> jobs.start(admin(), request, Optional.empty()));
    }

    public Job start(JobRequest request, String planId) {
        return call(jobs -> jobs.start(admin(), request, Optional.of(planId)));
    }

    /** Empty if the request is refused, or if the leader fails before it answers and has stored no job. */
    Optional<Job> tryToStart(JobRequest request) {
        sim.traceOperator("start " + request);
        List<Job> earlierJobs = sim.state().jobRegistry().jobs();
        CompletableFuture<Job> reply = sim.awaitLeader()
                .services()
                .jobs()
                .start(admin(), request, Optional.empty())
                .toCompletableFuture();
        sim.clock().waitFor(reply, REPLY_TIMEOUT);
        var _ = reply.exceptionally(failure -> {
            sim.traceOperator("the job is refused: " + failure.getMessage());
            return null;
        });
        return sim.state().jobRegistry().jobs().stream()
                .filter(job -> earlierJobs.stream().noneMatch(earlier -> earlier.id() == job.id()))
                .filter(job -> job.request().clusterIds().equals(request.clusterIds()))
                .findFirst();
    }

    /** Repeats the cancellation until a leader has answered. */
    void cancelPersistently(long id) {
        sim.traceOperator("cancel job " + id);
        sim.commitPersistently(new JobChange.CancelJob(id, "dba", sim.clock().instant()));
    }

    public Job pause(long id) {
        return call(jobs -> jobs.pause(admin(), id));
    }

    public Job resume(long id, boolean acceptsWarnings) {
        return call(jobs -> jobs.resume(admin(), id, acceptsWarnings));
    }

    public Job cancel(long id) {
        return call(jobs -> jobs.cancel(admin(), id));
    }

    /** Throws the service's refusal. */
    public <T> T call(Function<Jobs, CompletionStage<T>> useCase) {
        return sim.clock().await(useCase.apply(sim.awaitLeader().services().jobs()));
    }

    public Job get(long id) {
        return sim.state().jobRegistry().find(id).orElseThrow();
    }

    /** Waits until the job has ended, or is paused or stopped with no work under way. */
    public Job awaitRest(long id) {
        assertThat(sim.waitUntil(() -> isAtRest(get(id)), JOB_TIMEOUT))
                .as("%s comes to rest", get(id))
                .isTrue();
        return get(id);
    }

    static boolean isAtRest(Job job) {
        return job.state().hasEnded()
                || ((job.state() == JobState.PAUSED || job.state() == JobState.STOPPED)
                        && job.clusters().stream().noneMatch(work -> work.needsCleanUp() || work.mustContinue()));
    }

    /** The planned takeovers that have moved a primary, oldest first. */
    public List<RecoveryRecord> takeovers() {
        return sim.recoveries().stream()
                .filter(recovery -> recovery.isPlanned() && recovery.successor().isPresent())
                .toList();
    }

    /** The leader's findings about the host's cluster. */
    public List<Finding> findings(String host) {
        return sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster(host));
    }

    private Requester admin() {
        return new Operator(
                "dba", Permissions.ADMIN, "request-" + sim.clock().random().nextLong(), false);
    }
}
