package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.Row;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the work of a client must not be mistaken for. */
class StorageEvidenceTest {

    private static final String WAITS_FOR_SPACE = "Waiting for someone to free space";

    private static List<Row> thread(int id, String state, String statement) {
        return List.of(Row.of("id", Integer.toString(id), "time", "12", "state", state, "info", statement));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Waiting for someone to free space | SELECT * FROM t ORDER BY a    | none
            Waiting for someone to free space | INSERT INTO t SELECT * FROM u | STORAGE
            query end                         | DELETE FROM t                 | none
            Rollback                          | ROLLBACK                      | none
            starting                          | COMMIT                        | STORAGE
            Waiting for commit lock           | COMMIT                        | LOCK
            Waiting for table metadata lock   | /* app */ UPDATE t SET a = 1  | LOCK
            Waiting for table level lock      | LOAD DATA LOCAL INFILE        | LOCK
            Waiting for table metadata lock   | ALTER TABLE t FORCE           | none
            Waiting for global read lock      | FLUSH TABLES WITH READ LOCK   | none
            """)
    void onlyAWaitingWriteIsAStall(String state, String statement, String expected) {
        assertThat(CommitStallReader.read(thread(1, state, statement), false, false, false)
                        .map(Enum::name)
                        .orElse("none"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "./binlog.000002, 3, FULL",
        "/logs/binlog.000002, 90, MAY_BE_FULL",
        "/tmp/MLfd=41, 3, NO_EVIDENCE",
        "./shop/binlog.MYD, 3, NO_EVIDENCE"
    })
    void onlyACurrentWaitForTheBinaryLogProvesThatItIsFull(String file, String age, BinaryLogSpace expected) {
        Row entry = Row.of("data", "Disk is full writing '" + file + "' (OS errno 28)", "age", age, "name", "binlog");

        assertThat(BinaryLogSpace.ofLoggedWaits(List.of(entry))).isEqualTo(expected);
    }

    @Test
    void aFullTemporaryFileDuringAnotherSessionsCommitIsNoFullBinaryLog() {
        String status = """
                LIST OF TRANSACTIONS FOR EACH SESSION:
                ---TRANSACTION 77, ACTIVE (PREPARED) 3 sec
                MariaDB thread id 24, OS thread handle 1, query id 114 localhost shop
                ---TRANSACTION 78, ACTIVE 9 sec
                MariaDB thread id 2, OS thread handle 2, query id 115 localhost shop
                """;

        assertThat(BinaryLogSpace.isCommitWaitingForSpace(thread(24, WAITS_FOR_SPACE, "COMMIT"), status))
                .isTrue();
        assertThat(BinaryLogSpace.isCommitWaitingForSpace(thread(2, WAITS_FOR_SPACE, "INSERT"), status))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, false, 1", "10, false, 1", "100, false, 2", "0, true, 6"})
    void aHealthyServerGetsFewGrowthTestsInAMinute(long failedPercent, boolean isSuspected, int expected) {
        GrowthTestSchedule schedule = new GrowthTestSchedule();
        int tests = 0;
        for (long second = 0; second < 60; second++) {
            Instant now = Instant.ofEpochSecond(second);
            List<Row> counters = List.of(
                    ClientErrorsTest.counter("Com_insert", second * 100),
                    ClientErrorsTest.counter("Handler_rollback", second * failedPercent));
            if (schedule.isDue(counters, isSuspected, now)) {
                tests++;
                schedule.recordNoFault(now);
            }
        }

        assertThat(tests).isEqualTo(expected);
    }
}
