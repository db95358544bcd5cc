package io.quorate.config;

import io.quorate.mysql.WriteProbeTable;
import io.quorate.settings.BackendKeys;
import io.quorate.settings.Key;
import io.quorate.settings.TopologyKeys;

/** Checks the backend settings, the write probe table and the MySQL client certificates. */
final class DatabaseChecks {

    private DatabaseChecks() {}

    static void check(Configuration c, Checks checks) {
        switch (c.get(BackendKeys.BACKEND_DB)) {
            case "sqlite" -> {
                if (c.get(BackendKeys.SQLITE3_DATA_FILE).isEmpty()) {
                    checks.error(
                            BackendKeys.SQLITE3_DATA_FILE,
                            "SQLite3DataFile is not set; BackendDB \"sqlite\" needs the name of a file, such as"
                                    + " \"/var/lib/quorate/quorate.db\"",
                            BackendKeys.BACKEND_DB);
                }
            }
            case "mysql" -> {}
            default ->
                checks.error(
                        BackendKeys.BACKEND_DB,
                        "BackendDB is \"" + c.get(BackendKeys.BACKEND_DB)
                                + "\"; expected \"sqlite\" (an embedded database)" + " or \"mysql\"");
        }
        if (WriteProbeTable.parse(c.get(TopologyKeys.WRITE_PROBE_TABLE)).isEmpty()) {
            checks.error(
                    TopologyKeys.WRITE_PROBE_TABLE,
                    "WriteProbeTable is \"" + c.get(TopologyKeys.WRITE_PROBE_TABLE)
                            + "\"; expected schema.table using only letters, digits, _ and $, such as"
                            + " \"quorate.write_probe\"");
        }
        requireBoth(
                TopologyKeys.MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE, TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE, c, checks);
        requireBoth(
                BackendKeys.MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE,
                BackendKeys.MYSQL_ORCHESTRATOR_SSL_CERT_FILE,
                c,
                checks);
    }

    private static void requireBoth(Key<String> key, Key<String> certificate, Configuration c, Checks checks) {
        if (c.get(key).isEmpty() != c.get(certificate).isEmpty()) {
            checks.error(
                    c.get(key).isEmpty() ? key : certificate,
                    "only one of " + key + " and " + certificate + " is set; a client certificate needs both",
                    key,
                    certificate);
        }
    }
}
