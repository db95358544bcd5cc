package io.quorate.jdbc;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads values of a session from its server, and writes them to another. A value is named by an SQL expression. */
final class SessionValues {

    static final String DATABASE = "DATABASE()";
    static final String ROLE = "CURRENT_ROLE()";
    static final String INSERT_ID = "LAST_INSERT_ID()";
    static final String ISOLATION = "@@transaction_isolation";
    static final String READ_ONLY = "@@transaction_read_only";
    static final String AUTOCOMMIT = "@@autocommit";
    static final String SQL_MODE = "@@sql_mode";
    static final List<String> CHARACTER_SETS =
            List.of("@@character_set_client", "@@character_set_results", "@@collation_connection");

    /** The server reports a change of these, also by a stored routine. Others, such as the last GTID, change too often. */
    static final List<String> TRACKED = List.of(
            "@@time_zone",
            "@@foreign_key_checks",
            "@@unique_checks",
            "@@sql_safe_updates",
            "@@group_concat_max_len",
            "@@div_precision_increment",
            "@@lc_time_names",
            "@@innodb_lock_wait_timeout");

    private static final String TIMESTAMP = "@@timestamp";
    private static final int UNKNOWN_VARIABLE = 1193;
    private static final int GLOBAL_VARIABLE = 1238;
    private static final int COLUMNS_PER_VALUE = 4;
    private static final int MAX_BYTES = 256 * 1024;

    /** @param literal has the value's type and collation, and means the same under every {@code sql_mode} */
    record Value(String literal, String text) {
        static final Value NULL = new Value("NULL", "");
    }

    private SessionValues() {}

    static String userVariable(String name) {
        return "@" + quote(name.toLowerCase(Locale.ROOT));
    }

    static boolean isUserVariable(String name) {
        return name.startsWith("@`");
    }

    static String quote(String identifier) {
        return "`" + identifier.replace("`", "``") + "`";
    }

    static String literal(String text) {
        return "_utf8mb4 X'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)) + "'";
    }

    /** Leaves out the variables that the session does not have. Fails if a value is too large to keep. */
    static Map<String, Value> read(Link link, Collection<String> names) throws SQLException {
        Map<String, Value> values = new LinkedHashMap<>();
        try {
            values.putAll(select(link, names));
        } catch (SQLException e) {
            if (e.getErrorCode() != UNKNOWN_VARIABLE && e.getErrorCode() != GLOBAL_VARIABLE) {
                throw e;
            }
            for (String name : names) {
                if (names.size() > 1) {
                    values.putAll(read(link, List.of(name)));
                } else if (name.equals(ISOLATION) || name.equals(READ_ONLY)) {
                    // Their names before MySQL 5.7.20 and MariaDB 11.1.
                    select(link, List.of(name.replace("transaction_", "tx_")))
                            .values()
                            .forEach(value -> values.put(name, value));
                }
            }
        }
        if (values.containsKey(TIMESTAMP) && !select(link, List.of(TIMESTAMP)).containsValue(values.get(TIMESTAMP))) {
            // The session's clock is running.
            values.put(TIMESTAMP, new Value("DEFAULT", ""));
        }
        return values;
    }

    private static Map<String, Value> select(Link link, Collection<String> names) throws SQLException {
        String columns = names.stream()
                .map(SessionValues::withScope)
                .map(name -> name + ", CAST(" + name + " AS BINARY), CHARSET(" + name + "), COLLATION(" + name + ")")
                .collect(Collectors.joining(", "));
        return link.select(columns, row -> {
            Map<String, Value> values = new LinkedHashMap<>();
            for (String name : names) {
                values.put(name, valueAt(row, 1 + values.size() * COLUMNS_PER_VALUE));
            }
            return values;
        });
    }

    private static String withScope(String name) {
        return name.startsWith("@@") ? "@@session." + name.substring(2) : name;
    }

    private static Value valueAt(ResultSet row, int column) throws SQLException {
        Object value = row.getObject(column);
        if (value == null) {
            return Value.NULL;
        }
        if (value instanceof Number || value instanceof Boolean) {
            return new Value(numberLiteral(value), value.toString());
        }
        byte[] bytes = row.getBytes(column + 1);
        if (bytes == null || bytes.length > MAX_BYTES) {
            throw new SQLException("Quorate: a variable is too large to keep", "22001");
        }
        return new Value(
                "_" + row.getString(column + 2) + " X'" + HexFormat.of().formatHex(bytes) + "' COLLATE "
                        + quote(row.getString(column + 3)),
                new String(bytes, StandardCharsets.UTF_8));
    }

    private static String numberLiteral(Object number) {
        String text = number.toString();
        if (number instanceof BigDecimal decimal) {
            return decimal.scale() > 0
                    ? decimal.toPlainString()
                    : "CAST(" + decimal.toPlainString() + " AS DECIMAL(65))";
        }
        if (number instanceof Double || number instanceof Float) {
            return text.contains("E") ? text : text + "E0";
        }
        return number instanceof BigInteger ? "CAST(" + text + " AS UNSIGNED)" : text;
    }

    /** For the database, see {@link StatementContext}. */
    static SessionSettings.Setting assignment(String name, Value value) {
        String text = value.text();
        return link -> link.execute(
                switch (name) {
                    case INSERT_ID -> "SET last_insert_id = " + value.literal();
                    case ISOLATION -> "SET SESSION TRANSACTION ISOLATION LEVEL " + text.replace('-', ' ');
                    case READ_ONLY ->
                        "SET SESSION TRANSACTION READ "
                                + (text.matches("0|false") && link.role == Link.Role.WRITER ? "WRITE" : "ONLY");
                    case ROLE -> "SET ROLE " + roles(text, link);
                    default -> "SET " + withScope(name) + " = " + value.literal();
                });
    }

    /** MySQL returns a list in SQL syntax, and MariaDB one bare name. */
    private static String roles(String text, Link link) {
        if (text.isEmpty()) {
            return "NONE";
        }
        return link.isMariaDbServer ? quote(text) : text;
    }
}
