package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.DrillKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.TableName;
import io.quorate.model.jobs.DrillSchedule;
import java.util.List;

/** Checks the backend settings, the write probe table and the MySQL client certificates. */
final class DatabaseChecks {

    private DatabaseChecks() {}

    static void check(Configuration config, Checks checks) {
        switch (config.get(BackendKeys.BACKEND_DB)) {
            case "sqlite" -> {
                if (config.get(BackendKeys.SQLITE3_DATA_FILE).isEmpty()) {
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
                        "BackendDB is \"" + config.get(BackendKeys.BACKEND_DB)
                                + "\"; expected \"sqlite\" (an embedded database)" + " or \"mysql\"");
        }
        for (Key<String> table : List.of(TopologyKeys.WRITE_PROBE_TABLE, DrillKeys.TABLE)) {
            if (TableName.parse(config.get(table)).isEmpty()) {
                checks.error(
                        table,
                        table.name() + " is \"" + config.get(table)
                                + "\"; expected schema.table using only letters, digits, _ and $, such as \""
                                + table.defaultValue() + "\"");
            }
        }
        if (config.get(RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE)
                && config.get(TopologyKeys.WRITE_PROBE_SECONDS) == 0) {
            checks.error(
                    RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE,
                    "ReplacePrimaryThatCannotWrite needs the write probe, but WriteProbeSeconds is 0; remove one of the two keys",
                    TopologyKeys.WRITE_PROBE_SECONDS);
        }
        if (!DrillSchedule.isValid(config.get(DrillKeys.SCHEDULE))) {
            checks.error(
                    DrillKeys.SCHEDULE,
                    "DrillSchedule is \"" + config.get(DrillKeys.SCHEDULE) + "\"; expected " + DrillSchedule.SYNTAX);
        }
        requireBoth(
                TopologyKeys.MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE,
                TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE,
                config,
                checks);
        requireBoth(
                BackendKeys.MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE,
                BackendKeys.MYSQL_ORCHESTRATOR_SSL_CERT_FILE,
                config,
                checks);
    }

    private static void requireBoth(
            Key<String> privateKey, Key<String> certificate, Configuration config, Checks checks) {
        if (config.get(privateKey).isEmpty() != config.get(certificate).isEmpty()) {
            checks.error(
                    config.get(privateKey).isEmpty() ? privateKey : certificate,
                    "only one of " + privateKey + " and " + certificate + " is set; a client certificate needs both",
                    privateKey,
                    certificate);
        }
    }
}
