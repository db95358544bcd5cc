package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.connection.ConnectionGuard;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.Privileges;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tests a new connection to a server, because the probe's open connection outlives a locked account, an expired
 * certificate or a firewall rule. The login runs in the background, so it never delays a probe. Thread-safe.
 */
final class TrialLogin {

    /** A TLS login costs as much CPU time as many probes. */
    private static final Duration INTERVAL = Duration.ofMinutes(5);

    /** Each refused login may count towards a limit that locks the account. */
    private static final Duration INTERVAL_AFTER_REFUSAL = Duration.ofMinutes(1);

    private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ConnectionGuard probeGuard;
    private List<?> testedConditions = List.of();
    private long sessionId;
    private long dueAt;
    private boolean isRunning;
    private boolean hasFailed;
    private Optional<String> obstacle = Optional.empty();

    TrialLogin(ConnectionGuard probeGuard) {
        this.probeGuard = probeGuard;
    }

    /**
     * Returns the latest result, and starts a login if one is due.
     *
     * @param probeSessionId a new ID proves that a login has just succeeded
     * @param conditions what a login depends on; a change makes one due
     */
    synchronized Optional<String> obstacle(Instance server, long probeSessionId, List<?> conditions) {
        if (probeSessionId != sessionId) {
            sessionId = probeSessionId;
            hasFailed = false;
            obstacle = Optional.empty();
        }
        if (!isRunning && (!conditions.equals(testedConditions) || System.nanoTime() - dueAt > 0)) {
            isRunning = true;
            testedConditions = conditions;
            Thread.startVirtualThread(() -> logIn(server));
        }
        return obstacle;
    }

    private void logIn(Instance server) {
        ConnectionGuard guard = probeGuard.withNewConnection();
        try {
            List<String> grants = guard.call(TIMEOUT, (connection, _) -> {
                // A binlog server has no grants.
                return server.isBinlogServer()
                        ? List.<String>of()
                        : connection.query("SHOW GRANTS").stream()
                                .flatMap(row -> row.first().stream())
                                .toList();
            });
            finish(missingPrivileges(grants, server), INTERVAL);
        } catch (ServerException e) {
            fail(e.failure());
        } finally {
            guard.close();
        }
    }

    /** An open session keeps the roles that were its account's default at its login. */
    private static Optional<String> missingPrivileges(List<String> grants, Instance server) {
        return grants.isEmpty() || !server.impairments().missingPrivileges().isEmpty()
                ? Optional.empty()
                : Privileges.missingPrivileges(grants, server.version()).stream()
                        .filter(privilege -> Privileges.isRequired(privilege, /* makesWritable= */ false))
                        .findFirst()
                        .map(privilege -> "a new session on " + server.key() + " lacks " + privilege);
    }

    /** One timeout or lost connection proves nothing, so it counts only if the next login fails too. */
    private synchronized void fail(ProbeFailure failure) {
        boolean isRefusal =
                failure.kind() == ProbeFailure.Kind.ACCESS_DENIED || failure.kind() == ProbeFailure.Kind.TLS;
        boolean isCertain = isRefusal || hasFailed;
        finish(
                isCertain ? Optional.of(failure.message()) : Optional.empty(),
                isRefusal ? INTERVAL_AFTER_REFUSAL : INTERVAL_AFTER_FAILURE);
        hasFailed = true;
    }

    private synchronized void finish(Optional<String> result, Duration untilNext) {
        obstacle = result;
        hasFailed = false;
        dueAt = System.nanoTime() + untilNext.toNanos();
        isRunning = false;
    }
}
