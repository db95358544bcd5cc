package io.quorate.app.workload;

import static io.quorate.app.workload.Application.ITEMS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/**
 * Repeats one {@link Workload} until its phase ends. Each run asserts its own effect, such as the error that it is
 * meant to cause. No workload keeps another one's writes waiting, which would be a real outage.
 *
 * @param longStatement how long a slow statement runs, or a transaction stays open
 */
record WorkloadClient(
        Application application, Session session, SplittableRandom random, Duration longStatement, CountDownLatch end) {

    /** Returns the number of runs. */
    int repeat(Workload workload) throws SQLException, InterruptedException {
        long pause = workload.meanPause().toMillis();
        int runs = 0;
        do {
            run(workload);
            runs++;
        } while (!end.await(pause / 2 + random.nextLong(pause), TimeUnit.MILLISECONDS));
        return runs;
    }

    private void run(Workload workload) throws SQLException, InterruptedException {
        switch (workload) {
            case POOL -> usePool();
            case DUPLICATE_INSERTS ->
                session.expectError(1062, "INSERT INTO digits VALUES (" + random.nextInt(10) + ")");
            case FAILING_STATEMENTS -> sendFailingStatements();
            case ROLLED_BACK_INSERTS -> rollBackInserts();
            case FULL_MEMORY_TABLE -> fillMemoryTable();
            case BULK_LOAD -> loadInBulk();
            case LARGE_COMMIT -> commitLargeTransaction();
            case LONG_DDL -> runLongDdl();
            case WAITING_DDL -> alterBehindReader();
            case BACKUP -> backUp();
            case LARGE_SORT -> sortOnDisk();
            case DEADLOCKS -> deadlock();
            case LOCK_WAIT_TIMEOUTS -> timeOutOnRowLock();
            case SHORT_TABLE_LOCKS -> lockTableBriefly();
            case IDLE_TRANSACTION -> idleInTransaction();
            case XA_TRANSACTIONS -> commitInTwoPhases();
            case KILLED_WRITES -> killWrite();
            case DROPPED_CONNECTIONS -> dropConnection();
            case REFUSED_LOGINS -> failToLogIn();
        }
    }

    private void usePool() throws SQLException {
        try (Session reader = application.borrow();
                Session writer = application.borrow()) {
            assertThat(reader.number("SELECT COUNT(*) FROM digits")).isEqualTo(10);
            application.order(writer, "COMMIT");
            reader.execute("ROLLBACK");
            writer.execute("ROLLBACK");
        }
    }

    private void sendFailingStatements() {
        session.expectError(1452, "INSERT INTO children VALUES (1, 99)");
        session.expectError(1048, "INSERT INTO children VALUES (NULL, 1)");
        session.expectError(1406, "INSERT INTO discarded VALUES (-1, REPEAT('x', 65))");
        session.expectError(1146, "INSERT INTO missing VALUES (1)");
        session.expectError(1064, "INSERT INTO");
        session.expectError(1114, "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114");
        session.expectError(1227, "SET sql_log_bin = 0");
    }

    private void rollBackInserts() throws SQLException {
        session.execute(
                "BEGIN",
                "INSERT INTO orders VALUES (-1)",
                "SAVEPOINT s",
                "INSERT INTO orders VALUES (-2)",
                "ROLLBACK TO s");
        assertThat(session.number("SELECT COUNT(*) FROM orders WHERE id < 0")).isEqualTo(1);
        session.execute("ROLLBACK");
    }

    /** Causes the same error as a full disk. */
    private void fillMemoryTable() throws SQLException {
        session.execute(
                "SET max_heap_table_size = 16384", "CREATE TEMPORARY TABLE small (name CHAR(64)) ENGINE = MEMORY");
        session.expectError(1114, "INSERT INTO small SELECT UUID() FROM items");
        session.execute("DROP TEMPORARY TABLE small");
    }

    private void loadInBulk() throws SQLException {
        session.execute("TRUNCATE imported", "BEGIN");
        for (int first = 0; first < ITEMS; first += 1_000) {
            session.execute(IntStream.range(first, first + 1_000)
                    .mapToObj(id -> "(" + id + ", '" + random.nextLong() + "')")
                    .collect(Collectors.joining(",", "INSERT INTO imported VALUES ", "")));
        }
        application.order(session, "COMMIT");
        assertThat(session.number("SELECT COUNT(*) FROM imported")).isEqualTo(ITEMS);
    }

    /** {@code UUID()} makes the server log rows even with {@code binlog_format=MIXED}. */
    private void commitLargeTransaction() throws SQLException {
        session.execute(
                "TRUNCATE documents",
                "BEGIN",
                "INSERT INTO documents SELECT id, REPEAT(UUID(), 1000) FROM items WHERE id < 100");
        application.order(session, "COMMIT");
        assertThat(session.number("SELECT SUM(LENGTH(body)) FROM documents")).isEqualTo(3_600_000);
    }

    private void runLongDdl() throws SQLException {
        long start = System.nanoTime();
        session.execute(
                "CREATE TABLE rebuilt (PRIMARY KEY (id)) SELECT id, name, IF(id = 1000, SLEEP("
                        + longStatement.toSeconds() + "), 0) AS n FROM items WHERE id < 2000",
                "ALTER TABLE rebuilt MODIFY n BIGINT, ALGORITHM = COPY",
                "ALTER TABLE rebuilt ADD INDEX (name), ALGORITHM = INPLACE");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(longStatement);
        assertThat(session.number("SELECT COUNT(*) FROM rebuilt")).isEqualTo(2_000);
        session.execute("DROP TABLE rebuilt");
    }

    /** A schema change waits for a long report, on a table that the application does not write. */
    private void alterBehindReader() throws SQLException, InterruptedException {
        try (Session migration = application.connect()) {
            long id = migration.number("SELECT CONNECTION_ID()");
            session.execute("BEGIN", "SELECT * FROM reports");
            CompletableFuture<Integer> alter = migration.begin("ALTER TABLE reports FORCE");
            awaitState(id, "Waiting for table metadata lock");
            idle(longStatement);
            session.execute("COMMIT");
            assertThat(alter.join()).isZero();
        }
    }

    private void backUp() {
        assertThat(application.dump("--single-transaction shop items orders counters"))
                .isEqualTo(ITEMS);
        assertThat(application.dump("--lock-tables shop items")).isEqualTo(ITEMS);
    }

    private void sortOnDisk() throws SQLException {
        session.execute(
                "SET sort_buffer_size = 65536, tmp_table_size = 1024",
                "SELECT name FROM items, digits WHERE d < 5 ORDER BY CONCAT(d, name) LIMIT 49999, 1");
        assertThat(session.status("Sort_merge_passes")).isPositive();
    }

    private void deadlock() throws SQLException {
        try (Session other = application.connect()) {
            session.execute("BEGIN", increment(1));
            other.execute("BEGIN", increment(2));
            CompletableFuture<Integer> crossing = other.begin(increment(1));
            assertThat(List.of(session.errorOf(increment(2)), crossing.join())).containsExactlyInAnyOrder(0, 1213);
            session.execute("ROLLBACK");
        }
    }

    private void timeOutOnRowLock() throws SQLException {
        try (Session other = application.connect()) {
            session.execute("BEGIN", increment(3));
            other.execute("SET innodb_lock_wait_timeout = 1");
            other.expectError(1205, increment(3));
            session.execute("ROLLBACK");
        }
    }

    private void lockTableBriefly() throws SQLException, InterruptedException {
        try (Session writer = application.connect()) {
            long id = writer.number("SELECT CONNECTION_ID()");
            session.execute("LOCK TABLES locked WRITE");
            CompletableFuture<Integer> write = writer.begin("REPLACE INTO locked VALUES (1)");
            awaitState(id, "Waiting for table metadata lock");
            idle(Duration.ofMillis(random.nextInt(2_500)));
            session.execute("UNLOCK TABLES");
            assertThat(write.join()).isZero();
        }
    }

    private void idleInTransaction() throws SQLException, InterruptedException {
        session.execute("BEGIN", increment(4));
        idle(longStatement);
        application.order(session, "COMMIT");
    }

    private void commitInTwoPhases() throws SQLException {
        String xid = "'" + random.nextLong() + "'";
        session.execute("XA START " + xid);
        application.order(session, "XA END " + xid, "XA PREPARE " + xid, "DO SLEEP(1)", "XA COMMIT " + xid);
    }

    private void killWrite() throws SQLException {
        try (Session victim = application.connect()) {
            long id = victim.number("SELECT CONNECTION_ID()");
            CompletableFuture<Integer> write = victim.begin("INSERT INTO discarded SELECT id, SLEEP(60) FROM items");
            awaitState(id, "User sleep");
            session.execute("KILL QUERY " + id);
            assertThat(write.join()).isEqualTo(1317);
        }
    }

    private void dropConnection() throws SQLException {
        long abortedBefore = session.status("Aborted_clients");
        try (Session dropped = application.connect()) {
            dropped.execute("BEGIN", "INSERT INTO orders VALUES (" + random.nextLong(Long.MIN_VALUE, -2) + ")");
            dropped.connection().abort(Runnable::run);
        }
        awaitThat("the server notices the loss").until(() -> session.status("Aborted_clients") > abortedBefore);
    }

    private void failToLogIn() {
        assertRefused(1045, "app", "outdated");
        assertRefused(1226, "limited", Application.PASSWORD);
    }

    /** Opens two connections, of which the account {@code limited} may have one. */
    private void assertRefused(int error, String user, String password) {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> {
                    try (Session first = application.connect(user, password)) {
                        application.connect(user, password).close();
                    }
                })
                .extracting(SQLException::getErrorCode)
                .isEqualTo(error);
    }

    private static String increment(int counter) {
        return "UPDATE counters SET n = n + 1 WHERE id = " + counter;
    }

    private void idle(Duration duration) throws InterruptedException {
        end.await(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void awaitState(long connectionId, String state) {
        String query = "SELECT COUNT(*) FROM information_schema.processlist WHERE id = " + connectionId
                + " AND state = '" + state + "'";
        awaitThat(state).until(() -> session.number(query) == 1);
    }

    private static ConditionFactory awaitThat(String description) {
        return await(description)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .atMost(InitializedCluster.TIMEOUT);
    }
}
