package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ChannelSecurity;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaStallReaderTest {
    private static final String IDLE = "Waiting for source to send event";

    private final ReplicaStallReader reader = new ReplicaStallReader();
    private List<Row> threads = List.of();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Waiting for disk space                                            | 0 |  0 | RECEIVER
        Waiting for someone to free space                                 | 0 |  0 | RECEIVER
        Queueing source event to the relay log                            | 0 |  1 |
        Queueing source event to the relay log                            | 0 |  5 | RECEIVER
        Queueing master event to the relay log                            | 9 |  5 |
        Waiting for the replica SQL thread to free enough relay log space | 0 |  5 | RECEIVER
        Waiting for source to send event                                  | 0 | 60 |
        """)
    void anIoThreadIsStalledOnlyWhileItWrites(
            String state, int progress, int seconds, @Nullable ReplicaStall expected) {
        read(channel(state, 500, 5, Duration.ZERO), 5, "", 0);

        assertThat(read(channel(state, 500 + progress, 5, Duration.ZERO), 5, "", seconds))
                .isEqualTo(Optional.ofNullable(expected));
    }

    /** The replica has applied five transactions at the first probe. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        9 | 5 |  0 | ''                              | 10 | APPLIER
        9 | 5 |  0 | ''                              |  9 |
        9 | 6 |  0 | ''                              | 60 |
        5 | 5 |  0 | ''                              | 60 |
        9 | 5 | 90 | ''                              | 60 |
        9 | 5 |  0 | Waiting for table metadata lock | 60 |
        9 | 5 |  0 | Waiting for disk space          |  0 | APPLIER_STORAGE
        """)
    void anApplierIsStalledOnlyWithWorkThatNoLockOrDelayHoldsUp(
            int received, int applied, int delay, String waitState, int seconds, @Nullable ReplicaStall expected) {
        ReplicationChannel channel = channel(IDLE, 500, received, Duration.ofSeconds(delay));
        read(channel, 5, waitState, 0);

        assertThat(read(channel, applied, waitState, seconds)).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void theOldestBlockedStatusStatementDatesAHiddenStall() {
        Row receiver = thread("Slave_IO", "Waiting for someone to free space");
        Row status = Row.of("time", "8", "info", "SHOW ALL SLAVES STATUS\n");

        assertThat(ReplicaStallReader.hiddenStallDuration(
                        List.of(receiver, Row.of("time", "2", "info", "SHOW REPLICA STATUS"), status), List.of()))
                .contains(Duration.ofSeconds(7));
        assertThat(ReplicaStallReader.hiddenStallDuration(
                        List.of(receiver, Row.of("time", "8", "info", "SELECT 1")), List.of()))
                .isEmpty();
        assertThat(ReplicaStallReader.hiddenStallDuration(
                        List.of(
                                thread("Slave_IO", IDLE),
                                thread("Slave_SQL", "Waiting for someone to free space"),
                                status),
                        List.of()))
                .isEmpty();
    }

    @Test
    void aCommitDatesAHiddenStallOnlyIfItIsThatOfTheIoThread() {
        List<Row> processes = List.of(
                Row.of("id", "7", "state", "waiting for handler commit"),
                Row.of("time", "4", "info", "SHOW REPLICA STATUS"));

        assertThat(ReplicaStallReader.hiddenStallDuration(processes, List.of(Row.of("id", "7"))))
                .isPresent();
        assertThat(ReplicaStallReader.hiddenStallDuration(processes, List.of(Row.of("id", "8"))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"STOP SLAVE IO_THREAD, 7, RECEIVER", "STOP SLAVE IO_THREAD, 5,", "STOP SLAVE, 60,"})
    void anIoThreadThatDoesNotStopIsStalled(String statement, String seconds, @Nullable ReplicaStall expected) {
        threads = List.of(Row.of("state", "Killing slave", "info", statement, "time", seconds));

        assertThat(read(channel(IDLE, 500, 5, Duration.ZERO), 5, "", 0)).isEqualTo(Optional.ofNullable(expected));
    }

    private static Row thread(String command, String state) {
        return Row.of("user", "system user", "command", command, "state", state, "time", "900");
    }

    private Optional<ReplicaStall> read(ReplicationChannel channel, int applied, String waitState, int atSecond) {
        return reader.read(
                List.of(channel),
                Optional.of(GtidSet.parse("0-1-" + applied)),
                waitState,
                threads,
                /* isBinlogBlocked= */ false,
                Duration.ofSeconds(atSecond).toNanos());
    }

    private static ReplicationChannel channel(String ioState, int readPosition, int received, Duration delay) {
        return new ReplicationChannel(
                "",
                new InstanceKey("db1", 3306),
                "",
                "repl",
                ThreadState.RUNNING,
                ThreadState.RUNNING,
                ReplicationError.NONE,
                ReplicationError.NONE,
                BinlogCoordinates.binary("binlog.000001", readPosition),
                BinlogCoordinates.binary("binlog.000001", 400),
                BinlogCoordinates.NONE,
                Optional.of(GtidSet.parse("0-1-" + received)),
                ReplicationChannel.Positioning.MARIADB_GTID,
                ReplicationLag.UNKNOWN,
                delay,
                /* isFiltered= */ false,
                ChannelSecurity.PLAIN,
                ioState,
                "");
    }
}
