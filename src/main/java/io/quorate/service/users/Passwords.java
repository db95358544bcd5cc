package io.quorate.service.users;

import io.quorate.model.Secret;
import io.quorate.model.users.UserDirectory;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks passwords. Hashing runs on one thread of its own, so it never blocks the caller and never uses more than one
 * core. Thread-safe.
 */
public final class Passwords {

    private static final Logger LOG = LoggerFactory.getLogger(Passwords.class);

    private static final int MAX_WAITING_CHECKS = 32;
    private static final int MAX_REMEMBERED_CHECKS = 1_000;
    private static final long BUSY_WAIT_SECONDS = 5;

    /**
     * One sign-in attempt.
     *
     * @param client the address that the rate limits apply to
     */
    public record Attempt(String user, Secret password, String client) {}

    private final SignInLimiter limiter;
    private final Executor hashingExecutor;
    private final Secret fingerprintKey = Secret.of(Secrets.randomHex(32));

    /** The running and the successful checks, by a keyed digest of the user, the hash and the password. */
    private final Map<String, CompletableFuture<Boolean>> checks = new LinkedHashMap<>();

    public Passwords(InstantSource clock) {
        this(clock, newHashingExecutor());
    }

    Passwords(InstantSource clock, Executor hashingExecutor) {
        this.limiter = new SignInLimiter(clock);
        this.hashingExecutor = hashingExecutor;
    }

    /** The thread ends when it is idle, so the executor needs no shutdown. */
    private static Executor newHashingExecutor() {
        return new ThreadPoolExecutor(
                0, 1, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING_CHECKS), task -> {
                    Thread thread = new Thread(task, "quorate-passwords");
                    thread.setDaemon(true);
                    return thread;
                });
    }

    /**
     * Checks the attempt against an account whose password is configured in plain text. A mismatch is not counted as a
     * failure, so pass the attempt to {@link #checkOrRecall} next.
     *
     * @throws TooManySignIns if a rate limit is reached
     */
    public boolean matchesAccount(Attempt attempt, String user, Secret password) {
        limiter.requireBelowLimit(attempt.user(), attempt.client());
        return !password.isEmpty()
                && attempt.user().equals(user)
                && attempt.password().equals(password);
    }

    /**
     * Like {@link #check}, but remembers a correct password, because Basic authentication sends it with every request.
     */
    public synchronized CompletionStage<Boolean> checkOrRecall(Attempt attempt, UserDirectory directory) {
        // The limit also applies to a remembered password. Otherwise a blocked client could go on guessing.
        limiter.requireBelowLimit(attempt.user(), attempt.client());
        String hash = directory
                .passwordHashes()
                .getOrDefault(attempt.user(), Secret.NONE)
                .reveal();
        String fingerprint = Secrets.sign(
                fingerprintKey,
                Secrets.digest(attempt.user()) + hash + " " + attempt.password().reveal());
        CompletableFuture<Boolean> knownCheck = checks.get(fingerprint);
        if (knownCheck != null) {
            return knownCheck;
        }
        CompletableFuture<Boolean> newCheck = check(attempt, directory).toCompletableFuture();
        checks.put(fingerprint, newCheck);
        if (checks.size() > MAX_REMEMBERED_CHECKS) {
            checks.remove(checks.keySet().iterator().next());
        }
        return newCheck.whenComplete((isCorrect, failure) -> {
            if (failure != null || !isCorrect) {
                forget(fingerprint);
            }
        });
    }

    private synchronized void forget(String fingerprint) {
        checks.remove(fingerprint);
    }

    /**
     * Whether the password of the local user is correct. Completes on the hashing thread.
     *
     * @throws TooManySignIns if a rate limit is reached, or if too many checks are waiting
     */
    public CompletionStage<Boolean> check(Attempt attempt, UserDirectory directory) {
        limiter.countAttempt(attempt.user(), attempt.client());
        try {
            return CompletableFuture.supplyAsync(() -> checkNow(attempt, directory), hashingExecutor);
        } catch (RejectedExecutionException queueIsFull) {
            throw new TooManySignIns("this node is busy checking other passwords", BUSY_WAIT_SECONDS);
        }
    }

    private boolean checkNow(Attempt attempt, UserDirectory directory) {
        Optional<Secret> ownHash =
                Optional.ofNullable(directory.passwordHashes().get(attempt.user()));
        // An unknown user is checked against another user's hash, so that the response time reveals no user names.
        boolean matches = ownHash.or(
                        () -> directory.passwordHashes().values().stream().findAny())
                .filter(hash -> PasswordHashes.matches(attempt.password().reveal(), hash.reveal()))
                .isPresent();
        if (matches && ownHash.isPresent()) {
            limiter.recordSuccess(attempt.user(), attempt.client());
            return true;
        }
        // An unknown name is not logged, because it may be a password that was typed into the wrong field.
        LOG.warn(
                "Sign-in failed [user={}, client={}]",
                ownHash.isPresent() ? attempt.user() : "(not a local user)",
                attempt.client());
        return false;
    }
}
