package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.SemiSync;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the semi-sync state under the old or new variable names. The names depend on the loaded plugin:
 * {@code semisync_source} from 8.0.26, or the old {@code semisync_master}, which is built into MariaDB.
 */
final class SemiSyncReader {

    private SemiSyncReader() {}

    /** @param status rows of {@code SHOW GLOBAL STATUS} */
    static SemiSync read(Row variables, List<Row> status, int priority) {
        Row statusValues = asRow(status);
        boolean hasSourcePlugin = variables
                .text("rpl_semi_sync_source_enabled", "rpl_semi_sync_master_enabled")
                .isPresent();
        boolean hasReplicaPlugin = variables
                .text("rpl_semi_sync_replica_enabled", "rpl_semi_sync_slave_enabled")
                .isPresent();
        return new SemiSync(
                hasSourcePlugin && hasReplicaPlugin,
                isSourceEnabled(variables),
                statusValues.isYes("rpl_semi_sync_source_status", "rpl_semi_sync_master_status"),
                Duration.ofMillis(
                        variables.numberOrZero("rpl_semi_sync_source_timeout", "rpl_semi_sync_master_timeout")),
                requiredAckCount(variables, hasSourcePlugin),
                waitsWithoutReplicas(variables),
                (int) statusValues.numberOrZero("rpl_semi_sync_source_clients", "rpl_semi_sync_master_clients"),
                (int) statusValues.numberOrZero(
                        "rpl_semi_sync_source_wait_sessions", "rpl_semi_sync_master_wait_sessions"),
                variables.isYes("rpl_semi_sync_replica_enabled", "rpl_semi_sync_slave_enabled"),
                statusValues.isYes("rpl_semi_sync_replica_status", "rpl_semi_sync_slave_status"),
                priority,
                variables
                        .textOrEmpty("rpl_semi_sync_source_wait_point", "rpl_semi_sync_master_wait_point")
                        .equals("AFTER_SYNC"));
    }

    static boolean isSourceEnabled(Row variables) {
        return variables.isYes("rpl_semi_sync_source_enabled", "rpl_semi_sync_master_enabled");
    }

    /** MariaDB always waits for one replica and has no variable for the count. */
    private static int requiredAckCount(Row variables, boolean hasSourcePlugin) {
        return (int) variables
                .number("rpl_semi_sync_source_wait_for_replica_count", "rpl_semi_sync_master_wait_for_slave_count")
                .orElse(hasSourcePlugin ? 1 : 0);
    }

    /** True if the server lacks the variable, since ON is the default. */
    private static boolean waitsWithoutReplicas(Row variables) {
        String[] names = {"rpl_semi_sync_source_wait_no_replica", "rpl_semi_sync_master_wait_no_slave"};
        return variables.text(names).isEmpty() || variables.isYes(names);
    }

    private static Row asRow(List<Row> status) {
        Map<String, Integer> columns = new HashMap<>();
        String[] values = new String[status.size()];
        for (int i = 0; i < values.length; i++) {
            columns.put(status.get(i).textOrEmpty("variable_name").toLowerCase(Locale.ROOT), i);
            values[i] = status.get(i).textOrEmpty("value");
        }
        return new Row(columns, values);
    }
}
