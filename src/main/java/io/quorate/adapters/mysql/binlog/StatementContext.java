package io.quorate.adapters.mysql.binlog;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The session settings that a logged statement ran with, from the status variables of its event. Source: MySQL,
 * {@code Query_event} in {@code statement_events.h}; MariaDB, {@code log_event.h}.
 */
final class StatementContext {

    private static final int FLAGS2 = 0;
    private static final int SQL_MODE = 1;
    private static final int AUTO_INCREMENT = 3;
    private static final int CHARSET = 4;
    private static final int TIME_ZONE = 5;
    private static final int CATALOG = 6;
    private static final int LC_TIME_NAMES = 7;
    private static final int DATABASE_CHARSET = 8;
    private static final int TABLE_MAP_FOR_UPDATE = 9;
    private static final int SOURCE_DATA_WRITTEN = 10;
    private static final int INVOKER = 11;
    private static final int UPDATED_SCHEMAS = 12;
    private static final int MICROSECONDS = 13;
    private static final int EXPLICIT_DEFAULTS_FOR_TIMESTAMP = 16;
    private static final int DDL_XID = 17;
    private static final int DEFAULT_COLLATION_FOR_UTF8MB4 = 18;
    private static final int MARIADB_MICROSECONDS = 128;

    private static final int AUTO_IS_NULL_FLAG = 1 << 14;
    private static final int MARIADB_NO_CHECK_CONSTRAINTS_FLAG = 1 << 15;
    private static final int MARIADB_EXPLICIT_DEFAULTS_FLAG = 1 << 24;
    private static final int NO_FOREIGN_KEY_CHECKS_FLAG = 1 << 26;
    private static final int RELAXED_UNIQUE_CHECKS_FLAG = 1 << 27;
    private static final long NO_BACKSLASH_ESCAPES_MODE = 1 << 20;
    private static final int MARIADB_NO_PAD_OFFSET = 1024;
    private static final int TOO_MANY_SCHEMAS = 254;
    private static final int UTF8MB4_GENERAL_CI = 45;

    private final Map<String, Object> variables = new LinkedHashMap<>();
    private final boolean isMariaDb;
    private final long seconds;
    private String versionedVariables = "";
    private int microseconds;
    private boolean isClientUtf8;
    private boolean hasBackslashEscapes = true;
    private boolean usesInvoker;

    StatementContext(QueryEvent query, boolean isMariaDb) {
        this.isMariaDb = isMariaDb;
        seconds = query.event().timestamp().getEpochSecond();
        // The server omits these when they have their standard values, or are not used.
        variables.put("auto_increment_increment", 1);
        variables.put("auto_increment_offset", 1);
        variables.put("lc_time_names", 0);
        if (query.event().isThreadSpecific()) {
            variables.put("pseudo_thread_id", query.threadId());
        }
        ByteBuffer status = query.statusVariables();
        while (status.hasRemaining()) {
            read(status.get() & 0xff, status);
        }
    }

    private void read(int code, ByteBuffer status) {
        switch (code) {
            case FLAGS2 -> {
                int flags = status.getInt();
                variables.put("sql_auto_is_null", (flags & AUTO_IS_NULL_FLAG) != 0);
                variables.put("foreign_key_checks", (flags & NO_FOREIGN_KEY_CHECKS_FLAG) == 0);
                variables.put("unique_checks", (flags & RELAXED_UNIQUE_CHECKS_FLAG) == 0);
                if (isMariaDb) {
                    variables.put("check_constraint_checks", (flags & MARIADB_NO_CHECK_CONSTRAINTS_FLAG) == 0);
                    versionedVariables = " /*M!101000 , explicit_defaults_for_timestamp = "
                            + ((flags & MARIADB_EXPLICIT_DEFAULTS_FLAG) != 0) + " */";
                }
            }
            case SQL_MODE -> {
                long mode = status.getLong();
                hasBackslashEscapes = (mode & NO_BACKSLASH_ESCAPES_MODE) == 0;
                variables.put("sql_mode", mode);
            }
            case AUTO_INCREMENT -> {
                variables.put("auto_increment_increment", readShort(status));
                variables.put("auto_increment_offset", readShort(status));
            }
            case CHARSET -> {
                int client = readShort(status);
                isClientUtf8 = isUtf8(client) || (isMariaDb && isUtf8OnMariaDb(client));
                // MariaDB does not accept the ID of every collation here.
                variables.put("character_set_client", isClientUtf8 && !isMariaDb ? client : UTF8MB4_GENERAL_CI);
                variables.put("collation_connection", readShort(status));
                variables.put("collation_server", readShort(status));
            }
            case TIME_ZONE -> variables.put("time_zone", "'" + readName(status).replace("'", "''") + "'");
            case CATALOG -> readName(status);
            case LC_TIME_NAMES -> variables.put("lc_time_names", readShort(status));
            case DATABASE_CHARSET -> status.getShort();
            case TABLE_MAP_FOR_UPDATE, DDL_XID -> status.getLong();
            case SOURCE_DATA_WRITTEN -> status.getInt();
            case INVOKER -> usesInvoker = !(readName(status) + readName(status)).isEmpty();
            case UPDATED_SCHEMAS -> skipSchemas(status);
            case MICROSECONDS, MARIADB_MICROSECONDS ->
                microseconds = readShort(status) | (status.get() & 0xff) << Short.SIZE;
            case EXPLICIT_DEFAULTS_FOR_TIMESTAMP -> variables.put("explicit_defaults_for_timestamp", status.get() != 0);
            case DEFAULT_COLLATION_FOR_UTF8MB4 -> variables.put("default_collation_for_utf8mb4", readShort(status));
            // The later variables do not affect rows. A replica also stops at the first code that it does not know.
            default -> status.position(status.limit());
        }
    }

    private static int readShort(ByteBuffer status) {
        return Short.toUnsignedInt(status.getShort());
    }

    private static String readName(ByteBuffer status) {
        return RawEvent.readLossyText(status, status.get() & 0xff);
    }

    private static void skipSchemas(ByteBuffer status) {
        int count = status.get() & 0xff;
        while (count > 0 && count != TOO_MANY_SCHEMAS) {
            if (status.get() == 0) {
                count--;
            }
        }
    }

    /** The IDs of the collations of {@code utf8mb3} and {@code utf8mb4}. */
    private static boolean isUtf8(int collation) {
        return switch (collation) {
            case 33, 45, 46, 76, 83 -> true;
            default -> (collation >= 192 && collation <= 247) || (collation >= 255 && collation <= 323);
        };
    }

    /** The language collations, those without padding, and those of UCA 14. */
    private static boolean isUtf8OnMariaDb(int collation) {
        return (collation >= 576 && collation <= 610)
                || (collation > MARIADB_NO_PAD_OFFSET && isUtf8(collation - MARIADB_NO_PAD_OFFSET))
                || (collation >= 2048 && collation < 2560);
    }

    boolean isClientUtf8() {
        return isClientUtf8;
    }

    boolean hasBackslashEscapes() {
        return hasBackslashEscapes;
    }

    /** Whether the server logged the account, to which {@code CURRENT_USER} in the statement then refers. */
    boolean usesInvoker() {
        return usesInvoker;
    }

    String setVariables() {
        return variables.entrySet().stream()
                .map(variable -> variable.getKey() + " = " + variable.getValue())
                .collect(Collectors.joining(", ", "SET SESSION ", versionedVariables));
    }

    String setTimestamp() {
        return "SET TIMESTAMP = " + seconds
                + (microseconds == 0 ? "" : String.format(Locale.ROOT, ".%06d", microseconds));
    }
}
