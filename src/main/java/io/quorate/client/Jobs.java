package io.quorate.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Previews, starts and controls jobs: scheduled takeovers, rolling restarts, evacuations, drills and rejoins. */
public final class Jobs {

    private static final String PATH = "v2/jobs";

    /** The nodes keep no more jobs than this, so one page holds them all. */
    private static final String LIST = PATH + "?limit=1000";

    private final QuorateClient client;

    Jobs(QuorateClient client) {
        this.client = client;
    }

    /** Plans the job and runs its checks. Changes nothing. */
    public CompletableFuture<JobPlan> preview(JobRequest request) {
        return client.call(post(PATH + "?dryRun=true", request)).thenApply(answer -> JobPlan.of(answer.value()));
    }

    /** Completes when the job is stored. The leader then runs the job; use {@link #get} to follow it. */
    public CompletableFuture<Job> start(JobRequest request) {
        return send(post(PATH, request));
    }

    private static Call post(String path, JobRequest request) {
        return new Call("POST", path, Call.Repeat.UNDER_ITS_ID, Call.newId(), Optional.of(request.toString()));
    }

    /** All jobs without their steps, newest first. */
    public CompletableFuture<List<Job>> all() {
        return list(LIST);
    }

    /** The jobs of one cluster without their steps, newest first. */
    public CompletableFuture<List<Job>> ofCluster(String cluster) {
        return list(LIST + "&cluster=" + ApiPath.query(cluster));
    }

    private CompletableFuture<List<Job>> list(String path) {
        return client.call(Call.read(path))
                .thenApply(answer -> Fields.list(answer.value().path("items"), Job::of));
    }

    /** The job as the leader knows it, because a follower may not yet have a job that was just started. */
    public CompletableFuture<Job> get(long id) {
        return send(Call.read(PATH + "/" + id + "?consistency=leader"));
    }

    /** Steps that have begun still finish, and a server that is out of service is first returned. */
    public CompletableFuture<Job> pause(long id) {
        return send(Call.note(PATH + "/" + id + "/pause"));
    }

    /** Continues a paused job, or repeats the step at which a job stopped. */
    public CompletableFuture<Job> resume(long id) {
        return send(Call.note(PATH + "/" + id + "/resume"));
    }

    /** Like {@link #resume}, and the warnings that the stopped clusters have now no longer stop the job. */
    public CompletableFuture<Job> resumeAcceptingWarnings(long id) {
        return send(Call.note(PATH + "/" + id + "/resume?acceptWarnings=true"));
    }

    /** Undoes no step. The job ends when the leader has removed what the job set, such as a downtime. */
    public CompletableFuture<Job> cancel(long id) {
        return send(Call.note(PATH + "/" + id + "/cancel"));
    }

    private CompletableFuture<Job> send(Call call) {
        return client.call(call).thenApply(answer -> Job.of(answer.value()));
    }
}
