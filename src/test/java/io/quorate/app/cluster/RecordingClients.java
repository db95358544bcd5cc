package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.RetryingKeyClient.Task;
import io.quorate.consensus.raft.linearizability.HistoryFile;
import io.quorate.consensus.raft.linearizability.LinearizabilityChecker;
import io.quorate.consensus.raft.linearizability.Operation;
import io.quorate.consensus.raft.linearizability.Operation.Kind;
import io.quorate.consensus.raft.linearizability.Operation.Result;
import io.quorate.consensus.raft.linearizability.Verdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that read, write, compare-and-set and delete a few shared keys through all nodes, and record the results. At
 * the end every key is read from every node, and the whole history must be linearizable. That rules out lost
 * acknowledged writes, duplicate writes and stale reads. The history is saved in {@code target/histories}.
 */
final class RecordingClients implements AutoCloseable {

    private static final int CLIENT_COUNT = 6;
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(8);

    /** Generous, because the final reads must succeed even on a busy machine. */
    private static final Duration FINAL_READ_TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_PAUSE_MICROS = 12_000;

    /** The pause while the test waits for something else, such as a node's start, which full load would slow down. */
    private static final int MAX_BACKGROUND_PAUSE_MICROS = 120_000;

    /** Tests inject their faults just after a wait for progress, so the full load lasts that much longer. */
    private static final long FULL_LOAD_NANOS = Duration.ofMillis(500).toNanos();

    private final QuorateCluster cluster;
    private final String name;
    private final SharedKeys sharedKeys;
    private final Queue<Operation> history = new ConcurrentLinkedQueue<>();
    private final Map<String, String> lastSeenValues = new ConcurrentHashMap<>();
    private final AtomicLong operationIdCounter = new AtomicLong();
    private final AtomicLong acknowledgedWriteCount = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile long fullLoadUntilNanos = System.nanoTime() + FULL_LOAD_NANOS;
    private volatile boolean isStopped;

    /** @param name the test's name, which also seeds the random choices */
    RecordingClients(QuorateCluster cluster, String name) {
        this(cluster, name, cluster.nodes());
    }

    /** @param reachableNodes the nodes that the clients send requests to */
    RecordingClients(QuorateCluster cluster, String name, List<ClusterNode> reachableNodes) {
        this.cluster = cluster;
        this.name = name;
        this.sharedKeys = new SharedKeys(name);
        for (int i = 0; i < CLIENT_COUNT; i++) {
            SplittableRandom random = new SplittableRandom(name.hashCode() + i);
            int client = i;
            Thread thread = new Thread(() -> runClient(client, random, reachableNodes), "client " + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private void runClient(int clientNumber, SplittableRandom random, List<ClusterNode> nodes) {
        int generation = 0;
        try (RetryingKeyClient keyClient = new RetryingKeyClient(nodes, clientNumber, OPERATION_TIMEOUT)) {
            while (!isStopped) {
                Operation operation =
                        keyClient.execute(randomTask(name + ".c" + clientNumber + "." + generation, random));
                history.add(operation);
                if (operation.result() == Result.UNKNOWN) {
                    sharedKeys.recordUnknownOutcome();
                    generation++;
                }
                recordResult(operation);
                boolean isFullLoad = System.nanoTime() - fullLoadUntilNanos < 0;
                LockSupport.parkNanos(
                        random.nextInt(isFullLoad ? MAX_PAUSE_MICROS : MAX_BACKGROUND_PAUSE_MICROS) * 1000L);
            }
        } catch (RuntimeException | AssertionError e) {
            failures.add(e);
        }
    }

    private void recordResult(Operation operation) {
        if (operation.result() != Result.OK) {
            return;
        }
        if (operation.kind() != Kind.READ) {
            acknowledgedWriteCount.incrementAndGet();
        }
        Optional<String> value = operation.kind() == Kind.READ ? operation.readValue() : operation.value();
        value.filter(observedValue -> operation.applied())
                .ifPresent(observedValue -> lastSeenValues.put(operation.key(), observedValue));
    }

    private Task randomTask(String client, SplittableRandom random) {
        long id = operationIdCounter.incrementAndGet();
        String key = sharedKeys.pick(random);
        Optional<String> value = Optional.of("v" + id);
        int roll = random.nextInt(100);
        if (roll < 45) {
            return new Task(id, client, Kind.READ, key, Optional.empty(), Optional.empty());
        }
        if (roll < 80) {
            return new Task(id, client, Kind.WRITE, key, value, Optional.empty());
        }
        return roll < 95
                ? new Task(id, client, Kind.CAS, key, value, Optional.ofNullable(lastSeenValues.get(key)))
                : new Task(id, client, Kind.DELETE, key, Optional.empty(), Optional.empty());
    }

    /** Waits until the given number of further writes are acknowledged. */
    void awaitAcknowledged(int count) {
        long target = acknowledgedWriteCount.get() + count;
        cluster.await(count + " more writes are acknowledged", () -> {
            fullLoadUntilNanos = System.nanoTime() + FULL_LOAD_NANOS;
            return acknowledgedWriteCount.get() >= target || !failures.isEmpty();
        });
    }

    long acknowledgedWriteCount() {
        return acknowledgedWriteCount.get();
    }

    /** Stops the clients, reads all keys from all running nodes, and checks the history. */
    void assertLinearizable() {
        stop();
        assertThat(failures).isEmpty();
        readAllKeysFromAllNodes();
        Path file = saveHistory(history);
        Verdict verdict = new LinearizabilityChecker().check(List.copyOf(history));
        assertThat(verdict).as("history in " + file).isInstanceOf(Verdict.Linearizable.class);
        System.out.println(
                name + ": " + history.size() + " operations, " + acknowledgedWriteCount + " writes acknowledged, "
                        + history.stream()
                                .filter(operation -> operation.result() == Result.UNKNOWN)
                                .count() + " with an unknown outcome, longest gap between writes "
                        + longestWriteGapNanos() / 1_000_000 + " ms");
    }

    private void readAllKeysFromAllNodes() {
        for (ClusterNode node : cluster.nodes()) {
            if (node.isRunning()) {
                try (RetryingKeyClient keyClient = new RetryingKeyClient(List.of(node), 0, FINAL_READ_TIMEOUT)) {
                    for (String key : sharedKeys.allKeys()) {
                        long id = operationIdCounter.incrementAndGet();
                        Operation read = keyClient.execute(new Task(
                                id,
                                name + ".reader" + node.number(),
                                Kind.READ,
                                key,
                                Optional.empty(),
                                Optional.empty()));
                        assertThat(read.result())
                                .as("reading %s from %s", key, node)
                                .isEqualTo(Result.OK);
                        history.add(read);
                    }
                }
            }
        }
    }

    /** The longest time without an acknowledged write, in nanoseconds. */
    private long longestWriteGapNanos() {
        long[] returnTimes = history.stream()
                .filter(operation -> operation.isAnswered() && operation.kind() != Kind.READ)
                .mapToLong(Operation::returnTime)
                .sorted()
                .toArray();
        long longest = 0;
        for (int i = 1; i < returnTimes.length; i++) {
            longest = Math.max(longest, returnTimes[i] - returnTimes[i - 1]);
        }
        return longest;
    }

    private Path saveHistory(Collection<Operation> operations) {
        Path file = Path.of("target", "histories", name + ".jsonl");
        try {
            Files.createDirectories(file.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the folder of " + file + ": " + e.getMessage(), e);
        }
        HistoryFile.write(file, List.copyOf(operations));
        return file;
    }

    private void stop() {
        isStopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
