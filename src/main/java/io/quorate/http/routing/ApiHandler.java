package io.quorate.http.routing;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.api.Envelope;
import io.quorate.audit.Audit;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.Bodies;
import io.quorate.http.Caller;
import io.quorate.http.CrossSite;
import io.quorate.http.HttpThreads;
import io.quorate.http.RequestIds;
import io.quorate.http.Settings;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.InstanceKey;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Takes a request to its endpoint. What every endpoint shares is done here, once: finding it, the write check, and
 * turning whatever goes wrong into a sentence.
 */
public final class ApiHandler {

    private static final Answer NOT_FOUND = Answer.raw(HttpResponse.create()
            .withStatus(404)
            .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
            .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, "404 page not found\n")));

    private static final Answer BY_POST_ONLY = Answer.withStatus(
                    405, Envelope.error("Changes require POST: HTTPMutationsByGet is off on this node"))
            .withHeader(RawHeader.create("Allow", "POST"));

    /** Whoever asks for a rehearsal must not be given the performance. */
    private static final Answer NOT_SHOWN =
            Answer.error("This endpoint does not support dryRun or planId; nothing was done");

    private static final Set<StatusCode> NOT_LET_IN = Set.of(StatusCodes.UNAUTHORIZED, StatusCodes.FORBIDDEN);

    private final EndpointTable endpoints;
    private final ActorSystem<?> system;
    private final ReplicatedLog log;
    private final Optional<LeaderProxy> toLeader;
    private final StartupGrace firstLook;
    private final Audit audit;
    private final Callers callers;
    private final CrossSite crossSite;
    private final boolean changesByGet;
    private final Optional<NodePrefix> introduction;

    /** @param toLeader empty on a node that is alone */
    public ApiHandler(
            EndpointTable endpoints,
            ActorSystem<?> system,
            Ports ports,
            Settings settings,
            Optional<LeaderProxy> toLeader) {
        this.endpoints = endpoints;
        this.system = system;
        this.log = ports.log();
        this.toLeader = toLeader;
        this.firstLook = new StartupGrace(ports.readModel(), ports.clock());
        this.audit = ports.audit();
        this.callers = new Callers(ports.seat(), HttpThreads.blocking(system));
        this.crossSite = new CrossSite(settings.transport().allowedOrigins());
        this.changesByGet = settings.transport().changesByGet();
        this.introduction = settings.identity().map(NodePrefix::new);
    }

    public static Answer notFound() {
        return NOT_FOUND;
    }

    /** @param path decoded elements after {@code /api/} */
    public CompletionStage<Answer> handle(HttpRequest request, List<String> path, Caller caller) {
        CompletionStage<Answer> answer = answered(request, path, caller);
        return introduction.map(own -> answer.thenApply(own::before)).orElse(answer);
    }

    private CompletionStage<Answer> answered(HttpRequest request, List<String> path, Caller caller) {
        Optional<EndpointTable.Match> match = endpoints.find(path, request.method());
        if (match.isEmpty()) {
            return unread(request, ErrorFormat.notFound(request, path, endpoints.methods(path)));
        }
        EndpointTable.Endpoint endpoint = match.get().endpoint();
        if (endpoint.changes() && crossSite.forbidsChange(request)) {
            return unread(request, endpoint.errors().crossSite());
        }
        if (endpoint.changes() && !changesByGet && request.method().equals(HttpMethods.GET)) {
            return unread(request, BY_POST_ONLY);
        }
        if (endpoint.isForWritersOnly() && !caller.mayWrite()) {
            return unread(request, endpoint.errors().unauthorized());
        }
        String id;
        ApiRequest asked;
        boolean isOnlyShown;
        boolean isPlanned;
        try {
            id = endpoint.changes() ? RequestIds.of(request) : "";
            asked = new ApiRequest(request, match.get().parameters(), caller, id);
            if (endpoint.changes() && !endpoint.isNew()) {
                asked.requireClearDryRun();
            }
            isOnlyShown = endpoint.changes() && asked.isDryRun();
            isPlanned = endpoint.changes() && asked.planId().isPresent();
        } catch (BadRequest bad) {
            return unread(request, endpoint.errors().of(endpoint, "", bad));
        }
        if ((isOnlyShown || isPlanned) && !endpoint.canBeShown()) {
            return unread(request, NOT_SHOWN);
        }
        if (isForLeader(request, endpoint)) {
            return passOn(request, endpoint, id).handle((done, failure) -> answer(endpoint, id, done, failure));
        }
        CompletionStage<Answer> run = isAskedTooEarly(endpoint) ? ofLeaderOrOwn(asked, endpoint) : run(asked, endpoint);
        CompletionStage<Answer> answer = run.handle((done, failure) -> answer(endpoint, id, done, failure));
        return endpoint.changes() && !isOnlyShown
                ? answer.thenCombine(callers.of(request, caller), (done, by) -> takenDown(asked, endpoint, done, by))
                : answer;
    }

    private static Answer answer(
            EndpointTable.Endpoint endpoint, String id, @Nullable Answer done, @Nullable Throwable failure) {
        return failure == null
                ? Objects.requireNonNull(done)
                : endpoint.errors().of(endpoint, id, failure);
    }

    private Answer takenDown(ApiRequest request, EndpointTable.Endpoint endpoint, Answer answer, String by) {
        String said = answer.message().isEmpty()
                ? "status " + answer.response().status().intValue()
                : answer.message();
        String message = answer.isOk() ? said : "failed: " + said;
        Optional<InstanceKey> about = request.subject()
                .or(() -> request.has("instance") ? InstanceKey.parse(request.path("instance")) : Optional.empty());
        audit.record(endpoint.topic(), about, by, message);
        return answer;
    }

    /** A body that nobody reads must be taken off the connection. */
    private CompletionStage<Answer> unread(HttpRequest request, Answer answer) {
        Bodies.discard(request, system);
        return CompletableFuture.completedFuture(answer);
    }

    private boolean isForLeader(HttpRequest request, EndpointTable.Endpoint endpoint) {
        boolean asked = endpoint.place() == EndpointTable.Place.LEADER
                || (endpoint.place() == EndpointTable.Place.LEADER_IF_KNOWN && knowsWhomToAsk(request))
                || (!endpoint.changes() && isForLeader(request.getUri().rawQueryString()));
        return asked && toLeader.isPresent() && !log.leadership().isLeader();
    }

    private boolean isAskedTooEarly(EndpointTable.Endpoint endpoint) {
        return endpoint.place() == EndpointTable.Place.INFORMED
                && toLeader.isPresent()
                && !log.leadership().isLeader()
                && !firstLook.isOver();
    }

    /** The own answer is better than none, and than that of a leader which lets in others than this node does. */
    private CompletionStage<Answer> ofLeaderOrOwn(ApiRequest asked, EndpointTable.Endpoint endpoint) {
        return passOn(asked.http(), endpoint, "")
                .handle((answer, noLeader) -> {
                    if (noLeader == null
                            && !NOT_LET_IN.contains(answer.response().status())) {
                        return CompletableFuture.completedStage(answer);
                    }
                    if (noLeader == null) {
                        answer.response().discardEntityBytes(system);
                    }
                    return run(asked, endpoint);
                })
                .thenCompose(answer -> answer);
    }

    private boolean knowsWhomToAsk(HttpRequest request) {
        return !LeaderProxy.wasPassedOn(request)
                && toLeader.filter(LeaderProxy::knowsLeader).isPresent();
    }

    /** Any read may ask for the leader's view. */
    private static boolean isForLeader(Optional<String> query) {
        return query.filter(text -> text.contains("consistency=leader")).isPresent();
    }

    private CompletionStage<Answer> passOn(HttpRequest request, EndpointTable.Endpoint endpoint, String id) {
        LeaderProxy leader = toLeader.orElseThrow();
        // The id goes along, so that the leader's answer names the one that this node would name.
        HttpRequest named = endpoint.changes() && RequestIds.chosen(request).isEmpty()
                ? request.addHeader(RawHeader.create(RequestIds.HEADER, id))
                : request;
        return leader.pass(named, endpoint.changes())
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        Bodies.discard(request, system);
                    }
                })
                .thenApply(Answer::raw);
    }

    private CompletionStage<Answer> run(ApiRequest request, EndpointTable.Endpoint endpoint) {
        // The old endpoints have everything in the path and the query, and so has every read.
        if (endpoint.only().isEmpty() || !endpoint.changes()) {
            Bodies.discard(request.http(), system);
        }
        try {
            return endpoint.handler().answer(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
