package io.quorate.http.auth;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.http.HttpSettings;
import io.quorate.http.OidcSettings;
import io.quorate.http.routing.CallerNames;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Permissions;
import io.quorate.model.users.UserDirectory;
import io.quorate.service.port.Ports;
import io.quorate.service.users.ApiTokens;
import io.quorate.service.users.UserSession;
import io.quorate.service.users.UserSessions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Sets, reads and clears the session cookie, and audits sign-ins and sign-outs. */
public final class BrowserSessions implements SignIn {

    private static final String COOKIE = "quorate-session";
    private static final Duration SIGN_OUT_RETRY_INTERVAL = Duration.ofSeconds(2);

    private final Ports ports;
    private final Supplier<HttpSettings> settings;
    private final UserSessions sessions;

    BrowserSessions(ActorSystem<?> system, Ports ports, Supplier<HttpSettings> settings) {
        this.ports = ports;
        this.settings = settings;
        this.sessions = new UserSessions(
                ports.log(),
                ports.clock(),
                task -> system.scheduler().scheduleOnce(SIGN_OUT_RETRY_INTERVAL, task, system.executionContext()));
    }

    @Override
    public CompletionStage<Optional<String>> startSession(NamedUser verifiedUser, HttpRequest request) {
        UserDirectory directory = directory();
        NamedUser user = directory.withoutUnusedGroups(verifiedUser);
        ApiTokens.of(ports, directory).updateOwner(user);
        Permissions permissions = directory.permissionsOf(user);
        if (permissions.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String method =
                user.isLocal() ? "with a password" : "through " + user.issuer() + " (subject " + user.subject() + ")";
        audit("sign-in", user, request, "Signed in " + method + " as " + permissions.describe());
        boolean isHttpsCallback = !user.isLocal()
                && settings.get()
                        .authentication()
                        .oidc()
                        .filter(OidcSettings::isHttps)
                        .isPresent();
        return CompletableFuture.completedFuture(Optional.of(
                cookie(sessions.start(user, directory), directory.sessionLifetime(), request, isHttpsCallback)));
    }

    /** Ends the request's session, if any, and returns the {@code Set-Cookie} value that clears the cookie. */
    public CompletionStage<String> endSession(HttpRequest request) {
        String clearedCookie = cookie("", Duration.ZERO, request, /* isHttpsCallback= */ false);
        Optional<UserSession> session = find(request);
        if (session.isEmpty()) {
            return CompletableFuture.completedFuture(clearedCookie);
        }
        audit("sign-out", session.get().user(), request, "Signed out");
        return sessions.end(session.get()).thenApply(done -> clearedCookie);
    }

    Optional<Identity> identity(HttpRequest request) {
        return find(request).flatMap(session -> directory().identityOf(session.user()));
    }

    private Optional<UserSession> find(HttpRequest request) {
        return Cookies.values(request, COOKIE)
                .flatMap(value -> sessions.find(value, directory()).stream())
                .findFirst();
    }

    /**
     * {@code SameSite=Strict} matters because a GET can make a change in API v1.
     *
     * @param isHttpsCallback whether the provider redirected the browser to an HTTPS address, perhaps of a proxy
     */
    private String cookie(String value, Duration lifetime, HttpRequest request, boolean isHttpsCallback) {
        HttpSettings current = settings.get();
        boolean isEncrypted = current.transport().listenerHttpsSettings().isPresent()
                || request.getHeader("X-Forwarded-Proto")
                        .filter(header -> header.value().equalsIgnoreCase("https"))
                        .isPresent()
                || request.getHeader("Origin")
                        .filter(header -> header.value().startsWith("https://"))
                        .isPresent()
                || isHttpsCallback;
        return COOKIE + "=" + value + "; Path=" + current.urlPrefix() + "/; Max-Age=" + lifetime.toSeconds()
                + "; HttpOnly; SameSite=Strict" + (isEncrypted ? "; Secure" : "");
    }

    private void audit(String type, NamedUser user, HttpRequest request, String message) {
        ports.audit().record(type, Optional.empty(), CallerNames.ofDirectRequest(request, user.name()), message);
    }

    private UserDirectory directory() {
        return settings.get().authentication().users();
    }
}
