package io.quorate.http.routing;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.Authentication;
import io.quorate.http.BadRequest;
import io.quorate.http.Caller;
import io.quorate.http.CrossSiteCheck;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.http.RequestBodies;
import io.quorate.http.RequestIds;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Identity;
import io.quorate.model.users.Role;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v1.Envelope;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a request to its endpoint, and does the work that all endpoints share: access checks, forwarding to the
 * leader, auditing and error responses.
 */
public final class ApiHandler {

    private static final ApiResponse NOT_FOUND = ApiResponse.raw(HttpResponse.create()
            .withStatus(404)
            .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
            .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, "404 page not found\n")));

    private static final ApiResponse POST_REQUIRED = ApiResponse.withStatus(
                    405, Envelope.error("Changes require POST: HTTPMutationsByGet is off on this node"))
            .withHeader(RawHeader.create("Allow", "POST"));

    /**
     * The response to {@code dryRun} or {@code planId} on an endpoint that does not support them. Ignoring the
     * parameter would make a change that the caller did not want.
     */
    private static final ApiResponse DRY_RUN_UNSUPPORTED =
            ApiResponse.error("This endpoint does not support dryRun or planId; nothing was done");

    private static final Set<StatusCode> ACCESS_DENIED = Set.of(StatusCodes.UNAUTHORIZED, StatusCodes.FORBIDDEN);

    private final EndpointTable endpoints;
    private final ActorSystem<?> system;
    private final ReplicatedLog log;
    private final Optional<LeaderProxy> leaderProxy;
    private final StartupPeriod startupPeriod;
    private final Audit audit;
    private final CallerNames callerNames;
    private final CrossSiteCheck crossSiteCheck;
    private final Authentication authentication;
    private final NamedServers namedServers;
    private final boolean allowsMutationsByGet;
    private final Optional<NodePrefix> messagePrefix;

    /** @param leaderProxy empty on a single node */
    public ApiHandler(
            EndpointTable endpoints,
            ActorSystem<?> system,
            Ports ports,
            HttpSettings settings,
            Optional<LeaderProxy> leaderProxy) {
        this.endpoints = endpoints;
        this.system = system;
        this.log = ports.log();
        this.leaderProxy = leaderProxy;
        this.startupPeriod = new StartupPeriod(ports.readModel(), ports.clock());
        this.audit = ports.audit();
        this.callerNames = new CallerNames(ports.localMember(), HttpThreads.blockingExecutor(system));
        this.crossSiteCheck = new CrossSiteCheck(settings.transport().allowedOrigins());
        this.authentication = settings.authentication();
        this.namedServers = new NamedServers(new FleetLookup(ports, settings.defaultPort()));
        this.allowsMutationsByGet = settings.transport().allowsMutationsByGet();
        this.messagePrefix = settings.identity().map(NodePrefix::new);
    }

    public static ApiResponse notFound() {
        return NOT_FOUND;
    }

    /** Whether a node with named users serves this request without credentials. */
    public boolean isPublic(List<String> path, HttpMethod method) {
        return endpoints
                .find(path, method)
                .filter(match -> !RouteAccess.of(match.endpoint()).needsCredentials())
                .isPresent();
    }

    /** @param path decoded elements after {@code /api/} */
    public CompletionStage<ApiResponse> handle(HttpRequest request, List<String> path, Caller caller) {
        CompletionStage<ApiResponse> apiResponse = dispatch(request, path, caller);
        return messagePrefix
                .map(prefix -> apiResponse.thenApply(prefix::prependTo))
                .orElse(apiResponse);
    }

    private CompletionStage<ApiResponse> dispatch(HttpRequest request, List<String> path, Caller caller) {
        Optional<EndpointTable.Match> match = endpoints.find(path, request.method());
        if (match.isEmpty()) {
            return discardBodyAndRespond(request, ErrorFormat.notFound(request, path, endpoints.allowedMethods(path)));
        }
        EndpointTable.Endpoint endpoint = match.get().endpoint();
        if (endpoint.isChange() && crossSiteCheck.forbidsChange(request)) {
            return discardBodyAndRespond(request, endpoint.errorFormat().crossSiteRefusal());
        }
        if (endpoint.isChange() && !allowsMutationsByGet && request.method().equals(HttpMethods.GET)) {
            return discardBodyAndRespond(request, POST_REQUIRED);
        }
        if (endpoint.requiresWriteAccess() && isReadOnlyFor(caller, endpoint)) {
            return discardBodyAndRespond(request, endpoint.errorFormat().unauthorized());
        }
        String requestId;
        ApiRequest apiRequest;
        boolean isDryRun;
        boolean hasPlanId;
        try {
            requestId = endpoint.isChange() ? RequestIds.of(request) : "";
            apiRequest = new ApiRequest(request, match.get().parameters(), caller, requestId, !endpoint.isChange());
            if (authentication.hasNamedUsers()) {
                RouteAccess.of(endpoint).require(apiRequest);
            }
            if (endpoint.isChange() && !endpoint.isV2()) {
                apiRequest.rejectMisspeltDryRun();
            }
            isDryRun = endpoint.isChange() && apiRequest.isDryRun();
            hasPlanId = endpoint.isChange() && apiRequest.planId().isPresent();
        } catch (BadRequest | Rejected refusal) {
            return discardBodyAndRespond(request, endpoint.errorFormat().of(endpoint, "", refusal));
        }
        if ((isDryRun || hasPlanId) && !endpoint.supportsDryRun()) {
            return discardBodyAndRespond(request, DRY_RUN_UNSUPPORTED);
        }
        if (shouldForwardToLeader(request, endpoint)) {
            return forward(request, endpoint, requestId)
                    .handle((response, failure) -> responseOrError(endpoint, requestId, response, failure));
        }
        CompletionStage<ApiResponse> handlerResponse = shouldForwardDuringStartup(endpoint)
                ? forwardOrRunLocally(apiRequest, endpoint)
                : run(apiRequest, endpoint);
        CompletionStage<ApiResponse> apiResponse =
                handlerResponse.handle((response, failure) -> responseOrError(endpoint, requestId, response, failure));
        return endpoint.isChange() && !isDryRun && RouteAccess.of(endpoint) != RouteAccess.SESSION
                ? apiResponse.thenCombine(
                        callerNames.of(request, caller),
                        (response, auditUser) -> recordAudit(apiRequest, endpoint, response, auditUser))
                : apiResponse;
    }

    /** With named users, only {@code ReadOnly} counts here; {@link RouteAccess} checks their roles. */
    private boolean isReadOnlyFor(Caller caller, EndpointTable.Endpoint endpoint) {
        return authentication.hasNamedUsers()
                ? authentication.readOnly() && RouteAccess.of(endpoint) != RouteAccess.SESSION
                : !caller.mayWrite();
    }

    private static ApiResponse responseOrError(
            EndpointTable.Endpoint endpoint,
            String requestId,
            @Nullable ApiResponse response,
            @Nullable Throwable failure) {
        return failure == null
                ? Objects.requireNonNull(response)
                : endpoint.errorFormat().of(endpoint, requestId, failure);
    }

    private ApiResponse recordAudit(
            ApiRequest request, EndpointTable.Endpoint endpoint, ApiResponse apiResponse, String auditUser) {
        String result = apiResponse.message().isEmpty()
                ? "status " + apiResponse.response().status().intValue()
                : apiResponse.message();
        String message = apiResponse.isOk() ? result : "failed: " + result;
        Optional<InstanceKey> subject = request.subject()
                .or(() -> request.hasPathParameter("instance")
                        ? InstanceKey.parse(request.path("instance"))
                        : Optional.empty());
        Optional<String> token =
                request.caller().identity().flatMap(Identity::token).map(used -> used.name());
        token.ifPresent(name -> request.audit(AuditRecord.TOKEN, name));
        audit.record(
                endpoint.auditType(),
                subject,
                auditUser,
                message + token.map(AuditRecord::tokenNote).orElse(""),
                AuditArguments.of(request, apiResponse.isOk()));
        return apiResponse;
    }

    /** Discards the request's body before responding, because an unread body would stall the connection. */
    private CompletionStage<ApiResponse> discardBodyAndRespond(HttpRequest request, ApiResponse apiResponse) {
        RequestBodies.discard(request, system);
        return CompletableFuture.completedFuture(apiResponse);
    }

    private boolean shouldForwardToLeader(HttpRequest request, EndpointTable.Endpoint endpoint) {
        boolean needsLeader = endpoint.routing() == EndpointTable.Routing.LEADER
                || (endpoint.routing() == EndpointTable.Routing.LEADER_IF_KNOWN && canForward(request))
                || (!endpoint.isChange()
                        && requestsLeaderConsistency(request.getUri().rawQueryString()));
        return needsLeader && leaderProxy.isPresent() && !log.leadership().isLeader();
    }

    private boolean shouldForwardDuringStartup(EndpointTable.Endpoint endpoint) {
        return endpoint.routing() == EndpointTable.Routing.LOCAL_AFTER_STARTUP
                && leaderProxy.isPresent()
                && !log.leadership().isLeader()
                && !startupPeriod.isOver();
    }

    /**
     * Forwards the request to the leader. Serves it from this node's own view instead if the leader is unreachable, or
     * if the leader denies access to a caller that this node has accepted.
     */
    private CompletionStage<ApiResponse> forwardOrRunLocally(ApiRequest apiRequest, EndpointTable.Endpoint endpoint) {
        return forward(apiRequest.http(), endpoint, "")
                .handle((apiResponse, forwardingFailure) -> {
                    if (forwardingFailure == null
                            && !ACCESS_DENIED.contains(apiResponse.response().status())) {
                        return CompletableFuture.completedStage(apiResponse);
                    }
                    if (forwardingFailure == null) {
                        apiResponse.response().discardEntityBytes(system);
                    }
                    return run(apiRequest, endpoint);
                })
                .thenCompose(apiResponse -> apiResponse);
    }

    private boolean canForward(HttpRequest request) {
        return !LeaderProxy.wasForwarded(request)
                && leaderProxy.filter(LeaderProxy::knowsLeader).isPresent();
    }

    /** Any read can request the leader's view with {@code consistency=leader}. */
    private static boolean requestsLeaderConsistency(Optional<String> query) {
        return query.filter(text -> text.contains("consistency=leader")).isPresent();
    }

    private CompletionStage<ApiResponse> forward(
            HttpRequest request, EndpointTable.Endpoint endpoint, String requestId) {
        LeaderProxy proxy = leaderProxy.orElseThrow();
        // Forward the generated request ID, so that this node and the leader report the same ID.
        HttpRequest requestWithId =
                endpoint.isChange() && RequestIds.fromClient(request).isEmpty()
                        ? request.addHeader(RawHeader.create(RequestIds.HEADER, requestId))
                        : request;
        return proxy.forward(requestWithId, endpoint.isChange())
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        RequestBodies.discard(request, system);
                    }
                })
                .thenApply(ApiResponse::raw);
    }

    private CompletionStage<ApiResponse> run(ApiRequest request, EndpointTable.Endpoint endpoint) {
        // API v1 endpoints and all reads take their input from the path and the query only.
        boolean readsBody = endpoint.requiredMethod().isPresent() && endpoint.isChange();
        if (!readsBody) {
            RequestBodies.discard(request.http(), system);
        }
        try {
            boolean isLimitedToClusters = !request.permissions().hasOnAllClusters(Role.OPERATOR);
            if (isLimitedToClusters && RouteAccess.of(endpoint) == RouteAccess.SERVER_OPERATOR) {
                return namedServers
                        .requireOperator(request)
                        .whenComplete((done, denial) -> {
                            if (denial != null && readsBody) {
                                RequestBodies.discard(request.http(), system);
                            }
                        })
                        .thenCompose(done -> endpoint.handler().handle(request));
            }
            return endpoint.handler().handle(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
