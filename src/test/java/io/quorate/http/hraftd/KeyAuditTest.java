package io.quorate.http.hraftd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyAuditTest {

    @Test
    void summarizesFrequentWritesButAlwaysRecordsWritesToPublishedKeys() {
        List<String> records = new ArrayList<>();
        List<Runnable> windowEndTasks = new ArrayList<>();
        KeyAudit audit = new KeyAudit(
                (type, key, user, message) -> records.add(type + " " + user + " " + message),
                "mysql/master/",
                windowEndTasks::add);
        for (int i = 0; i < KeyAudit.RECORDS_PER_WINDOW + 500; i++) {
            audit.record("put-key", List.of("k"), "ann", "done");
        }
        assertThat(records).hasSize(KeyAudit.RECORDS_PER_WINDOW);
        records.clear();

        List<String> keys = new ArrayList<>(Collections.nCopies(50, "a"));
        keys.add("mysql/master/shop");
        audit.record("put-key", keys, "ann", "done");
        audit.record("put-key", List.of("k"), "bob", "done");
        windowEndTasks.forEach(Runnable::run);
        audit.record("delete-key", List.of("k"), "ann", "done");

        assertThat(records)
                .satisfiesExactly(
                        record -> assertThat(record).contains("mysql/master/shop"),
                        record -> assertThat(record).startsWith("put-key bob"),
                        record -> assertThat(record).startsWith("write-keys ann 500"),
                        record -> assertThat(record).startsWith("delete-key ann"));
    }
}
