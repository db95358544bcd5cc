package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import io.quorate.http.Answer;
import io.quorate.http.Bodies;
import io.quorate.http.Caller;
import io.quorate.http.CrossSite;
import io.quorate.http.Encryption;
import io.quorate.http.HttpThreads;
import io.quorate.http.PathElements;
import io.quorate.http.Settings;
import io.quorate.http.auth.AccessTokens;
import io.quorate.http.auth.Authenticator;
import io.quorate.http.auth.OrganizationalUnitCheck;
import io.quorate.http.auth.UnixGroups;
import io.quorate.http.hraftd.Hraftd;
import io.quorate.http.routing.ApiHandler;
import io.quorate.http.routing.ErrorFormat;
import io.quorate.http.routing.ProblemFormat;
import io.quorate.http.v1.Ham4db;
import io.quorate.http.v1.admin.HealthRoutes;
import io.quorate.http.v2.live.EventStream;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Where every request comes in: authentication, prefix, then the API or the files of the page, then compression. */
public final class RootHandler {

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Ports ports;
    private final SharedResources lasting;
    private final Authenticator gate;
    private final CrossSite crossSite;
    private final Executor threads;
    private final AccessTokens tokens;
    private final OrganizationalUnitCheck units;
    private final ApiHandler api;
    private final StaticFiles files;
    private final HealthRoutes health;
    private final MetricsPages metrics;

    public RootHandler(ActorSystem<?> system, Settings settings, Ports ports) {
        this(system, settings, ports, Telemetry.NONE);
    }

    RootHandler(ActorSystem<?> system, Settings settings, Ports ports, Telemetry telemetry) {
        this(system, settings, ports, SharedResources.of(system, settings, ports), telemetry);
    }

    private RootHandler(
            ActorSystem<?> system, Settings settings, Ports ports, SharedResources lasting, Telemetry telemetry) {
        this.system = system;
        this.settings = settings;
        this.ports = ports;
        this.lasting = lasting;
        this.crossSite = new CrossSite(settings.transport().allowedOrigins());
        this.threads = HttpThreads.requests(system);
        this.tokens = new AccessTokens(ports, settings);
        this.gate = new Authenticator(settings.authentication(), new UnixGroups(Path.of("/etc")), tokens);
        this.units = new OrganizationalUnitCheck(
                settings.transport().encryptionOfListener().flatMap(Encryption::units), settings.statusPath());
        this.api = new ApiHandler(
                ApiRoutes.table(system, ports, settings, lasting), system, ports, settings, lasting.toLeader());
        this.files = new StaticFiles(settings.urlPrefix());
        this.health = new HealthRoutes(ports);
        this.metrics = new MetricsPages(telemetry, settings.urlPrefix());
    }

    public EventStream events() {
        return lasting.events();
    }

    /** The same with other settings, for the requests that come from now on. */
    RootHandler goingBy(Settings changed) {
        lasting.events().goBy(changed);
        return new RootHandler(system, changed, ports, lasting, metrics.telemetry());
    }

    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return metrics.timed(ports.discovery().monitorsServers() ? request : Hraftd.withPrefix(request), this::respond);
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request) {
        Optional<Caller> caller = gate.caller(request);
        String path = request.getUri().getPathString();
        if (caller.isEmpty()) {
            Bodies.discard(request, system);
            boolean isNew = path.startsWith(settings.urlPrefix() + "/api/v2/");
            return CompletableFuture.completedFuture(isNew ? ProblemFormat.denied(gate.denied()) : gate.denied());
        }
        Optional<HttpResponse> refusal = isFile(path) ? Optional.empty() : units.refusal(request, path);
        if (refusal.isPresent()) {
            Bodies.discard(request, system);
            return CompletableFuture.completedFuture(refusal.get());
        }
        if (path.startsWith(Hraftd.PREFIX)) {
            return lasting.hraftd().handle(request, path, caller.get(), crossSite);
        }
        boolean gzip = request.getHeader("Accept-Encoding")
                .map(HttpHeader::value)
                .filter(accepted -> accepted.contains("gzip"))
                .isPresent();
        CompletableFuture<Answer> answer = answer(request, path, caller.get()).toCompletableFuture();
        if (!gzip) {
            return answer.thenApply(Answer::response);
        }
        // A pending answer may be completed by a Raft thread, which must not compress it.
        return answer.isDone()
                ? answer.thenApply(Answer::compressed)
                : answer.thenApplyAsync(Answer::compressed, threads);
    }

    /** Of the page: nothing in it is a secret, and it asks for everything else under {@code /api/}. */
    private boolean isFile(String path) {
        return path.startsWith(settings.urlPrefix() + "/web/")
                || path.equals(settings.urlPrefix() + "/")
                || path.equals(settings.urlPrefix());
    }

    private CompletionStage<Answer> answer(HttpRequest request, String path, Caller caller) {
        if (!isOwnStatus(path) && path.startsWith(settings.urlPrefix() + "/")) {
            List<String> elements = elements(path);
            if (!elements.isEmpty() && elements.get(0).equals("api")) {
                CompletionStage<Answer> answer =
                        api.handle(request, Ham4db.untyped(elements.subList(1, elements.size())), caller);
                return settings.transport().isHam4db() && elements.indexOf("v2") != 1
                        ? answer.thenApply(Ham4db::forBothClients)
                        : answer;
            }
            if (Ham4db.isMeant(elements)) {
                return api.handle(request, Ham4db.after(elements), caller).thenApply(Ham4db::answer);
            }
        }
        Bodies.discard(request, system);
        return path.equals(settings.urlPrefix() + "/web/access-token")
                        && request.method().equals(HttpMethods.GET)
                ? signIn(request, caller)
                : metrics.serve(request, path)
                        .filter(found -> !isOwnStatus(path))
                        .orElseGet(() -> CompletableFuture.completedFuture(page(request, path)));
    }

    private CompletionStage<Answer> signIn(HttpRequest request, Caller caller) {
        return crossSite.forbidsSignIn(request)
                ? CompletableFuture.completedFuture(ErrorFormat.ENVELOPE.crossSite())
                : tokens.acquire(request, caller);
    }

    private Answer page(HttpRequest request, String path) {
        if (isOwnStatus(path)) {
            return health.health();
        }
        if (path.equals(settings.urlPrefix())) {
            return files.toStart();
        }
        if (path.startsWith(settings.urlPrefix() + "/debug/")) {
            return DebugPages.serve(request, path.substring(settings.urlPrefix().length()));
        }
        return path.startsWith(settings.urlPrefix() + "/")
                ? files.serve(request, elements(path))
                : ApiHandler.notFound();
    }

    private boolean isOwnStatus(String path) {
        return !settings.statusEndpoint().equals(Settings.STATUS) && path.equals(settings.statusEndpoint());
    }

    /** Those after the prefix. */
    private List<String> elements(String path) {
        return PathElements.of(path.substring(settings.urlPrefix().length()));
    }
}
