package io.quorate.app.node;

import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.model.Printable;
import io.quorate.model.WallTime;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.model.users.ApiToken;
import io.quorate.service.port.Ports;
import io.quorate.service.port.TokenUses.Use;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports the API tokens that clients send to this node and that expire soon. */
record TokenCheck(Ports ports) implements HealthCheck {

    private static final Duration WARNING_PERIOD = Duration.ofDays(30);

    /** A token with a short life is reported only in its last quarter. */
    private static final int LIFETIME_DIVISOR = 4;

    /** A token with a shorter life was made for one task, and is meant to expire. */
    private static final Duration MIN_LIFETIME = Duration.ofDays(7);

    /** Covers a weekly script. */
    private static final Duration IN_USE_FOR = Duration.ofDays(8);

    /** Short, because an expired token cannot be revoked to end the finding. */
    private static final Duration IN_USE_AFTER_EXPIRY_FOR = Duration.ofHours(1);

    private static final int MAX_LISTED = 5;

    @Override
    public Optional<HealthProblem> tick() {
        Instant now = ports.clock().instant();
        List<ApiToken> tokens = ports.tokenUses().retain(use -> isInUse(use, now)).stream()
                .map(Use::token)
                .filter(token -> expiresSoon(token, now))
                .sorted(Comparator.comparing(ApiToken::expiresAt).thenComparing(ApiToken::id))
                .toList();
        if (tokens.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new HealthProblem(
                Code.TOKEN_EXPIRING,
                tokens.stream()
                                .limit(MAX_LISTED)
                                .map(token -> describe(token, now))
                                .collect(Collectors.joining("; "))
                        + (tokens.size() > MAX_LISTED ? "; further tokens expire later" : "")));
    }

    private boolean isInUse(Use use, Instant now) {
        if (!use.token().isValidAt(now)) {
            return now.isBefore(use.at().plus(IN_USE_AFTER_EXPIRY_FOR));
        }
        boolean isRevoked = !ports.log()
                .state()
                .registrations()
                .userState()
                .apiTokens()
                .containsKey(use.token().id());
        return !isRevoked && now.isBefore(use.at().plus(IN_USE_FOR));
    }

    private static boolean expiresSoon(ApiToken token, Instant now) {
        Duration lifetime = Duration.between(token.createdAt(), token.expiresAt());
        Duration remaining = Duration.between(now, token.expiresAt());
        return lifetime.compareTo(MIN_LIFETIME) >= 0
                && remaining.compareTo(WARNING_PERIOD) < 0
                && remaining.compareTo(lifetime.dividedBy(LIFETIME_DIVISOR)) < 0;
    }

    private static String describe(ApiToken token, Instant now) {
        return Printable.escapeLine("the API token " + token.name() + " of "
                + token.owner().name() + " (ID " + token.id() + ")"
                + (token.isValidAt(now) ? " expires at " : " expired at ")
                + WallTime.of(token.expiresAt()).truncatedTo(ChronoUnit.MINUTES));
    }
}
