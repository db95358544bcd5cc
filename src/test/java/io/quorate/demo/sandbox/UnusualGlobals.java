package io.quorate.demo.sandbox;

import java.util.ArrayList;
import java.util.List;

/** Global defaults that a DBA may have chosen, and that every new session inherits. */
public final class UnusualGlobals {

    private static final List<String> COMMON_ASSIGNMENTS = List.of(
            "autocommit = 0",
            "completion_type = 'RELEASE'",
            "sql_select_limit = 1",
            "sql_safe_updates = 1",
            "sql_auto_is_null = 1",
            "sql_quote_show_create = 0",
            "unique_checks = 0",
            "foreign_key_checks = 0",
            "group_concat_max_len = 4",
            "wait_timeout = 1",
            "lock_wait_timeout = 1",
            "time_zone = '+09:30'",
            "default_storage_engine = MyISAM",
            "character_set_server = latin1",
            "character_set_client = latin1",
            "character_set_results = latin1",
            "init_connect = 'SET NAMES latin1, autocommit = 0, sql_select_limit = 1'");

    private UnusualGlobals() {}

    /** Sessions that are already open keep their settings. */
    public static void apply(SandboxServer server) {
        server.execute(assignments(server).stream()
                .map(assignment -> "SET GLOBAL " + assignment)
                .toArray(String[]::new));
    }

    /**
     * Like {@link #apply}, but adds two settings that keep the server's replication threads from starting.
     * {@link #undo} does not revert those two.
     */
    public static void applyWithReplicationBlockingSettings(SandboxServer server) {
        apply(server);
        server.execute("SET GLOBAL max_join_size = 1", "SET GLOBAL TRANSACTION READ ONLY");
    }

    public static void undo(SandboxServer server) {
        server.execute(assignments(server).stream()
                .map(assignment -> "SET GLOBAL " + assignment.substring(0, assignment.indexOf('=')) + "= DEFAULT")
                .toArray(String[]::new));
    }

    private static List<String> assignments(SandboxServer server) {
        List<String> assignments = new ArrayList<>(COMMON_ASSIGNMENTS);
        String modes = "ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH,HIGH_NOT_PRECEDENCE,ONLY_FULL_GROUP_BY";
        if (server.distribution().isMariaDb()) {
            assignments.addAll(List.of(
                    "sql_mode = '" + modes + ",ORACLE,EMPTY_STRING_IS_NULL'",
                    "max_statement_time = 0.5",
                    "idle_transaction_timeout = 1",
                    "tx_isolation = 'SERIALIZABLE'"));
        } else {
            assignments.addAll(List.of(
                    "sql_mode = '" + modes + "'",
                    "max_execution_time = 500",
                    "transaction_isolation = 'SERIALIZABLE'"));
            if (server.version() >= 80_013) {
                assignments.add("sql_require_primary_key = 1");
            }
        }
        return assignments;
    }
}
