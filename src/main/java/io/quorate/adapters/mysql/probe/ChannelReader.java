package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.resolve.PeerNames;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ChannelSecurity;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Converts rows of the replica status to channels. Whether columns have old names (Master, Slave) or new names (Source,
 * Replica) depends on the statement as well as the version. Source: {@code SHOW REPLICA STATUS} in the MySQL and
 * MariaDB manuals.
 */
final class ChannelReader {

    private static final List<String> FILTER_COLUMNS = List.of(
            "replicate_do_db",
            "replicate_ignore_db",
            "replicate_do_table",
            "replicate_ignore_table",
            "replicate_wild_do_table",
            "replicate_wild_ignore_table",
            "replicate_rewrite_db",
            "replicate_do_domain_ids",
            "replicate_ignore_domain_ids");

    private static final Comparator<ReplicationChannel> BY_NAME = Comparator.comparing(ReplicationChannel::name);

    private final PeerNames names;
    private final GtidCache gtidCache;
    private final WorkerErrors workerErrors;

    /** @param names resolves the source's host name */
    ChannelReader(PeerNames names, GtidCache gtidCache, WorkerErrors workerErrors) {
        this.workerErrors = workerErrors;
        this.names = names;
        this.gtidCache = gtidCache;
    }

    /** All channels, the default one first, the others by name. */
    List<ReplicationChannel> read(List<Row> rows) {
        List<ReplicationChannel> channels = new ArrayList<>(rows.size());
        for (Row row : rows) {
            if (!row.textOrEmpty("channel_name", "connection_name").equals(ChannelSettings.TRIAL_CHANNEL)) {
                channels.add(read(row));
            }
        }
        channels.sort(BY_NAME);
        return List.copyOf(channels);
    }

    ReplicationChannel read(Row row) {
        String name = row.textOrEmpty("channel_name", "connection_name");
        return new ReplicationChannel(
                name,
                source(row),
                row.textOrEmpty("source_uuid", "master_uuid"),
                row.textOrEmpty("source_user", "master_user"),
                parseThreadState(row.textOrEmpty("replica_io_running", "slave_io_running")),
                parseThreadState(row.textOrEmpty("replica_sql_running", "slave_sql_running")),
                error(row, "last_io_errno", "last_io_error"),
                ApplierErrors.withoutValues(workerErrors.explain(name, error(row, "last_sql_errno", "last_sql_error"))),
                BinlogCoordinates.binary(
                        row.textOrEmpty("source_log_file", "master_log_file"),
                        row.numberOrZero("read_source_log_pos", "read_master_log_pos")),
                BinlogCoordinates.binary(
                        row.textOrEmpty("relay_source_log_file", "relay_master_log_file"),
                        row.numberOrZero("exec_source_log_pos", "exec_master_log_pos")),
                BinlogCoordinates.relay(row.textOrEmpty("relay_log_file"), row.numberOrZero("relay_log_pos")),
                retrievedGtids(name, row),
                positioning(row),
                lag(row),
                Duration.ofSeconds(Math.max(0, row.numberOrZero("sql_delay"))),
                isFiltered(row),
                security(row),
                row.textOrEmpty("replica_io_state", "slave_io_state"),
                row.textOrEmpty("replica_sql_running_state", "slave_sql_running_state"));
    }

    /** The name of a detached source ({@code //host}) is not resolved. */
    private InstanceKey source(Row row) {
        InstanceKey reportedSource = new InstanceKey(
                row.textOrEmpty("source_host", "master_host"), (int) row.numberOrZero("source_port", "master_port"));
        boolean isConnected =
                parseThreadState(row.textOrEmpty("replica_io_running", "slave_io_running")) == ThreadState.RUNNING;
        return reportedSource.isValid()
                ? names.resolveSource(reportedSource, row.textOrEmpty("source_uuid", "master_uuid"), isConnected)
                : reportedSource;
    }

    private static ThreadState parseThreadState(String text) {
        return switch (text) {
            case "Yes" -> ThreadState.RUNNING;
            case "No", "" -> ThreadState.STOPPED;
            default -> ThreadState.CONNECTING;
        };
    }

    private static ReplicationError error(Row row, String numberColumn, String messageColumn) {
        ReplicationError error =
                new ReplicationError((int) row.numberOrZero(numberColumn), row.textOrEmpty(messageColumn));
        return error.isPresent() ? error : ReplicationError.NONE;
    }

    /** MariaDB reports the I/O thread's GTID position, which implies all earlier transactions. */
    private Optional<GtidSet> retrievedGtids(String channel, Row row) {
        Optional<String> oracleGtidSet = row.text("retrieved_gtid_set");
        if (oracleGtidSet.isPresent()) {
            return gtidCache.parse("retrieved/" + channel, oracleGtidSet.get());
        }
        return row.text("gtid_io_pos")
                .filter(text -> !text.isBlank())
                .flatMap(text -> gtidCache.parse("retrieved/" + channel, text));
    }

    private static Positioning positioning(Row row) {
        if (row.isYes("auto_position")) {
            return Positioning.ORACLE_GTID;
        }
        String usingGtid = row.text("using_gtid").orElse("No");
        return usingGtid.equalsIgnoreCase("No") ? Positioning.FILE_AND_POSITION : Positioning.MARIADB_GTID;
    }

    private static ReplicationLag lag(Row row) {
        return row.text("seconds_behind_source", "seconds_behind_master")
                .map(Row::parse)
                .filter(seconds -> seconds.isPresent())
                .map(seconds -> ReplicationLag.ofSeconds(seconds.getAsLong()))
                .orElse(ReplicationLag.UNKNOWN);
    }

    private static boolean isFiltered(Row row) {
        for (String filter : FILTER_COLUMNS) {
            if (!row.textOrEmpty(filter).isEmpty()) {
                return true;
            }
        }
        String ignoredIds = row.textOrEmpty("replicate_ignore_server_ids");
        return !ignoredIds.isEmpty()
                && List.of(ignoredIds.split(", *")).contains(row.textOrEmpty("source_server_id", "master_server_id"));
    }

    private static ChannelSecurity security(Row row) {
        return new ChannelSecurity(
                row.isYes("source_ssl_allowed", "master_ssl_allowed"),
                row.textOrEmpty("source_ssl_ca_file", "master_ssl_ca_file"),
                row.textOrEmpty("source_ssl_ca_path", "master_ssl_ca_path"),
                row.textOrEmpty("source_ssl_cert", "master_ssl_cert"),
                row.textOrEmpty("source_ssl_key", "master_ssl_key"),
                row.textOrEmpty("source_ssl_cipher", "master_ssl_cipher"),
                row.textOrEmpty("source_tls_version", "master_tls_version"),
                row.isYes("source_ssl_verify_server_cert", "master_ssl_verify_server_cert"),
                row.isYes("get_source_public_key", "get_master_public_key"),
                row.textOrEmpty("source_public_key_path", "master_public_key_path"));
    }
}
