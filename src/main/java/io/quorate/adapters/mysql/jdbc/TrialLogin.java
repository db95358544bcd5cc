package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.connection.ConnectionGuard;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.LoginVerdict;
import io.quorate.model.Privileges;
import io.quorate.model.ProbeFailure;
import io.quorate.model.StalePasswords;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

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

    interface Login {
        /** Opens a connection, and returns its grants. */
        List<String> readGrants(Instance server) throws ServerException;
    }

    private final Login login;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private List<?> testedConditions = List.of();
    private long sessionId;
    private long dueAt;
    private boolean isRunning;
    private boolean hasFailed;
    private LoginVerdict verdict = LoginVerdict.WORKS;

    TrialLogin(ConnectionGuard probeGuard) {
        this(server -> readGrants(probeGuard, server), Thread::startVirtualThread, System::nanoTime);
    }

    TrialLogin(Login login, Executor executor, LongSupplier nanoTime) {
        this.login = login;
        this.executor = executor;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the latest result, and starts a login if one is due.
     *
     * @param probeSessionId a new ID proves that a login has just succeeded
     * @param conditions what a login depends on; a change makes one due
     */
    synchronized LoginVerdict verdict(Instance server, long probeSessionId, List<?> conditions) {
        // No login is tried with a password that is known to be wrong, because failures can lock the account.
        if (server.impairments()
                .stalePasswords()
                .filter(StalePasswords::isMonitoringStale)
                .isPresent()) {
            return LoginVerdict.fails("Quorate's password is not its account's password on " + server.key());
        }
        boolean hasChanged = !conditions.equals(testedConditions);
        if (probeSessionId != sessionId) {
            sessionId = probeSessionId;
            hasFailed = false;
            verdict = LoginVerdict.WORKS;
        } else if (hasChanged && verdict.equals(LoginVerdict.WORKS)) {
            verdict = LoginVerdict.unknown("Quorate's account or its TLS settings have just changed");
        }
        if (!isRunning && (hasChanged || nanoTime.getAsLong() - dueAt > 0)) {
            isRunning = true;
            testedConditions = conditions;
            executor.execute(() -> logIn(server));
        }
        return verdict;
    }

    private void logIn(Instance server) {
        try {
            finish(judge(login.readGrants(server), server), INTERVAL);
        } catch (ServerException e) {
            fail(e.failure());
        }
    }

    /** A binlog server has no grants. */
    private static List<String> readGrants(ConnectionGuard probeGuard, Instance server) throws ServerException {
        ConnectionGuard guard = probeGuard.withNewConnection();
        try {
            return guard.call(
                    TIMEOUT,
                    (connection, _) -> server.isBinlogServer()
                            ? List.<String>of()
                            : connection.query("SHOW GRANTS").stream()
                                    .flatMap(row -> row.first().stream())
                                    .toList());
        } finally {
            guard.close();
        }
    }

    /** An open session keeps the roles that were its account's default at its login. */
    private static LoginVerdict judge(List<String> grants, Instance server) {
        // The probe reports what its own session lacks.
        if (grants.isEmpty() || !server.impairments().missingPrivileges().isEmpty()) {
            return LoginVerdict.WORKS;
        }
        return Privileges.missingPrivileges(grants, server.version()).stream()
                .filter(privilege -> Privileges.isRequired(privilege, /* makesWritable= */ false))
                .findFirst()
                .map(privilege -> LoginVerdict.fails("a new session on " + server.key() + " lacks " + privilege))
                .orElse(LoginVerdict.WORKS);
    }

    /** One timeout or lost connection proves nothing, so the login fails only if the next one does too. */
    private synchronized void fail(ProbeFailure failure) {
        boolean isRefusal =
                failure.kind() == ProbeFailure.Kind.ACCESS_DENIED || failure.kind() == ProbeFailure.Kind.TLS;
        finish(
                isRefusal || hasFailed
                        ? LoginVerdict.fails(failure.message())
                        : LoginVerdict.unknown(failure.message()),
                isRefusal ? INTERVAL_AFTER_REFUSAL : INTERVAL_AFTER_FAILURE);
        hasFailed = true;
    }

    private synchronized void finish(LoginVerdict result, Duration untilNext) {
        verdict = result;
        hasFailed = false;
        dueAt = nanoTime.getAsLong() + untilNext.toNanos();
        isRunning = false;
    }
}
