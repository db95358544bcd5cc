package io.quorate.sandbox;

import java.util.List;

/** Checksums of the servers' initial global variables, to detect whether a test left any of them changed. */
record GlobalVariableChecksums(List<String> checksums) {

    /** Variables that a server changes automatically, or that {@link ServerReset} sets before reuse. */
    private static final String IGNORED_VARIABLES =
            "'gtid_executed', 'gtid_purged', 'gtid_current_pos', 'gtid_binlog_pos',"
                    + " 'gtid_binlog_state', 'gtid_slave_pos', 'read_only', 'super_read_only', 'timestamp',"
                    + " 'innodb_buffer_pool_load_at_startup'";

    GlobalVariableChecksums {
        checksums = List.copyOf(checksums);
    }

    static GlobalVariableChecksums of(SandboxTopology servers) {
        return new GlobalVariableChecksums(servers.servers().stream()
                .map(GlobalVariableChecksums::checksumOf)
                .toList());
    }

    boolean matches(SandboxTopology servers) {
        return equals(of(servers));
    }

    private static String checksumOf(SandboxServer server) {
        String schema = server.distribution().isMariaDb() ? "information_schema" : "performance_schema";
        return server.queryOne("SELECT CONCAT(COUNT(*), ':', BIT_XOR(CRC32(CONCAT(variable_name, '=',"
                        + " COALESCE(variable_value, ''))))) FROM " + schema
                        + ".global_variables WHERE LOWER(variable_name) NOT IN (" + IGNORED_VARIABLES + ")")
                .orElseThrow();
    }
}
