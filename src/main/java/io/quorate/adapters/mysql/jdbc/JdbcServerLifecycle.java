package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.model.Privileges;
import io.quorate.model.ServerGrant;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

final class JdbcServerLifecycle implements ServerLifecycle.Writer {

    private static final String NOW = "SELECT UNIX_TIMESTAMP() AS now";
    private static final String UPTIME = "SHOW GLOBAL STATUS LIKE 'Uptime'";
    private static final int MAX_CLOCK_READINGS = 5;

    private final SessionRunner calls;

    JdbcServerLifecycle(SessionRunner calls) {
        this.calls = calls;
    }

    @Override
    public long startTime() throws ServerException {
        return calls.call(JdbcServerLifecycle::startTime);
    }

    /**
     * The server computes {@code Uptime} from its clock in whole seconds. The difference is exact only if the clock
     * shows the same second before and after.
     */
    private static long startTime(Session session) throws SQLException {
        for (int reading = 0; reading < MAX_CLOCK_READINGS; reading++) {
            List<List<Row>> results = session.queryAll(List.of(NOW, UPTIME, NOW));
            long now = number(results.get(0), "now");
            if (now == number(results.get(2), "now")) {
                return now - number(results.get(1), "value");
            }
        }
        throw new SQLException("the server answers too slowly to tell its start time");
    }

    static Duration uptime(Session session) throws SQLException {
        return Duration.ofSeconds(number(session.query(UPTIME), "value"));
    }

    private static long number(List<Row> rows, String column) throws SQLException {
        if (rows.isEmpty() || rows.get(0).number(column).isEmpty()) {
            throw new SQLException("the server reports no valid uptime; check its clock");
        }
        return rows.get(0).numberOrZero(column);
    }

    @Override
    public boolean mayRestart() throws ServerException {
        return calls.call(session -> Privileges.includes(
                session.query("SHOW GRANTS").stream()
                        .flatMap(row -> row.first().stream())
                        .toList(),
                ServerGrant.SHUTDOWN));
    }

    /** Both statements use one connection, which ends with the process. */
    @Override
    public void restartIfStartedAt(long startTime) throws ServerException {
        calls.call(session -> startTime(session) == startTime ? session.query("RESTART") : List.<Row>of());
    }

    /** The status is "Loading buffer pool(s) from FILE" or "Loaded N/M pages" until the load has ended or failed. */
    @Override
    public boolean isLoadingBufferPool() throws ServerException {
        return calls.call(session -> session.query("SHOW GLOBAL STATUS LIKE 'Innodb_buffer_pool_load_status'").stream()
                .map(row -> row.textOrEmpty("value"))
                .anyMatch(status -> status.startsWith("Loading buffer pool") || status.startsWith("Loaded ")));
    }
}
