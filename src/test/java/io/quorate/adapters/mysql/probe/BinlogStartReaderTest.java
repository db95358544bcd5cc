package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.BinlogStart;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class BinlogStartReaderTest {

    private static final ServerVersion MARIADB = ServerVersion.parse("11.4.5-MariaDB-log", "");

    private final BinlogStartReader reader = new BinlogStartReader();

    private final Session session = new Session() {
        @Override
        public List<Row> query(String sql) {
            return List.of(Row.of("event_type", "Gtid_list", "info", "[0-1-5]"));
        }

        @Override
        public List<List<Row>> queryAll(List<String> statements) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void streamBinlogEvents(String file, long position, Predicate<RawEvent> events) {
            throw new UnsupportedOperationException();
        }
    };

    /** Simulates one probe and returns the file name of the {@link BinlogStart} that the reader reports. */
    private Optional<String> readStartFile(String currentFile, boolean isReadOnlyReplica) throws SQLException {
        Map<ProbeQuery, List<Row>> results = Map.of(
                ProbeQuery.VARIABLES, List.of(Row.of("read_only", isReadOnlyReplica ? "ON" : "OFF")),
                ProbeQuery.BINLOG_POSITION, List.of(Row.of("file", currentFile)),
                ProbeQuery.CHANNELS, isReadOnlyReplica ? List.of(Row.of()) : List.of());
        return reader.read(session, MARIADB, results, List.of(), Duration.ZERO).map(BinlogStart::file);
    }

    @Test
    void keepsReportingTheFirstFileAfterARotation() throws SQLException {
        readStartFile("binlog.000002", /* isReadOnlyReplica= */ false);

        assertThat(readStartFile("binlog.000003", /* isReadOnlyReplica= */ false))
                .contains("binlog.000002");
    }

    @Test
    void rereadsTheBinlogStartAfterTheBinaryLogsWereReset() throws SQLException {
        readStartFile("binlog.000002", /* isReadOnlyReplica= */ false);

        assertThat(readStartFile("binlog.000001", /* isReadOnlyReplica= */ false))
                .contains("binlog.000001");
    }

    @Test
    void rereadsTheBinlogStartWhenAFormerPrimaryIsPromotedAgain() throws SQLException {
        readStartFile("binlog.000002", /* isReadOnlyReplica= */ false);

        assertThat(readStartFile("binlog.000002", /* isReadOnlyReplica= */ true))
                .isEmpty();
        assertThat(readStartFile("binlog.000004", /* isReadOnlyReplica= */ false))
                .contains("binlog.000004");
    }
}
