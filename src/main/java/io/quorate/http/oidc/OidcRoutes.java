package io.quorate.http.oidc;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.scaladsl.model.IllegalUriException;
import io.quorate.http.OidcSettings;
import io.quorate.http.auth.SignIn;
import io.quorate.http.oidc.SignInFailure.Reason;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.UserDirectory;
import io.quorate.service.Failures;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Serves {@code /auth/oidc/login}, which sends the browser to the provider, and {@code /auth/oidc/callback}, which
 * starts a session. Neither route needs credentials. Every failure redirects to the web UI with a {@code signInError}.
 */
public final class OidcRoutes {

    /** Marks a login request that was already redirected to the callback's host. */
    private static final String REDIRECTED = "redirected";

    private final OidcSettings settings;
    private final String urlPrefix;
    private final SignIn signIn;
    private final InstantSource clock;
    private final LoginCookies cookies;
    private final ProviderCalls provider;
    private final SignInLog signInLog;

    /** Does no I/O, so a provider that is down does not delay the node's start. */
    public OidcRoutes(
            OidcSettings settings, String urlPrefix, SignIn signIn, Executor blockingExecutor, InstantSource clock) {
        this.settings = settings;
        this.urlPrefix = urlPrefix;
        this.signIn = signIn;
        this.clock = clock;
        this.cookies = new LoginCookies(settings.isHttps());
        this.provider = new ProviderCalls(settings, blockingExecutor);
        this.signInLog = new SignInLog(clock);
    }

    /** @param path the request's path, including any URL prefix */
    public boolean serves(String path) {
        return path.equals(urlPrefix + OidcSettings.LOGIN_PATH) || path.equals(urlPrefix + OidcSettings.CALLBACK_PATH);
    }

