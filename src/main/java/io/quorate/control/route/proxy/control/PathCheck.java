package io.quorate.control.route.proxy.control;

import io.quorate.adapters.mysql.IdentityReader;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.base.concurrent.Deadline;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Logs in through a proxy's writer address, as an application does, and checks that one given primary answers. The
 * logins run outside the proxy's queue, so that they cannot delay a failover. Thread-safe.
 */
final class PathCheck {

    /**
     * @param isProven whether applications cannot reach the primary; false if the path could not be checked
     * @param since when the check last had another result, or else when it was first tried
     */
    record Failure(String problem, boolean isProven, Instant since) {}

    /** Errors of a locked account. */
    private static final Set<Integer> ACCOUNT_LOCKED = Set.of(3955, 4151);

    private static final Duration INTERVAL = Duration.ofSeconds(4);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** If two listeners share a port, some logins reach the primary by chance. */
    private static final int LOGINS_AFTER_MISROUTE = 10;

    /** Refused logins must not lock the account or fill the server's log. */
    private static final Duration INTERVAL_AFTER_REFUSED_LOGIN = Duration.ofMinutes(10);

    private final ProxyContext context;
    private final InstanceKey address;
    private final InstanceKey primary;
    private final IdentityReader throughProxy;
    private final IdentityReader direct;

    private volatile Optional<Failure> failure = Optional.empty();
    private volatile boolean isRunning;
    private volatile Deadline nextLogin;

    // Used by the running check only.
    private Optional<String> primaryIdentity = Optional.empty();
    private Instant workedAt;

    private PathCheck(
            ProxyContext context,
            InstanceKey address,
            InstanceKey primary,
            IdentityReader throughProxy,
            IdentityReader direct) {
        this.context = context;
        this.address = address;
        this.primary = primary;
        this.throughProxy = throughProxy;
        this.direct = direct;
        this.nextLogin = context.tasks().deadline(Duration.ZERO);
        this.workedAt = context.tasks().instant();
    }

    static Optional<PathCheck> of(ProxyContext context, InstanceKey address, String comment, InstanceKey primary) {
        var gateways = context.services().gateways();
        return gateways.forIdentity(address, comment, primary, TIMEOUT)
                .flatMap(throughProxy -> gateways.forIdentity(primary, "", primary, TIMEOUT)
                        .map(direct -> new PathCheck(context, address, primary, throughProxy, direct)));
    }

    InstanceKey primary() {
        return primary;
    }

    /** Empty if the latest check reached the primary through the proxy, or no check has ended yet. */
    Optional<Failure> failure() {
        return failure;
    }

    /** Does not block. Must not be called concurrently. */
    void startIfDue() {
        if (!isRunning && nextLogin.isExpired()) {
            isRunning = true;
            context.tasks().execute(() -> {
                try {
                    run();
                } finally {
                    isRunning = false;
                }
            });
        }
    }

    private void run() {
        try {
            Verdict verdict = checkPath();
            boolean wasMisrouted = failure.filter(Failure::isProven).isPresent();
            for (int logins = 1; wasMisrouted && verdict.isAllowed() && logins < LOGINS_AFTER_MISROUTE; logins++) {
                verdict = checkPath();
            }
            if (verdict instanceof Verdict.Objection objection) {
                recordFailure(objection.reason(), /* isProven= */ true);
            } else {
                failure = Optional.empty();
                workedAt = context.tasks().instant();
                nextLogin = context.tasks().deadline(INTERVAL);
            }
        } catch (ServerException e) {
            recordFailure(
                    "cannot check which server answers at " + address + ": " + e.getMessage(), /* isProven= */ false);
            nextLogin = context.tasks().deadline(isRefusedLogin(e) ? INTERVAL_AFTER_REFUSED_LOGIN : INTERVAL);
        }
    }

    private void recordFailure(String problem, boolean isProven) {
        Instant since = failure.map(last -> last.isProven() == isProven
                        ? last.since()
                        : context.tasks().instant())
                .orElse(workedAt);
        failure = Optional.of(new Failure(problem, isProven, since));
    }

    /** A handshake that the driver gives up has no error number, and counts towards {@code max_connect_errors}. */
    private static boolean isRefusedLogin(ServerException error) {
        return switch (error.failure().kind()) {
            case ACCESS_DENIED, TLS -> true;
            case SERVER_ERROR -> error.errorNumber() == 0 || ACCOUNT_LOCKED.contains(error.errorNumber());
            case REFUSED, TIMEOUT, UNKNOWN_HOST, TOO_MANY_CONNECTIONS -> false;
        };
    }

    /** @throws ServerException if the logins prove nothing; its kind decides when to try again */
    private Verdict checkPath() throws ServerException {
        Optional<String> reached;
        String problem = "another server than the primary " + primary + " answers at " + address;
        try {
            reached = Optional.of(throughProxy.read());
        } catch (ServerException e) {
            if (SqlErrors.isHostRefused(e.errorNumber())) {
                return Verdict.refused("the server refuses all clients from the proxy's host: " + e.getMessage());
            }
            if (!e.failure().isUnreachable()) {
                throw e;
            }
            reached = Optional.empty();
            problem = "no server answers at " + address + ", although the primary " + primary + " is running";
        }
        if (reached.isEmpty() || !reached.equals(primaryIdentity)) {
            primaryIdentity = Optional.of(direct.read());
        }
        return reached.equals(primaryIdentity) ? Verdict.allowed() : Verdict.refused(problem);
    }
}
