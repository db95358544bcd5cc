package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Unusual global variables that every new session inherits. Unlike {@link io.quorate.demo.sandbox.UnusualGlobals}, they
 * set no timeouts, because timeouts would abort the soak's own waits and release its locks.
 */
final class SessionDefaults {

    private static final int NO_SUCH_THREAD = 1094;

    private static final Map<String, String> VALUES = Map.of(
            "autocommit", "0",
            "completion_type", "'CHAIN'",
            "sql_mode", "'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'",
            "sql_safe_updates", "1",
            "sql_select_limit", "1",
            "time_zone", "'+09:00'",
            "group_concat_max_len", "4");

    private SessionDefaults() {}

    /** Also disconnects the nodes, whose open sessions would keep the old values. */
    static void set(SandboxServer server) {
        assign(server, UnaryOperator.identity());
        Sql.query(server, "SELECT id FROM information_schema.processlist WHERE user = 'quorate'", row -> row.getLong(1))
                .forEach(sessionId -> kill(server, sessionId));
    }

    static void reset(SandboxServer server) {
        assign(server, value -> "DEFAULT");
    }

    private static void assign(SandboxServer server, UnaryOperator<String> valueMapper) {
        server.execute(VALUES.entrySet().stream()
                .map(entry -> "GLOBAL " + entry.getKey() + " = " + valueMapper.apply(entry.getValue()))
                .collect(Collectors.joining(", ", "SET ", "")));
    }

    private static void kill(SandboxServer server, long sessionId) {
        try {
            server.execute("KILL " + sessionId);
        } catch (SandboxException e) {
            if (!(e.getCause() instanceof SQLException cause && cause.getErrorCode() == NO_SUCH_THREAD)) {
                throw e;
            }
        }
    }
}
