package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.journal.sqlite.SqliteStore;
import io.quorate.consensus.journal.store.StoreSettings;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteCloseTest {
    @TempDir
    Path folder;

    @Test
    void closingWaitsForARunningReadAndLeavesNoWriteAheadLog() {
        SqliteStore store = new SqliteStore(StoreSettings.from(
                SqliteJournalTest.storeAt(folder.resolve("node.db")).config("").getConfig("quorate.journal.store")));
        store.open();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();

        String streamCount = store.read(session -> {
            new Thread(() -> {
                        store.close();
                        closed.complete(true);
                    })
                    .start();
            assertThat(closed.copy()
                            .completeOnTimeout(false, 300, TimeUnit.MILLISECONDS)
                            .join())
                    .isFalse();
            return session.queryText("SELECT COUNT(*) FROM journal_stream");
        });
        closed.join();

        assertThat(streamCount).isEqualTo("0");
        assertThat(folder.resolve("node.db-wal")).doesNotExist();
        assertThat(folder.resolve("node.db-shm")).doesNotExist();
    }
}
