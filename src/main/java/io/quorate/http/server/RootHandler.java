package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import io.quorate.http.ApiResponse;
import io.quorate.http.Caller;
import io.quorate.http.CrossSiteCheck;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.http.HttpsSettings;
import io.quorate.http.PathElements;
import io.quorate.http.RequestBodies;
import io.quorate.http.auth.AccessTokens;
import io.quorate.http.auth.Authenticator;
import io.quorate.http.auth.OrganizationalUnitCheck;
import io.quorate.http.auth.UnixGroups;
import io.quorate.http.auth.UserAuthenticator;
import io.quorate.http.hraftd.HraftdHandler;
import io.quorate.http.oidc.OidcRoutes;
import io.quorate.http.routing.ApiHandler;
import io.quorate.http.routing.ErrorFormat;
import io.quorate.http.routing.ProblemFormat;
import io.quorate.http.v1.Ham4dbDialect;
import io.quorate.http.v1.admin.HealthRoutes;
import io.quorate.http.v2.live.EventStream;
import io.quorate.model.users.Identity;
import io.quorate.service.Failures;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import io.quorate.service.users.TooManySignIns;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The entry point of every request. It authenticates the caller, strips the URL prefix, dispatches to the API or the
 * web UI's files, and compresses the response.
 */
public final class RootHandler {

    private final ActorSystem<?> system;
    private final HttpSettings settings;
    private final Ports ports;
    private final SharedResources sharedResources;
    private final Authenticator authenticator;
    private final CrossSiteCheck crossSiteCheck;
    private final HostCheck hostCheck;
    private final Executor requestExecutor;
    private final AccessTokens tokens;
    private final Optional<OidcRoutes> oidcRoutes;
    private final OrganizationalUnitCheck organizationalUnitCheck;
    private final ApiHandler apiHandler;
    private final StaticFiles staticFiles;
    private final HealthRoutes healthRoutes;
    private final MetricsPages metrics;

    public RootHandler(ActorSystem<?> system, HttpSettings settings, Ports ports, Telemetry telemetry) {
        this(system, settings, ports, SharedResources.of(system, settings, ports), telemetry);
    }

    private RootHandler(
            ActorSystem<?> system,
            HttpSettings settings,
            Ports ports,
            SharedResources sharedResources,
            Telemetry telemetry) {
        this.system = system;
        this.settings = settings;
        this.ports = ports;
        this.sharedResources = sharedResources;
        this.crossSiteCheck = new CrossSiteCheck(settings.transport().allowedOrigins());
        this.hostCheck = new HostCheck(settings.transport());
        this.requestExecutor = HttpThreads.requestExecutor(system);
        this.tokens = new AccessTokens(ports, settings);
        this.authenticator = new Authenticator(settings.authentication(), UnixGroups.SYSTEM, tokens);
        this.oidcRoutes = settings.authentication()
                .oidc()
                .map(oidc -> new OidcRoutes(
                        oidc,
                        settings.urlPrefix(),
                        sharedResources.users().sessions(),
                        HttpThreads.blockingExecutor(system),
                        ports.clock()));
        this.organizationalUnitCheck = new OrganizationalUnitCheck(
                settings.transport().listenerHttpsSettings().flatMap(HttpsSettings::organizationalUnits),
                settings.statusPath());
        this.apiHandler = new ApiHandler(
                ApiRoutes.table(system, ports, settings, sharedResources),
                system,
                ports,
                settings,
                sharedResources.leaderProxy());
        this.staticFiles = new StaticFiles(settings.urlPrefix());
        this.healthRoutes = new HealthRoutes(ports);
        this.metrics = new MetricsPages(telemetry, settings.urlPrefix());
    }

    public EventStream events() {
        return sharedResources.events();
    }

