package io.quorate.http.auth;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import io.quorate.http.Authentication;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.model.Secret;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.UserDirectory;
import io.quorate.service.port.Ports;
import io.quorate.service.users.ApiTokens;
import io.quorate.service.users.Passwords;
import io.quorate.service.users.TooManySignIns;
import java.net.Inet6Address;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Identifies named users by their session cookie, API token or password. Outlives a configuration reload, because it
 * holds the rate limits and the local sign-outs.
 */
public final class UserAuthenticator {

    private static final String BEARER = "Bearer ";
    private static final long CATCH_UP_TIMEOUT_MILLIS = 500;

    /** Credentials that were accepted. */
    @FunctionalInterface
    public interface Credentials {

        /** Evaluated at each call. Empty once the credentials have expired, or were revoked or reconfigured. */
        Optional<Identity> identity();
    }

    private static final Credentials INVALID = Optional::empty;

    private final Ports ports;
    private final Passwords passwords;
    private final BrowserSessions sessions;
    private final Executor requestExecutor;
    private volatile HttpSettings settings;

    public UserAuthenticator(ActorSystem<?> system, HttpSettings settings, Ports ports) {
        this.ports = ports;
        this.settings = settings;
        this.passwords = new Passwords(ports.clock());
        this.sessions = new BrowserSessions(system, ports, () -> this.settings);
        this.requestExecutor = HttpThreads.requestExecutor(system);
    }

    public void updateSettings(HttpSettings newSettings) {
        settings = newSettings;
    }

    public BrowserSessions sessions() {
        return sessions;
    }

    /**
     * Uses the {@code Authorization} header if there is one, and otherwise the cookie. Completes at once or on an HTTP
     * thread. Fails with {@link TooManySignIns} if a password was not checked.
     */
    public CompletionStage<Credentials> authenticate(HttpRequest request) {
        Optional<String> authorization = request.getHeader("Authorization").map(HttpHeader::value);
        if (authorization.isEmpty()) {
            return CompletableFuture.completedFuture(() -> sessions.identity(request));
        }
        if (authorization.get().regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return authenticateToken(
                    authorization.get().substring(BEARER.length()).strip());
        }
        try {
            return BasicCredentials.of(request)
                    .map(basic ->
                            authenticateBasic(new Passwords.Attempt(basic.user(), basic.password(), clientOf(request))))
                    .orElseGet(() -> CompletableFuture.completedFuture(INVALID));
        } catch (TooManySignIns e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether the local user's password is correct. Completes on an HTTP thread. */
    public CompletionStage<Boolean> checkPassword(String user, Secret password, HttpRequest request) {
        return onRequestThread(passwords.check(new Passwords.Attempt(user, password, clientOf(request)), directory()));
    }

    private CompletionStage<Credentials> authenticateToken(String secret) {
        Credentials credentials = () -> tokens().authenticate(secret);
        if (ports.localMember().isEmpty() || !tokens().mayBeTooNew(secret)) {
            return CompletableFuture.completedFuture(credentials);
        }
        return ports.localMember()
                .get()
                .nodeCluster()
                .readBarrier()
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(null, CATCH_UP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .handleAsync((done, failure) -> credentials, requestExecutor);
    }

    private CompletionStage<Credentials> authenticateBasic(Passwords.Attempt attempt) {
        Authentication authentication = settings.authentication();
        if (passwords.matchesAccount(attempt, authentication.user(), Secret.of(authentication.password()))) {
            return CompletableFuture.completedFuture(() -> Optional.of(Identity.ofNodeAccount(attempt.user())));
        }
        Secret checkedHash = authentication.users().passwordHashes().getOrDefault(attempt.user(), Secret.NONE);
        Credentials credentials = () -> Optional.of(directory())
                .filter(current -> checkedHash.equals(current.passwordHashes().get(attempt.user())))
                .flatMap(current -> current.identityOf(NamedUser.local(attempt.user())));
        return onRequestThread(passwords.checkOrRecall(attempt, authentication.users()))
                .thenApply(isCorrect -> isCorrect ? credentials : INVALID);
    }

    /** Keeps the rest of the request off the hashing thread. */
    private <T> CompletionStage<T> onRequestThread(CompletionStage<T> stage) {
        return stage.toCompletableFuture().isDone() ? stage : stage.thenApplyAsync(result -> result, requestExecutor);
    }

    /** The address that the rate limits apply to. IPv6 counts by /64 network, because one host may own all of it. */
    private static String clientOf(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(RemoteAddress::getAddress)
                .map(address -> address instanceof Inet6Address
                        ? address.getHostAddress().replaceFirst("(:[^:]*){4}$", "::/64")
                        : address.getHostAddress())
                .orElse("local");
    }

    private ApiTokens tokens() {
        return ApiTokens.of(ports, directory());
    }

    private UserDirectory directory() {
        return settings.authentication().users();
    }
}
