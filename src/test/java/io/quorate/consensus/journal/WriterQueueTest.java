package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.journal.sqlite.SqliteStore;
import io.quorate.consensus.journal.store.AtomicEvents;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.StoreSettings;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the writer's queue with an executor that the test runs manually. */
class WriterQueueTest {

    /** Counts the transactions that reach the real store, and can be set to fail them. */
    private static final class CountingStore implements JournalStore {
        private final SqliteStore delegate;
        private int transactionCount;
        private boolean failing;

        private CountingStore(SqliteStore delegate) {
            this.delegate = delegate;
        }

        @Override
        public <T> T write(Work<T> work) {
            transactionCount++;
            if (failing) {
                throw new JournalException("injected failure");
            }
            return delegate.write(work);
        }

        @Override
        public String name() {
            return "test store";
        }

        @Override
        public void open() {
            delegate.open();
        }

        @Override
        public <T> T read(Work<T> work) {
            return delegate.read(work);
        }

        @Override
        public String lockingClause() {
            return "";
        }

        @Override
        public int streamingFetchSize() {
            return 0;
        }

        @Override
        public int maxPayloadBytes() {
            return 1000;
        }

        @Override
        public void close() {
            delegate.close();
        }
    }

    @TempDir
    Path folder;

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private CountingStore store;
    private WriterQueue queue;

    @BeforeEach
    void open() {
        StoreSettings settings = StoreSettings.from(ConfigFactory.load(ConfigFactory.parseString(
                        "quorate.journal.store.sqlite.file = \"" + folder.resolve("journal.db") + "\""))
                .getConfig("quorate.journal.store"));
        store = new CountingStore(new SqliteStore(settings));
        queue = newQueue(100, 10_000);
    }

    private WriterQueue newQueue(int maxQueued, long maxBytes) {
        Appender appender = new Appender(store, new EventTable(store), new StreamCache());
        return new WriterQueue(tasks::add, appender, "test store", maxQueued, maxBytes);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void runQueuedTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private CompletableFuture<List<Optional<Exception>>> append(String id, long sequenceNr, int size) {
        EventRow row = new EventRow(id, sequenceNr, 0, "w", "", new Encoded(4, "", new byte[size]), Optional.empty());
        return queue.append(List.of(new AtomicEvents(id, sequenceNr, sequenceNr, List.of(row), Optional.empty())));
    }

    @Test
    void queuedAppendsShareOneTransaction() {
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int sequenceNr = 1; sequenceNr <= 10; sequenceNr++) {
            results.add(append("a", sequenceNr, 10));
            results.add(append("b", sequenceNr, 10));
        }
        assertThat(results).noneMatch(CompletableFuture::isDone);
        runQueuedTasks();
        assertThat(results).allMatch(result -> result.isDone() && !result.isCompletedExceptionally());
        assertThat(store.transactionCount).isEqualTo(1);
    }

    @Test
    void aTransactionEndsAtTheByteLimit() {
        queue = newQueue(100, 1500);
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int sequenceNr = 1; sequenceNr <= 6; sequenceNr++) {
            results.add(append("a", sequenceNr, 800));
        }
        runQueuedTasks();
        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(store.transactionCount).isEqualTo(3);
    }

    @Test
    void otherWorkRunsInSubmissionOrderBetweenAppends() {
        List<String> order = new ArrayList<>();
        var first = append("a", 1, 1).thenRun(() -> order.add("first"));
        var jobBetweenAppends = queue.submit(() -> order.add("between"));
        var second = append("a", 2, 1).thenRun(() -> order.add("second"));
        runQueuedTasks();
        assertThat(List.of(first, jobBetweenAppends, second)).allMatch(CompletableFuture::isDone);
        assertThat(order).containsExactly("first", "between", "second");
        assertThat(store.transactionCount).isEqualTo(2);
    }

    @Test
    void aFailedTransactionFailsAllItsAppendsButNotLaterAppends() {
        store.failing = true;
        var first = append("a", 1, 1);
        var second = append("b", 1, 1);
        runQueuedTasks();
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
        store.failing = false;
        var laterAppend = append("a", 1, 1);
        runQueuedTasks();
        assertThat(laterAppend).isCompletedWithValue(List.of(Optional.empty()));
    }

    @Test
    void onlyTheOversizedEventOfABatchIsRejected() {
        var oversizedAppend = append("a", 1, 1001);
        var acceptedAppend = append("b", 1, 1000);
        runQueuedTasks();
        assertThat(oversizedAppend.join().get(0).orElseThrow()).hasMessageContainingAll("1001 bytes", "at most 1000");
        assertThat(acceptedAppend).isCompletedWithValue(List.of(Optional.empty()));
    }

    @Test
    void aFullQueueRefusesAppends() {
        queue = newQueue(2, 10_000);
        var first = append("a", 1, 1);
        var second = append("b", 1, 1);
        assertThat(append("c", 1, 1)).isCompletedExceptionally();
        runQueuedTasks();
        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
        var laterAppend = append("c", 1, 1);
        runQueuedTasks();
        assertThat(laterAppend).isCompletedWithValue(List.of(Optional.empty()));
    }

    @Test
    void yieldsTheThreadBetweenTwoJobs() {
        List<String> order = new ArrayList<>();
        var first = queue.submit(() -> order.add("first"));
        tasks.add(() -> order.add("unrelated task"));
        var second = queue.submit(() -> order.add("second"));
        runQueuedTasks();
        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
        assertThat(order).containsExactly("first", "unrelated task", "second");
    }

    @Test
    void closingCompletesQueuedAppendsAndRefusesNewAppends() {
        var appendBeforeClose = append("a", 1, 1);
        var closeResult = queue.close(() -> {});
        var appendAfterClose = append("a", 2, 1);
        assertThat(appendAfterClose).isCompletedExceptionally();
        assertThat(closeResult).isNotDone();
        runQueuedTasks();
        assertThat(appendBeforeClose).isCompletedWithValue(List.of(Optional.empty()));
        assertThat(closeResult).isCompleted();
    }

    @Test
    void closingAnIdleQueueNeedsNoThread() {
        assertThat(queue.close(() -> {})).isCompleted();
        assertThat(tasks).isEmpty();
    }
}
