package io.quorate.adapters.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class TlsBackoffTest {

    private static final InstanceKey KEY = new InstanceKey("db1", 3306);

    private final AtomicLong nowNanos = new AtomicLong();
    private final TlsBackoff backoff = new TlsBackoff(nowNanos::get);

    @Test
    void attemptsStayBoundedForAYearAndASuccessResetsTheBackoff() {
        int attempts = 0;
        for (long timeNanos = 1_000_000; timeNanos < Duration.ofDays(365).toNanos(); timeNanos += timeNanos / 100) {
            nowNanos.set(timeNanos);
            if (isAttemptAllowed()) {
                attempts++;
                backoff.recordFailure(KEY, "untrusted");
            }
        }
        assertThat(attempts).isBetween(50, 90);
        assertThat(isAttemptAllowed()).isFalse();

        backoff.recordSuccess(KEY);
        assertThat(isAttemptAllowed()).isTrue();
    }

    private boolean isAttemptAllowed() {
        try {
            backoff.check(KEY);
            return true;
        } catch (SSLException e) {
            return false;
        }
    }
}
