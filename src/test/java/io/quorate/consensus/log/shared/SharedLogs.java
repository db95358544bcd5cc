package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.join;
import static io.quorate.consensus.log.ReplicatedLogContract.put;
import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;

import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.statemachine.Formats;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs shared logs in this process on one new schema, with an account that has only the documented grant. */
public final class SharedLogs implements AutoCloseable {

    public static final String USER = "quorate_backend";
    public static final String PASSWORD = "s3cret";
    static final Map<String, ?> READ_COMMITTED = Map.of("read-committed", true);

    private static final AtomicInteger SCHEMA_COUNTER = new AtomicInteger();

    final String schema = newSchemaName();
    final List<SharedLog> nodes = new CopyOnWriteArrayList<>();
    /** One entry for each time that a node reloaded its state because the backend had lost committed entries. */
    final List<SharedLog.Rewind> reloadsAfterDataLoss = new CopyOnWriteArrayList<>();

    private final Map<String, ?> commonSettings;

    SharedLogs(Consumer<String> executeAsRoot) {
        this(executeAsRoot, Map.of());
    }

    /** Applies the given keys of the section {@code store.mysql} to every log. */
    SharedLogs(Consumer<String> executeAsRoot, Map<String, ?> commonSettings) {
        this.commonSettings = commonSettings;
        createUserWithGrant(executeAsRoot, schema);
    }

    public static String newSchemaName() {
        return "shared" + SCHEMA_COUNTER.incrementAndGet();
    }

    public static void createUserWithGrant(Consumer<String> executeAsRoot, String schema) {
        executeAsRoot.accept("CREATE USER IF NOT EXISTS " + USER + "@'%' IDENTIFIED BY '" + PASSWORD + "'");
        executeAsRoot.accept("GRANT ALL ON " + schema + ".* TO " + USER + "@'%'");
    }

    /** @param overrides keys of the section {@code store.mysql} */
    StoreSettings settings(int port, Map<String, ?> overrides) {
        return StoreSettings.from(ConfigFactory.parseMap(overrides)
                .withFallback(ConfigFactory.parseMap(commonSettings))
                .withFallback(ConfigFactory.parseMap(Map.of(
                        "url",
                        "jdbc:mysql://127.0.0.1:" + port + "/" + schema,
                        "user",
                        USER,
                        "password",
                        PASSWORD,
                        "allow-unsafe-durability",
                        true)))
                .atKey("mysql")
                .withFallback(ConfigFactory.load().getConfig("quorate.journal.store")));
    }

    SharedLog startWithoutWaiting(int port, Map<String, ?> overrides) {
        SharedLog log = new SharedLog(
                settings(port, overrides).mysql(),
                new NodeTable.Identity(UUID.randomUUID().toString(), "n" + nodes.size(), "", "test", Formats.CURRENT),
                Duration.ofMillis(2500),
                StoreQuota.configured(0),
                InstantSource.system());
        log.onRewind(reloadsAfterDataLoss::add);
        nodes.add(log);
        log.start();
        return log;
    }

    SharedLog start(int port) {
        SharedLog log = startWithoutWaiting(port, Map.of());
        join(log.ready());
        return log;
    }

    /** Starts the logs concurrently, so that they race to create the tables. */
    void startAll(List<Integer> ports) {
        ports.stream().map(port -> startWithoutWaiting(port, Map.of())).toList().forEach(log -> join(log.ready()));
    }

    /** Waits for a leader and returns its index. */
    int awaitLeaderIndex() {
        AtomicInteger leaderIndex = new AtomicInteger(-1);
        waitUntil(() -> {
            IntStream.range(0, nodes.size())
                    .filter(i -> nodes.get(i).leadership().isLeader())
                    .forEach(leaderIndex::set);
            return leaderIndex.get() >= 0;
        });
        return leaderIndex.get();
    }

    /** Retries until the write is acknowledged. */
    static void write(SharedLog log, String key) {
        waitUntil(() -> join(log.propose(put(key, "1"), key).handle((outcome, failure) -> failure == null)));
    }

    void awaitEqualStates() {
        waitUntil(() -> nodes.stream()
                .allMatch(log -> log.problem().isEmpty()
                        && log.state().equals(nodes.get(0).state())));
    }

    @Override
    public void close() {
        nodes.stream()
                .map(SharedLog::stop)
                .toList()
                .forEach(stopResult -> join(stopResult.exceptionally(failure -> null)));
    }
}
