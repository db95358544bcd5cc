package io.quorate.http.auth;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RegistrationChange.AcquireAccessToken;
import io.quorate.consensus.statemachine.RegistrationChange.GenerateAccessToken;
import io.quorate.consensus.statemachine.Registrations.AccessToken;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.Caller;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.CallerNames;
import io.quorate.service.Failures;
import io.quorate.service.api.v1.Envelope;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Implements token authentication. A caller with write access creates a token and passes its public part to a user.
 * Before the token expires, the user opens {@code /web/access-token} and receives a cookie with a secret. The
 * replicated log stores only the secret's digest.
 */
public final class AccessTokens {

    private static final String COOKIE = "access-token";

    private final ReplicatedLog log;
    private final InstantSource clock;
    private final HttpSettings settings;
    private final TokenGenerator tokenGenerator;
    private final Audit audit;
    private final Optional<LocalMember> localMember;

    public AccessTokens(Ports ports, HttpSettings settings) {
        this(ports.log(), ports.clock(), ports.audit(), ports.localMember(), settings);
    }

    public AccessTokens(
            ReplicatedLog log,
            InstantSource clock,
            Audit audit,
            Optional<LocalMember> localMember,
            HttpSettings settings) {
        this.log = log;
        this.clock = clock;
        this.audit = audit;
        this.localMember = localMember;
        this.settings = settings;
        this.tokenGenerator = new TokenGenerator(settings);
    }

    /** Builds a change that creates a token, for the caller to propose. A reentrant token can be used repeatedly. */
    public GenerateAccessToken newToken(String owner, boolean isReentrant) {
        if (owner.isEmpty() || owner.length() > TokenGenerator.MAX_OWNER_LENGTH) {
            throw new BadRequest(
                    "The owner of an access token must have 1 to " + TokenGenerator.MAX_OWNER_LENGTH + " characters");
        }
        return tokenGenerator.newToken(owner, isReentrant, clock.instant());
    }

    /** The owner of the request's access token; empty without a valid cookie. */
    Optional<String> owner(HttpRequest request) {
        return Cookies.values(request, COOKIE)
                .flatMap(value -> cookieOwner(value).stream())
                .findFirst();
    }

    private Optional<String> cookieOwner(String value) {
        int colon = value.indexOf(':');
        if (colon < 0) {
            return Optional.empty();
        }
        Map<String, AccessToken> tokensByPublicToken =
                log.state().registrations().accessTokens();
        return Optional.ofNullable(tokensByPublicToken.get(value.substring(0, colon)))
                .filter(token -> token.accepts(digest(value.substring(colon + 1)), clock.instant()))
                .map(AccessToken::owner);
    }

    /** Exchanges a token for a cookie and redirects to the web UI. A refusal has status 200, as in orchestrator. */
    public CompletionStage<ApiResponse> acquire(HttpRequest request, Caller caller) {
        String publicToken = new ApiRequest(request, Map.of(), caller, "").query("publicToken");
        String secret = tokenGenerator.newSecret();
        return catchUpIfUnknown(publicToken)
                .thenCompose(done -> exchange(
                        new AcquireAccessToken(publicToken, digest(secret), clock.instant()),
                        CallerNames.ofDirectRequest(request, caller)))
                .handle((outcome, failure) -> failure == null
                        ? signInResponse(outcome, publicToken, secret)
                        : refusalResponse("the access token cannot be exchanged now: " + Failures.messageOf(failure)));
    }

    /**
     * If the token is unknown here, waits until this node has caught up with the leader, because a follower may not
     * have applied a new token yet.
     */
    private CompletionStage<Void> catchUpIfUnknown(String publicToken) {
        return localMember.isEmpty()
                        || log.state().registrations().accessTokens().containsKey(publicToken)
                ? CompletableFuture.completedFuture(null)
                : localMember.get().nodeCluster().readBarrier();
    }

    /**
     * Exchanges the token for a secret. The change is first tried against the local state, and is proposed only if it
     * would succeed. This endpoint needs no write access, so without that check any caller could fill the Raft log
     * with invalid tokens.
     */
    private CompletionStage<Outcome> exchange(AcquireAccessToken change, String auditUser) {
        ReplicatedState state = log.state();
        AccessToken token = state.registrations().accessTokens().get(change.publicToken());
        Outcome predictedOutcome = change.applyTo(state).outcome();
        if (token == null || !(predictedOutcome instanceof Outcome.Done)) {
            return CompletableFuture.completedFuture(predictedOutcome);
        }
        return log.propose(change).thenApply(outcome -> {
            audit.record(
                    "acquire-access-token",
                    Optional.empty(),
                    auditUser,
                    outcome.fold(id -> "Signed in as " + token.owner(), reason -> "failed: " + reason));
            return outcome;
        });
    }

    private ApiResponse signInResponse(Outcome outcome, String publicToken, String secret) {
        return outcome.fold(
                id -> ApiResponse.raw(HttpResponse.create()
                        .withStatus(302)
                        .addHeader(RawHeader.create("Set-Cookie", cookie(publicToken + ":" + secret)))
                        .addHeader(RawHeader.create("Location", settings.urlPrefix() + "/"))),
                AccessTokens::refusalResponse);
    }

    private static ApiResponse refusalResponse(String reason) {
        return ApiResponse.withStatus(200, Envelope.error(reason));
    }

    /** The cookie is hidden from JavaScript and is not sent with cross-site requests. */
    private String cookie(String value) {
        boolean isEncrypted = settings.transport().listenerHttpsSettings().isPresent();
        return COOKIE + "=" + value + "; Path=/; HttpOnly; SameSite=Strict" + (isEncrypted ? "; Secure" : "");
    }

    private static String digest(String secret) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every JVM must provide it", e);
        }
    }
}