    /** The result never completes exceptionally. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.method().equals(HttpMethods.GET)) {
            return CompletableFuture.completedFuture(
                    HttpResponse.create().withStatus(405).addHeader(RawHeader.create("Allow", "GET")));
        }
        return request.getUri().getPathString().endsWith(OidcSettings.LOGIN_PATH) ? login(request) : callback(request);
    }

    private CompletionStage<HttpResponse> login(HttpRequest request) {
        LoginAttempt attempt = LoginAttempt.start(parameter(request, "return").orElse(""), clock.instant());
        // The cookie must be set by the host that receives the callback. A proxy may replace the Host header, so the
        // browser is redirected at most once.
        if (!isOnCallbackHost(request) && parameter(request, REDIRECTED).isEmpty()) {
            return CompletableFuture.completedFuture(redirect(
                    withoutCallbackPath(settings.redirectUrl().toString()) + OidcSettings.LOGIN_PATH + "?" + REDIRECTED
                            + "=true&return=" + URLEncoder.encode(attempt.fragment(), StandardCharsets.UTF_8)));
        }
        return provider.call(oidc -> oidc.authorizationUrl(attempt))
                .thenApply(url -> redirect(url.toASCIIString()).addHeader(cookies.store(attempt)))
                .exceptionally(failure -> failed(failure, attempt.fragment()));
    }

    private boolean isOnCallbackHost(HttpRequest request) {
        return request.getUri()
                .getHost()
                .address()
                .equalsIgnoreCase(settings.redirectUrl().getHost());
    }

    private CompletionStage<HttpResponse> callback(HttpRequest request) {
        Optional<LoginAttempt> found = parameter(request, "state")
                .flatMap(state -> cookies.find(request, state))
                .filter(attempt -> !attempt.isExpired(clock.instant()));
        if (found.isEmpty()) {
            SignInFailure failure = new SignInFailure(
                    Reason.INVALID_STATE,
                    "the callback matches no sign-in that this browser began in the last "
                            + LoginAttempt.LIFETIME.toMinutes() + " minutes. If this happens every time, check that"
                            + " the browser accepts cookies and that the nodes' clocks agree");
            return CompletableFuture.completedFuture(failed(failure, ""));
        }
        LoginAttempt attempt = found.get();
        return identify(request, attempt)
                .thenCompose(identified -> startSession(identified, request))
                .thenApply(sessionCookie -> redirectToWebUi("", attempt.fragment())
                        .addHeader(RawHeader.create("Set-Cookie", sessionCookie)))
                .exceptionally(failure -> failed(failure, attempt.fragment()))
                .thenApply(response -> response.addHeader(cookies.delete(attempt)));
    }

    private record Identified(NamedUser user, boolean areGroupsOmitted) {}

    private CompletionStage<Identified> identify(HttpRequest request, LoginAttempt attempt) {
        Optional<String> error = parameter(request, "error");
        Optional<String> code = parameter(request, "code");
        if (error.isPresent() || code.isEmpty()) {
            return CompletableFuture.failedFuture(SignInFailure.ofOAuthError(error.orElse("")));
        }
        return provider.call(oidc -> {
            UserClaims claims = oidc.authenticate(attempt, code.get(), parameter(request, "iss"));
            NamedUser user = new NamedUser(
                    settings.issuer(),
                    claims.subject(),
                    claims.name(settings.nameClaim()),
                    claims.groups(settings.groupsClaim()));
            return new Identified(user, claims.omitsGroups(settings.groupsClaim()));
        });
    }

    private CompletionStage<String> startSession(Identified identified, HttpRequest request) {
        NamedUser user = identified.user();
        return signIn.startSession(user, request)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(new SignInFailure(
                        Reason.UNAVAILABLE,
                        "the session of " + user.name() + " cannot be stored: " + Failures.messageOf(failure))))
                .thenCompose(sessionCookie -> sessionCookie
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.failedFuture(noRole(identified))));
    }

    private SignInFailure noRole(Identified identified) {
        NamedUser user = identified.user();
        String remedy;
        if (identified.areGroupsOmitted()) {
            remedy = "the provider left the groups out of the token, as Entra ID does for a user with more than 200;"
                    + " let it send only the groups that are assigned to the application, or add "
                    + UserDirectory.PROVIDER_PREFIX + user.subject() + " to UserRoles";
        } else if (user.groups().isEmpty()) {
            remedy = "the provider sent no groups in the claim " + settings.groupsClaim()
                    + "; add the user to a group, let the provider put the claim into the ID token (Keycloak needs a mapper),"
                    + " or check OIDCGroupsClaim and OIDCScopes";
        } else {
            remedy = "give a role to one of the groups " + user.groups();
        }
        return new SignInFailure(
                Reason.NO_ROLE, user.name() + " (subject " + user.subject() + ") has no role: " + remedy);
    }

    private HttpResponse failed(Throwable thrown, String fragment) {
        SignInFailure failure = SignInFailure.of(thrown);
        signInLog.record(failure);
        return redirectToWebUi("?signInError=" + failure.reason().code(), fragment);
    }

    /** The request chooses only the fragment, so it cannot send the browser to another site. */
    private HttpResponse redirectToWebUi(String query, String fragment) {
        return redirect(withoutCallbackPath(settings.redirectUrl().getRawPath()) + "/" + query
                + (fragment.isEmpty() ? "" : "#" + fragment));
    }

    private static String withoutCallbackPath(String address) {
        return address.substring(0, address.length() - OidcSettings.CALLBACK_PATH.length());
    }

    private static HttpResponse redirect(String location) {
        return HttpResponse.create()
                .withStatus(302)
                .addHeader(RawHeader.create("Location", location))
                .addHeader(RawHeader.create("Cache-Control", "no-store"))
                .addHeader(RawHeader.create("Referrer-Policy", "no-referrer"));
    }

    /** Empty if the parameter is missing or blank, or the query is malformed. */
    private static Optional<String> parameter(HttpRequest request, String name) {
        try {
            return request.getUri()
                    .query(StandardCharsets.UTF_8, Uri.RELAXED)
                    .get(name)
                    .filter(value -> !value.isBlank());
        } catch (IllegalUriException e) {
            return Optional.empty();
        }
    }
}
