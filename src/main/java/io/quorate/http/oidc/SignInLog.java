package io.quorate.http.oidc;

import io.quorate.http.oidc.SignInFailure.Reason;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs failed sign-ins. Any caller can cause them, so each reason is logged at most once a second. */
final class SignInLog {

    private static final Logger LOG = LoggerFactory.getLogger(SignInLog.class);

    private final InstantSource clock;
    private final Map<Reason, Long> lastSecondByReason = new ConcurrentHashMap<>();

    SignInLog(InstantSource clock) {
        this.clock = clock;
    }

    void record(SignInFailure failure) {
        Long second = clock.instant().getEpochSecond();
        if (!second.equals(lastSecondByReason.put(failure.reason(), second))) {
            LOG.warn("Single sign-on failed ({}): {}", failure.reason().code(), failure.getMessage());
        }
    }
}
