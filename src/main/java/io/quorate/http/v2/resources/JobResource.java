package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_JOB;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobSchedule;
import io.quorate.model.jobs.JobState;
import io.quorate.service.ClusterSelector;
import io.quorate.service.FleetLookup;
import io.quorate.service.Jobs;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.JobDocument;
import io.quorate.service.api.v2.JobPlanDocument;
import io.quorate.service.api.v2.JobRequestDocument;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Previews, starts, lists and controls jobs. */
record JobResource(FleetLookup fleet, Jobs jobs) {

    private static final String OPEN = "open";

    private static final QueryParameter CLUSTER =
            QueryParameter.text("cluster", "Only the jobs of this cluster: its name, alias or one of its servers.");
    private static final QueryParameter STATE = QueryParameter.oneOf(
            "state",
            "Only the jobs in this state; 'open' selects all that have not ended.",
            Stream.concat(Stream.of(OPEN), Arrays.stream(JobState.values()).map(JobState::apiName))
                    .toArray(String[]::new));
    private static final QueryParameter ACCEPT_WARNINGS = QueryParameter.flag(
            "acceptWarnings", "The warnings that the stopped clusters have now no longer stop the job.");

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("jobs", "Jobs without their steps, newest first")
                        .takes(CLUSTER, STATE)
                        .returnsPage(JobDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::list),
                Endpoint.post("jobs", "Starts or schedules a job; a dry run returns its plan")
                        .takes(JobRequestDocument.class)
                        .returns(201, JobDocument.class)
                        .returns(JobPlanDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, UNRESOLVABLE_NAME, REFUSED, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .handledAsyncBy(this::start),
                Endpoint.get("jobs/:id", "A job with the progress of each step")
                        .returns(JobDocument.class)
                        .mayFailWith(UNKNOWN_JOB)
                        .handledBy(call -> Reply.of(JobDocument.of(jobs.get(id(call))))),
                control("pause", "Pauses a job after the steps that have begun")
                        .handledAsyncBy(call -> jobs.pause(call, id(call)).thenApply(job -> reply("Paused", job))),
                control("resume", "Continues a paused or stopped job")
                        .takes(ACCEPT_WARNINGS)
                        .handledAsyncBy(call -> jobs.resume(call, id(call), call.isFlagSet(ACCEPT_WARNINGS.name()))
                                .thenApply(job -> reply("Resumed", job))),
                control("cancel", "Cancels a job without undoing its finished steps")
                        .handledAsyncBy(call -> jobs.cancel(call, id(call)).thenApply(job -> reply("Cancelled", job))));
    }

    private static Endpoint control(String action, String summary) {
        return Endpoint.post("jobs/:id/" + action, summary)
                .returns(JobDocument.class)
                .mayFailWith(UNKNOWN_JOB, REFUSED_BY_STATE);
    }

    private static long id(Call call) {
        String text = call.path("id");
        if (!text.matches("\\d{1,18}")) {
            throw Rejected.invalidParameter("id", text, "the number of a job");
        }
        return Long.parseLong(text);
    }

    private Reply list(Call call) {
        Optional<ClusterView> cluster = call.query(CLUSTER.name()).map(fleet::cluster);
        Optional<String> state = call.query(STATE.name());
        List<Job> selected = jobs.list().stream()
                .filter(job -> cluster.isEmpty()
                        || cluster.get().id().flatMap(job::cluster).isPresent())
                .filter(job -> state.isEmpty() || isInState(job, state.get()))
                .toList();
        return Paging.newestFirst(call, selected, Job::id, JobDocument::withoutSteps);
    }

    private static boolean isInState(Job job, String state) {
        return state.equals(OPEN)
                ? !job.state().hasEnded()
                : JobDocument.stateOf(job).apiName().equals(state);
    }

    private CompletionStage<Reply> start(Call call) {
        JobRequestDocument body = call.body(JobRequestDocument.class);
        return request(body)
                .thenCompose(request -> call.isDryRun()
                        ? jobs.preview(call, request).thenApply(preview -> Reply.of(JobPlanDocument.of(preview)))
                        : jobs.start(call, request, body.planId())
                                .thenApply(job -> reply(body.at().isPresent() ? "Scheduled" : "Started", job)
                                        .withStatus(201)));
    }

    private CompletionStage<JobRequest> request(JobRequestDocument body) {
        JobKind kind = JobKind.ofApiName(body.kind())
                .orElseThrow(() -> Rejected.invalidField(
                        "kind",
                        "is '" + body.kind() + "'; expected one of "
                                + Arrays.stream(JobKind.values())
                                        .map(JobKind::apiName)
                                        .toList()));
        Optional<JobSchedule> schedule = schedule(body);
        List<String> clusterIds = clusterIds(kind, body);
        String reason = body.reason()
                .map(text -> RequestFields.required("reason", text))
                .orElse("");
        SortedMap<String, String> parameters = new TreeMap<>(body.parameters().orElse(Map.of()));
        parameters.replaceAll((name, value) -> RequestFields.required("parameters." + name, value));
        return fleet.resolveOptionalKey("target", Optional.ofNullable(parameters.get("target")))
                .thenApply(target -> {
                    target.ifPresent(key -> parameters.put("target", key.toString()));
                    return new JobRequest(
                            kind,
                            clusterIds,
                            parameters,
                            schedule,
                            body.concurrency().orElse(1),
                            body.skipBlocked().orElse(false),
                            reason);
                });
    }

    /** An empty list is refused, because it may be the result of a script's own search that found nothing. */
    private List<String> clusterIds(JobKind kind, JobRequestDocument body) {
        if (body.clusters().filter(List::isEmpty).isPresent()) {
            throw Rejected.invalidField("clusters", "is empty; name at least one cluster, or omit the field");
        }
        ClusterSelector selector = ClusterSelector.parse(body.clusters().orElse(List.of()), body.tag());
        if (selector.isEmpty() && kind == JobKind.EVACUATE) {
            return List.of();
        }
        return selector.select(fleet).stream()
                .map(cluster ->
                        cluster.id().orElseThrow(() -> new Rejected(REFUSED_BY_STATE, cluster.describeMissingId())))
                .toList();
    }

    private static Optional<JobSchedule> schedule(JobRequestDocument body) {
        if (body.at().isEmpty() && body.windowSeconds().isPresent()) {
            throw Rejected.invalidField("windowSeconds", "applies only to a job with a start time");
        }
        Duration window = body.windowSeconds().map(Duration::ofSeconds).orElse(JobSchedule.DEFAULT_WINDOW);
        return body.at().map(text -> JobSchedule.of(StartTimes.parse(text), window));
    }

    /** A job on one cluster is audited with that cluster's primary, so that the cluster's timeline shows it. */
    private static Reply reply(String verb, Job job) {
        Reply reply = Reply.of(JobDocument.of(job));
        String message = verb + " job " + job.id() + " (" + JobDocument.title(job.request()) + ")";
        return job.clusters().size() == 1
                ? reply.withAuditNote(message, job.clusters().get(0).expectedPrimary())
                : reply.withAuditNote(message + " on " + job.clusters().size() + " clusters");
    }
}
