package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.Row;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageActivityTest {
    @ParameterizedTest
    @CsvSource({"100, 100, 1, true", "101, 100, 1, false", "100, 101, 1, false", "100, 100, 0, false"})
    void theDiskStandsStillOnlyWhileAWriteIsPendingAndNoneCompletes(
            int redo, int binlog, int pending, boolean expected) {
        assertThat(activity(redo, binlog, pending).hasStoodStillSince(activity(100, 100, 1)))
                .isEqualTo(expected);
    }

    @Test
    void missingCountersProveNothing() {
        StorageActivity none = StorageActivity.of(List.of(), List.of());

        assertThat(none.hasStoodStillSince(none)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        quorate | COMMIT  | waiting for handler commit | ''                                     | true
        quorate | COMMIT  | Updating status            | Commit                                 | true
        quorate | COMMIT  | Waiting for commit lock    | ''                                     | false
        quorate | COMMIT  | Waiting for backup lock    | ''                                     | false
        quorate | REPLACE | executing                  | ''                                     | false
        quorate | COMMIT  | waiting for handler commit | Waiting for semi-sync ACK from replica | false
        shop    | COMMIT  | waiting for handler commit | ''                                     | false
        """)
    void onlyTheProbesOwnCommitCounts(String user, String verb, String state, String clientState, boolean expected) {
        List<Row> threads = List.of(
                Row.of("user", user, "info", verb + " /* quorate write probe */", "state", state),
                Row.of("user", "shop", "info", "INSERT INTO t VALUES (1)", "state", clientState));

        assertThat(StorageActivity.isProbeCommitting(threads, "quorate")).isEqualTo(expected);
    }

    private static StorageActivity activity(int redo, int binlog, int pending) {
        return StorageActivity.of(
                List.of(row("Innodb_os_log_written", redo), row("Innodb_os_log_pending_writes", pending)),
                List.of(row("wait/io/file/sql/binlog", binlog)));
    }

    private static Row row(String name, int value) {
        return Row.of("variable_name", name, "value", Integer.toString(value));
    }
}
