package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import java.sql.SQLException;

/** Who last set a global variable. */
enum VariableSetter {
    THIS_ACCOUNT,
    ANOTHER_ACCOUNT,
    /** The variable has its value from the server's start, or the server keeps no record, as before MySQL 8.0 and on MariaDB. */
    UNKNOWN;

    private static final String IS_THIS_ACCOUNT = """
            SELECT SET_USER = SUBSTRING_INDEX(USER(), '@', 1) FROM performance_schema.variables_info
            WHERE VARIABLE_NAME IN ('%s') AND VARIABLE_SOURCE = 'DYNAMIC'
            ORDER BY SET_TIME DESC LIMIT 1
            """;

    /** @param names every name under which the value can be set; each has its own row */
    static VariableSetter of(Session session, String... names) throws SQLException {
        try {
            return Row.firstOf(session.query(IS_THIS_ACCOUNT.replace("%s", String.join("', '", names))))
                    .map(isThis -> isThis.equals("1") ? THIS_ACCOUNT : ANOTHER_ACCOUNT)
                    .orElse(UNKNOWN);
        } catch (SQLException e) {
            if (SqlErrors.isUnknownToServer(e) || SqlErrors.isAccessDenied(e)) {
                return UNKNOWN;
            }
            throw e;
        }
    }
}
