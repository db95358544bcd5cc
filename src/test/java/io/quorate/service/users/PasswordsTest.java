package io.quorate.service.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.http.SampleUsers;
import io.quorate.model.Secret;
import io.quorate.model.users.UserDirectory;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PasswordsTest {

    private static final UserDirectory DIRECTORY = SampleUsers.DEFAULT.directory();
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

    private final Deque<Runnable> hashingTasks = new ArrayDeque<>();
    private final Passwords passwords = new Passwords(CLOCK, hashingTasks::add);

    private CompletableFuture<Boolean> check(String user, String password, String client) {
        return passwords
                .checkOrRecall(new Passwords.Attempt(user, Secret.of(password), client), DIRECTORY)
                .toCompletableFuture();
    }

    @Test
    void aCorrectPasswordIsHashedOnceAndNotOnTheCallersThread() {
        List<CompletableFuture<Boolean>> parallelChecks = Stream.generate(() -> check("admin", "admin-password", "a"))
                .limit(50)
                .toList();
        assertThat(parallelChecks).noneMatch(CompletableFuture::isDone);

        hashingTasks.remove().run();

        assertThat(parallelChecks).allMatch(check -> check.getNow(false));
        assertThat(check("admin", "admin-password", "b")).isCompletedWithValue(true);
        assertThat(hashingTasks).isEmpty();
    }

    @Test
    void anUnknownUserIsRefusedWithAnyUsersPassword() {
        for (String user : SampleUsers.DEFAULT.roles().keySet()) {
            CompletableFuture<Boolean> check = check("nobody", user + "-password", "a");
            hashingTasks.remove().run();
            assertThat(check).isCompletedWithValue(false);
        }
    }

    @Test
    void parallelGuessesCountBeforeTheyAreChecked() {
        for (int i = 0; i < SignInLimiter.MAX_FAILURES_PER_USER_AND_CLIENT; i++) {
            assertThat(check("admin", "guess" + i, "a")).isNotDone();
        }

        assertThatThrownBy(() -> check("admin", "one more", "a")).isInstanceOf(TooManySignIns.class);
        assertThat(check("admin", "admin-password", "another client")).isNotDone();
    }

    @Test
    void oneClientCannotTryManyUsers() {
        for (int i = 0; i < SignInLimiter.MAX_FAILURES_PER_CLIENT; i++) {
            assertThat(check("user" + i, "guess", "a")).isNotDone();
        }

        assertThatThrownBy(() -> check("admin", "guess", "a")).isInstanceOf(TooManySignIns.class);
    }

    @Test
    void aFullQueueAsksTheClientToWait() {
        Passwords busy = new Passwords(CLOCK, task -> {
            throw new RejectedExecutionException();
        });

        assertThatThrownBy(() -> busy.check(new Passwords.Attempt("admin", Secret.of("x"), "a"), DIRECTORY))
                .isInstanceOf(TooManySignIns.class);
    }

    @Test
    void theLimitersMemoryIsBounded() {
        SignInLimiter limiter = new SignInLimiter(CLOCK);

        IntStream.range(0, SignInLimiter.MAX_COUNTERS).forEach(i -> limiter.countAttempt("user", "client" + i));

        assertThat(limiter.counterCount()).isEqualTo(SignInLimiter.MAX_COUNTERS);
    }

    @Test
    void aPasswordIsNeverTruncated() {
        String longest = "x".repeat(72);
        String hash = PasswordHashes.hash(longest, 4);

        assertThat(PasswordHashes.isHash(hash)).isTrue();
        assertThat(PasswordHashes.matches(longest, hash)).isTrue();
        assertThat(PasswordHashes.matches(longest + "y", hash)).isFalse();
        assertThatThrownBy(() -> PasswordHashes.hash(longest + "y", 4)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> PasswordHashes.hash("", 4)).isInstanceOf(IllegalArgumentException.class);
    }
}
