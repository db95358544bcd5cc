package io.quorate.http.hraftd;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.Caller;
import io.quorate.http.CrossSiteCheck;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.http.PathElements;
import io.quorate.http.RequestBodies;
import io.quorate.http.RequestIds;
import io.quorate.http.routing.LeaderProxy;
import io.quorate.model.users.Role;
import io.quorate.service.Authorizer;
import io.quorate.service.Failures;
import io.quorate.service.api.HraftdJson;
import io.quorate.service.api.Json;
import io.quorate.service.port.Ports;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles all paths under {@code /hraftd/}: keys, watches and Raft membership. Key reads arrive thousands of times per
 * second, so this class avoids unnecessary allocation and parsing.
 */
public final class HraftdHandler {

    public static final String PREFIX = "/hraftd/";

    private static final Logger LOG = LoggerFactory.getLogger(HraftdHandler.class);
    private static final String KEY_PATH = PREFIX + "key";
    private static final String RAFT_PATH = PREFIX + "raft/";
    public static final String HEALTH_PATH = RAFT_PATH + "health";
    private static final String JOB_PATH = PREFIX + "dojob";
    static final HttpResponse EMPTY_RESPONSE = HttpResponse.create().withEntity(HttpEntities.EMPTY);

    private final ActorSystem<?> system;
    private final KeyRoutes keyRoutes;
    private final KeyWatch keyWatch;
    private final HraftdMembership membership;

    public HraftdHandler(ActorSystem<?> system, HttpSettings settings, Ports ports, Optional<LeaderProxy> leaderProxy) {
        this.system = system;
        this.keyRoutes = new KeyRoutes(system, settings, ports, leaderProxy);
        this.keyWatch = new KeyWatch(ports.log(), HttpThreads.requestExecutor(system));
        this.membership = new HraftdMembership(system, ports);
    }

    /**
     * Adds {@code /hraftd} to paths that start with {@code /key} or {@code /raft/}, because hraftd's README also
     * documents those paths without the prefix. Other requests are returned unchanged.
     */
    public static HttpRequest withPrefix(HttpRequest request) {
        String path = request.getUri().getPathString();
        boolean lacksPrefix = path.equals("/key") || path.startsWith("/key/") || path.startsWith("/raft/");
        return lacksPrefix ? request.withUri(request.getUri().path(PREFIX + path.substring(1))) : request;
    }

    static HttpResponse status(int status) {
        return EMPTY_RESPONSE.withStatus(status);
    }

    static HttpResponse json(int status, Json.Body body) {
        return HttpResponse.create()
                .withStatus(status)
                .withEntity(HttpEntities.create(ApiResponse.JSON, Json.bytes(body)));
    }

    /** @param path the undecoded request path, which begins with {@link #PREFIX} */
    public CompletionStage<HttpResponse> handle(
            HttpRequest request, String path, Caller caller, CrossSiteCheck crossSiteCheck) {
        HttpMethod method = request.method();
        boolean isRead = method.equals(HttpMethods.GET);
        if (!isRead && !caller.mayWrite()) {
            return discardBodyAndRespond(request, json(403, HraftdJson.failed("Unauthorized")));
        }
        if (!isRead && crossSiteCheck.forbidsChange(request)) {
            return discardBodyAndRespond(request, json(403, HraftdJson.failed(CrossSiteCheck.REFUSAL_MESSAGE)));
        }
        try {
            if (!isRead) {
                // Keys can name the primary of any cluster.
                Authorizer.requireOnAllClusters(
                        new ApiRequest(request, Map.of(), caller, ""),
                        path.startsWith(KEY_PATH) ? Role.OPERATOR : Role.ADMIN);
            }
            if (!isRead && !KeyQuery.isEmpty(request)) {
                refuseDryRun(new ApiRequest(request, Map.of(), caller, ""));
            }
            return dispatch(request, path, method, caller)
                    .exceptionally(failure -> errorResponse(request, path, failure));
        } catch (RuntimeException e) {
            return discardBodyAndRespond(request, errorResponse(request, path, e));
        }
    }

