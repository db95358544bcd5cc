package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.join;
import static io.quorate.consensus.log.ReplicatedLogContract.put;
import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.statemachine.KeyValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Writes distinct keys through every node, and checks that there are never two leaders at once. */
final class Workload implements AutoCloseable {

    private final SharedLogs logs;
    private final Set<String> acknowledgedKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> refusedKeys = ConcurrentHashMap.newKeySet();
    private final AtomicInteger keyCounter = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private volatile boolean isClosed;

    Workload(SharedLogs logs) {
        this.logs = logs;
        logs.nodes.forEach(log -> repeat(() -> write(log)));
        repeat(this::assertAtMostOneLeader);
        awaitProgress();
    }

    private void repeat(Runnable task) {
        tasks.add(CompletableFuture.runAsync(
                () -> {
                    while (!isClosed) {
                        task.run();
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                    }
                },
                threads));
    }

    private void write(SharedLog log) {
        String key = "key" + keyCounter.incrementAndGet();
        try {
            join(log.propose(put(key, "1")));
            acknowledgedKeys.add(key);
        } catch (CompletionException e) {
            assertThat(e.getCause()).isInstanceOfAny(LogUnavailable.class, OutcomeUnknown.class);
            if (e.getCause() instanceof LogUnavailable) {
                refusedKeys.add(key);
            }
        }
    }

    /** Once any node knows an epoch, no node may lead in an earlier one. */
    private void assertAtMostOneLeader() {
        long newestEpoch = logs.nodes.stream()
                .mapToLong(log -> log.leadership().epoch())
                .max()
                .orElseThrow();
        assertThat(logs.nodes.stream()
                        .map(SharedLog::leadership)
                        .filter(Leadership::isLeader)
                        .map(Leadership::epoch))
                .doesNotHaveDuplicates()
                .allMatch(epoch -> epoch >= newestEpoch);
    }

    void awaitProgress() {
        int countBefore = acknowledgedKeys.size();
        waitUntil(() -> acknowledgedKeys.size() >= countBefore + 20);
    }

    /** Stops the workload and checks the stored keys. All nodes must be able to reach the backend. */
    void assertNothingLost() {
        awaitProgress();
        close();
        tasks.forEach(task -> join(task));
        logs.awaitEqualStates();
        KeyValues storedKeyValues = logs.nodes.get(0).state().keyValues();
        assertThat(acknowledgedKeys).allMatch(key -> storedKeyValues.get(key).isPresent());
        assertThat(refusedKeys).noneMatch(key -> storedKeyValues.get(key).isPresent());
        assertThat(IntStream.rangeClosed(1, keyCounter.get())
                        .filter(i -> storedKeyValues.get("key" + i).isPresent())
                        .count())
                .as("each write applied once")
                .isEqualTo(storedKeyValues.revision());
        assertThat(logs.reloadsAfterDataLoss).isEmpty();
    }

    @Override
    public void close() {
        isClosed = true;
        threads.shutdown();
    }
}