    /** Returns a handler with the new settings that keeps this handler's shared resources. */
    public RootHandler withSettings(HttpSettings newSettings) {
        sharedResources.events().updateSettings(newSettings);
        sharedResources.users().updateSettings(newSettings);
        return new RootHandler(system, newSettings, ports, sharedResources, metrics.telemetry());
    }

    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return metrics.handleAndTime(
                ports.discovery().monitorsServers() ? request : HraftdHandler.withPrefix(request), this::respond);
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request) {
        Optional<HttpResponse> hostRefusal = hostCheck.refusalResponse(request);
        if (hostRefusal.isPresent()) {
            return refuse(request, hostRefusal.get());
        }
        String path = request.getUri().getPathString();
        if (settings.authentication().hasNamedUsers()) {
            if (isLeaderCheck(request, path)) {
                return respond(request, path, Caller.ANONYMOUS);
            }
            return sharedResources
                    .users()
                    .authenticate(request)
                    .handle((credentials, failure) -> failure == null
                            ? respondToNamedUser(request, path, credentials)
                            : respondToUncheckedPassword(request, path, failure))
                    .thenCompose(response -> response);
        }
        Optional<Caller> caller = authenticator.caller(request);
        if (caller.isEmpty()) {
            return refuse(
                    request,
                    isV2(path)
                            ? ProblemFormat.withProblemBody(authenticator.unauthorizedResponse())
                            : authenticator.unauthorizedResponse());
        }
        return respond(request, path, caller.get());
    }

    private CompletionStage<HttpResponse> respondToNamedUser(
            HttpRequest request, String path, UserAuthenticator.Credentials credentials) {
        Optional<Identity> identity = credentials.identity();
        if (identity.isEmpty()) {
            return respondAnonymouslyOr(request, path, () -> ProblemFormat.notSignedIn(isV2(path)));
        }
        return respond(
                        request,
                        path,
                        Caller.of(identity.get(), settings.authentication().readOnly()))
                .thenApply(response -> endingWith(credentials, response));
    }

    private CompletionStage<HttpResponse> respondToUncheckedPassword(
            HttpRequest request, String path, Throwable failure) {
        return Failures.cause(failure) instanceof TooManySignIns tooMany
                ? respondAnonymouslyOr(request, path, () -> ProblemFormat.tooManySignIns(tooMany, isV2(path)))
                : CompletableFuture.failedFuture(failure);
    }

    /** Ends an event stream at its next event or heartbeat once the credentials are no longer valid. */
    private static HttpResponse endingWith(UserAuthenticator.Credentials credentials, HttpResponse response) {
        ContentType contentType = response.entity().getContentType();
        return contentType.mediaType().equals(MediaTypes.TEXT_EVENT_STREAM)
                ? response.withEntity(HttpEntities.createChunked(
                        contentType,
                        response.entity()
                                .getDataBytes()
                                .takeWhile(chunk -> credentials.identity().isPresent())))
                : response;
    }

    private CompletionStage<HttpResponse> respondAnonymouslyOr(
            HttpRequest request, String path, Supplier<ApiResponse> refusal) {
        return isPublic(request, path)
                ? respond(request, path, Caller.ANONYMOUS)
                : refuse(request, refusal.get().response());
    }

    /** Clients wait only a second for the answer, which is the same for all callers, so no password is hashed for it. */
    private boolean isLeaderCheck(HttpRequest request, String path) {
        return path.endsWith("leader-check") && isPublic(request, path);
    }

    /** Whether a node with named users serves the request without valid credentials. */
    private boolean isPublic(HttpRequest request, String path) {
        if (path.startsWith(HraftdHandler.PREFIX)) {
            return path.equals(HraftdHandler.HEALTH_PATH);
        }
        if (isStaticFile(path)
                || isCustomStatusPath(path)
                || oidcRoutesFor(path).isPresent()) {
            return true;
        }
        // A client that checks its token or password with GET /api/v2/session must learn that it is wrong.
        boolean checksCredentials = isV2(path)
                && request.method().equals(HttpMethods.GET)
                && request.getHeader("Authorization").isPresent();
        return !checksCredentials
                && apiPath(path)
                        .filter(elements -> apiHandler.isPublic(elements, request.method()))
                        .isPresent();
    }

    private Optional<OidcRoutes> oidcRoutesFor(String path) {
        return oidcRoutes.filter(routes -> routes.serves(path));
    }

    private boolean isV2(String path) {
        return path.startsWith(settings.urlPrefix() + "/api/v2/");
    }

    private CompletionStage<HttpResponse> refuse(HttpRequest request, HttpResponse response) {
        RequestBodies.discard(request, system);
        return CompletableFuture.completedFuture(response);
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request, String path, Caller caller) {
        Optional<HttpResponse> refusal =
                isStaticFile(path) ? Optional.empty() : organizationalUnitCheck.refusalResponse(request, path);
        if (refusal.isPresent()) {
            return refuse(request, refusal.get());
        }
        Optional<OidcRoutes> oidc = oidcRoutesFor(path);
        if (oidc.isPresent()) {
            RequestBodies.discard(request, system);
            return oidc.get().handle(request);
        }
        if (path.startsWith(HraftdHandler.PREFIX)) {
            return sharedResources.hraftdHandler().handle(request, path, caller, crossSiteCheck);
        }
        boolean acceptsGzip = request.getHeader("Accept-Encoding")
                .map(HttpHeader::value)
                .filter(acceptedEncodings -> acceptedEncodings.contains("gzip"))
                .isPresent();
        CompletableFuture<ApiResponse> apiResponse =
                route(request, path, caller).toCompletableFuture();
        if (!acceptsGzip) {
            return apiResponse.thenApply(ApiResponse::response);
        }
        // A response that is not ready yet may be completed by a Raft thread. Compress it on an HTTP thread, so that
        // Raft is not delayed.
        return apiResponse.isDone()
                ? apiResponse.thenApply(ApiResponse::compressed)
                : apiResponse.thenApplyAsync(ApiResponse::compressed, requestExecutor);
    }

    /**
     * Whether the path is a file of the web UI. These files are exempt from the client certificate check: they contain
     * no secrets, since the UI loads all its data from {@code /api/}.
     */
    private boolean isStaticFile(String path) {
        return path.startsWith(settings.urlPrefix() + "/web/")
                || path.equals(settings.urlPrefix() + "/")
                || path.equals(settings.urlPrefix());
    }

    private CompletionStage<ApiResponse> route(HttpRequest request, String path, Caller caller) {
        Optional<List<String>> apiPath = apiPath(path);
        if (apiPath.isPresent()) {
            CompletionStage<ApiResponse> apiResponse = apiHandler.handle(request, apiPath.get(), caller);
            List<String> pathElements = pathElements(path);
            if (Ham4dbDialect.matches(pathElements)) {
                return apiResponse.thenApply(Ham4dbDialect::forHam4dbClient);
            }
            return settings.transport().isHam4db() && pathElements.indexOf("v2") != 1
                    ? apiResponse.thenApply(Ham4dbDialect::forHam4dbAndQuorateClients)
                    : apiResponse;
        }
        RequestBodies.discard(request, system);
        return path.equals(settings.urlPrefix() + "/web/access-token")
                        && request.method().equals(HttpMethods.GET)
                        && !settings.authentication().hasNamedUsers()
                ? signIn(request, caller)
                : metrics.serve(request, path)
                        .filter(metricsResponse -> !isCustomStatusPath(path))
                        .orElseGet(() -> CompletableFuture.completedFuture(serveNonApiPath(request, path, caller)));
    }

    /** The decoded path elements after {@code /api/} or {@code /ham4db/api/}; empty for any other path. */
    private Optional<List<String>> apiPath(String path) {
        if (isCustomStatusPath(path) || !path.startsWith(settings.urlPrefix() + "/")) {
            return Optional.empty();
        }
        List<String> elements = pathElements(path);
        if (!elements.isEmpty() && elements.get(0).equals("api")) {
            return Optional.of(Ham4dbDialect.withoutDatabaseType(elements.subList(1, elements.size())));
        }
        return Ham4dbDialect.matches(elements) ? Optional.of(Ham4dbDialect.apiPath(elements)) : Optional.empty();
    }

    private CompletionStage<ApiResponse> signIn(HttpRequest request, Caller caller) {
        return crossSiteCheck.forbidsSignIn(request)
                ? CompletableFuture.completedFuture(ErrorFormat.ENVELOPE.crossSiteRefusal())
                : tokens.acquire(request, caller);
    }

    private ApiResponse serveNonApiPath(HttpRequest request, String path, Caller caller) {
        if (isCustomStatusPath(path)) {
            return healthRoutes.health(caller);
        }
        if (path.equals(settings.urlPrefix())) {
            return staticFiles.redirectToIndex();
        }
        if (path.startsWith(settings.urlPrefix() + "/debug/")) {
            return DebugPages.serve(request, path.substring(settings.urlPrefix().length()));
        }
        return path.startsWith(settings.urlPrefix() + "/")
                ? staticFiles.serve(request, pathElements(path))
                : ApiHandler.notFound();
    }

    private boolean isCustomStatusPath(String path) {
        return !settings.statusEndpoint().equals(HttpSettings.DEFAULT_STATUS_PATH)
                && path.equals(settings.statusEndpoint());
    }

    /** The decoded path elements after the URL prefix. */
    private List<String> pathElements(String path) {
        return PathElements.of(path.substring(settings.urlPrefix().length()));
    }
}
