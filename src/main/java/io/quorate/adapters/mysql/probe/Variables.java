package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The global variables that a probe reads. No server has all of them, and selecting a missing variable fails the whole
 * statement. So the available names are read first, and only those are selected.
 */
final class Variables {

    /** Contains both old and new names. If a server has both, the probe uses the first that it finds. */
    static final List<String> PROBED_VARIABLES = List.of(
            "hostname",
            "report_host",
            "server_id",
            "server_uuid",
            "read_only",
            "super_read_only",
            "event_scheduler",
            "log_bin",
            "log_replica_updates",
            "log_slave_updates",
            "binlog_format",
            "binlog_row_image",
            "gtid_mode",
            "gtid_executed",
            "gtid_purged",
            "gtid_current_pos",
            "gtid_binlog_pos",
            "gtid_binlog_state",
            "rpl_semi_sync_source_enabled",
            "rpl_semi_sync_source_timeout",
            "rpl_semi_sync_source_wait_for_replica_count",
            "rpl_semi_sync_source_wait_no_replica",
            "rpl_semi_sync_source_wait_point",
            "rpl_semi_sync_replica_enabled",
            "rpl_semi_sync_master_enabled",
            "rpl_semi_sync_master_timeout",
            "rpl_semi_sync_master_wait_for_slave_count",
            "rpl_semi_sync_master_wait_no_slave",
            "rpl_semi_sync_master_wait_point",
            "rpl_semi_sync_slave_enabled",
            "group_replication_group_name",
            "group_replication_single_primary_mode",
            "group_replication_view_change_uuid");

    /** The variables that are read just once per connection, because they change only with a restart. */
    private static final List<String> READ_ONCE_VARIABLES =
            List.of("performance_schema", "admin_address", "admin_port", "extra_port");

    private static final String NAMES_QUERY = Stream.of(PROBED_VARIABLES, SettingsReader.NAMES, READ_ONCE_VARIABLES)
            .flatMap(List::stream)
            .collect(Collectors.joining("', '", "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('", "')"));

    private Variables() {}

    /**
     * A statement that lists the names of the available variables in its first column. Values are read separately,
     * because the server truncates long values in this output.
     */
    static String namesStatement() {
        return NAMES_QUERY;
    }

    static Set<String> names(List<Row> rows) {
        Set<String> names = new TreeSet<>();
        rows.forEach(row -> row.first()
                .ifPresent(name -> names.add(name.toLowerCase(Locale.ROOT).intern())));
        return names;
    }

    /**
     * Selects these variables as one row. Omits an old name if the new one exists, since it would cause a deprecation
     * warning.
     */
    static String valuesStatement(Collection<String> names) {
        List<String> items = new ArrayList<>();
        for (String name : PROBED_VARIABLES) {
            boolean isSuperseded = name.equals("log_slave_updates") && names.contains("log_replica_updates");
            if (names.contains(name) && !isSuperseded) {
                items.add("@@global." + name + " AS " + name);
            }
        }
        SettingsReader.selectItem(names).ifPresent(items::add);
        // Interned, because the statement is cached for each server and is the same for most.
        return ("SELECT " + String.join(", ", items)).intern();
    }
}
