package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.LoginVerdict.State;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrialLoginTest {

    private final Instance server =
            Topologies.parse("db1").primary().flatMap(Member::instance).orElseThrow();
    private final Queue<Runnable> pendingLogins = new ArrayDeque<>();
    private Optional<ProbeFailure.Kind> failure = Optional.empty();
    private long nanoTime;
    private long sessionId = 1;
    private String account = "first";

    private final TrialLogin trial = new TrialLogin(
            _ -> {
                if (failure.isPresent()) {
                    throw new ServerException(new ProbeFailure(failure.get(), "no login", false), 0, new Exception());
                }
                return List.of();
            },
            pendingLogins::add,
            () -> nanoTime);

    private State probe() {
        return trial.verdict(server, sessionId, List.of(account)).state();
    }

    private State probeAfterLogin() {
        pendingLogins.remove().run();
        return probe();
    }

    @BeforeEach
    void logInOnce() {
        assertThat(probe()).isEqualTo(State.WORKS);
        assertThat(probeAfterLogin()).isEqualTo(State.WORKS);
        assertThat(pendingLogins).isEmpty();
    }

    @Test
    void aChangedAccountIsUnknownUntilALoginHasEnded() {
        account = "locked";
        failure = Optional.of(ProbeFailure.Kind.ACCESS_DENIED);
        assertThat(probe()).isEqualTo(State.UNKNOWN);
        assertThat(probeAfterLogin()).isEqualTo(State.FAILS);

        account = "unlocked";
        failure = Optional.empty();
        assertThat(probe()).isEqualTo(State.FAILS);
        assertThat(probeAfterLogin()).isEqualTo(State.WORKS);
    }

    @Test
    void oneTimeoutIsUnknownAndASecondFails() {
        failure = Optional.of(ProbeFailure.Kind.TIMEOUT);
        nanoTime += Duration.ofMinutes(6).toNanos();
        assertThat(probe()).isEqualTo(State.WORKS);
        assertThat(probeAfterLogin()).isEqualTo(State.UNKNOWN);

        nanoTime += Duration.ofSeconds(6).toNanos();
        assertThat(probe()).isEqualTo(State.UNKNOWN);
        assertThat(probeAfterLogin()).isEqualTo(State.FAILS);

        sessionId++;
        assertThat(probe()).isEqualTo(State.WORKS);
    }
}
