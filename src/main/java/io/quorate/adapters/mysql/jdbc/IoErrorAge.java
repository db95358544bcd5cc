package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Reads the age of a channel's I/O error. This needs MySQL 8.0 or later, which records the time in microseconds. MySQL
 * 5.7 records only seconds, and MariaDB records no time.
 */
final class IoErrorAge {
    private static final String AGE_IN_MICROSECONDS_QUERY =
            "SELECT CAST((UNIX_TIMESTAMP(NOW(6)) - UNIX_TIMESTAMP(last_error_timestamp)) * 1000000 AS SIGNED)"
                    + " FROM performance_schema.replication_connection_status WHERE last_error_number <> 0 AND channel_name = ";

    private IoErrorAge() {}

    static Optional<Duration> read(Session session, ServerVersion version, String channel) throws SQLException {
        if (version.isMariaDb() || !version.isAtLeast(8, 0, 2)) {
            return Optional.empty();
        }
        try {
            return Row.firstOf(session.query(AGE_IN_MICROSECONDS_QUERY + SqlText.quote(channel)))
                    .map(micros -> Duration.of(Long.parseLong(micros), ChronoUnit.MICROS))
                    .filter(age -> !age.isNegative());
        } catch (SQLException e) {
            if (SqlErrors.isAccessDenied(e) || SqlErrors.isUnknownToServer(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