    private static void refuseDryRun(ApiRequest request) {
        request.rejectMisspeltDryRun();
        if (request.isDryRun() || request.planId().isPresent()) {
            throw new BadRequest("dryRun and planId are not supported under " + PREFIX + "; nothing was changed");
        }
    }

    private CompletionStage<HttpResponse> dispatch(HttpRequest request, String path, HttpMethod method, Caller caller) {
        if (path.startsWith(KEY_PATH)) {
            return keyRoutes.handle(request, method, keyOf(path), caller);
        }
        if (path.startsWith(RAFT_PATH)) {
            return membership.handle(request, method, path.substring(RAFT_PATH.length()), caller);
        }
        if (path.equals(PREFIX + "list")) {
            return method.equals(HttpMethods.GET)
                    ? keyRoutes.list(request)
                    : discardBodyAndRespond(request, status(405));
        }
        if (path.equals(PREFIX + "watch")) {
            return method.equals(HttpMethods.GET)
                    ? CompletableFuture.completedFuture(keyWatch.open(request))
                    : discardBodyAndRespond(request, status(405));
        }
        if (path.startsWith(JOB_PATH)) {
            return discardBodyAndRespond(request, jobResponse(path, method));
        }
        return discardBodyAndRespond(request, status(404));
    }

    /** Returns the rest of the path, so {@code key/a/b} names the key {@code a/b}. */
    private static String keyOf(String path) {
        int start = path.startsWith("/", KEY_PATH.length()) ? KEY_PATH.length() + 1 : KEY_PATH.length();
        try {
            return PathElements.decode(path.substring(start));
        } catch (IllegalArgumentException malformed) {
            throw new BadRequest("the key in the path is not percent-encoded UTF-8");
        }
    }

    /**
     * Answers that the job is unknown. In hraftd, a job is code that the embedding program registers, and Quorate
     * registers no jobs.
     */
    private static HttpResponse jobResponse(String path, HttpMethod method) {
        if (!method.equals(HttpMethods.POST)) {
            return status(405);
        }
        String name = PathElements.decode(path.substring(JOB_PATH.length()));
        return json(200, HraftdJson.failed("no job is registered as '" + name + "': Quorate does not support jobs"));
    }

    private CompletionStage<HttpResponse> discardBodyAndRespond(HttpRequest request, HttpResponse response) {
        RequestBodies.discard(request, system);
        return CompletableFuture.completedFuture(response);
    }

    private static HttpResponse errorResponse(HttpRequest request, String path, Throwable thrown) {
        Throwable failure = Failures.cause(thrown);
        if (failure instanceof BadRequest badRequest) {
            return json(400, HraftdJson.failed(badRequest.explanation()));
        }
        if (Failures.isDenial(failure)) {
            return json(403, HraftdJson.failed("Unauthorized: " + failure.getMessage()));
        }
        if (failure instanceof RequestBodies.TooLong) {
            return json(413, HraftdJson.failed(Failures.messageOf(failure)));
        }
        if (failure instanceof ChangeRejected rejection) {
            return json(Failures.code(rejection).status(), HraftdJson.failed(Failures.messageOf(rejection)));
        }
        if (failure instanceof LogUnavailable) {
            String prefix = request.method().equals(HttpMethods.GET) ? "" : "nothing was changed: ";
            return json(503, HraftdJson.failed(prefix + failure.getMessage())).addHeader(ApiResponse.RETRY_SOON);
        }
        if (failure instanceof OutcomeUnknown) {
            return outcomeUnknownResponse(request, failure);
        }
        LOG.error("hraftd endpoint failed [path={}]: {}", path, Failures.messageOf(failure), failure);
        return json(500, HraftdJson.failed("internal error; the log of this node has the details"));
    }

    private static HttpResponse outcomeUnknownResponse(HttpRequest request, Throwable failure) {
        String message = "it is not known whether this took effect: " + failure.getMessage();
        return RequestIds.fromClient(request)
                .map(id -> json(
                                500,
                                HraftdJson.failed(message + "; it is safe to repeat the request with the same "
                                        + RequestIds.HEADER))
                        .addHeader(RawHeader.create(RequestIds.HEADER, id)))
                .orElseGet(() -> json(500, HraftdJson.failed(message)));
    }
}
