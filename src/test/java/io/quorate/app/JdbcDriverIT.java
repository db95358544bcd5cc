package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.JdbcFixture.assertFails;
import static io.quorate.app.JdbcFixture.assertRefused;
import static io.quorate.app.JdbcFixture.execute;
import static io.quorate.app.JdbcFixture.inBackground;
import static io.quorate.app.JdbcFixture.insert;
import static io.quorate.app.JdbcFixture.portOf;
import static io.quorate.app.JdbcFixture.resultOf;
import static io.quorate.app.JdbcFixture.startBlockedCall;
import static io.quorate.app.JdbcFixture.value;
import static io.quorate.app.JdbcMoves.batchesMove;
import static io.quorate.app.JdbcMoves.lastInsertIdFails;
import static io.quorate.app.JdbcMoves.metadataStaysReadable;
import static io.quorate.app.JdbcMoves.remainingRows;
import static io.quorate.app.JdbcMoves.resultsStayReadable;
import static io.quorate.app.JdbcMoves.settingsMove;
import static io.quorate.app.JdbcMoves.stateFails;
import static io.quorate.app.JdbcMoves.statementsMove;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.app.JdbcFixture.Vendor;
import io.quorate.app.JdbcMoves.Check;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.jdbc.QuorateDataSource;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Quorate's JDBC driver with a node and real servers. The tests share one cluster for each vendor. */
class JdbcDriverIT {

    private static final String SERVER_SIDE = "useServerPrepStmts=true&cachePrepStmts=true";
    private static final String CLIENT_SIDE = "useServerPrepStmts=false";
    private static final Map<Vendor, JdbcFixture> FIXTURES = new EnumMap<>(Vendor.class);

    @TempDir
    private static Path folder;

    private final List<AutoCloseable> resources = new ArrayList<>();

    private static JdbcFixture fixture(Vendor vendor) throws IOException {
        return FIXTURES.computeIfAbsent(vendor, key -> new JdbcFixture(key, folder))
                .reset();
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.add(0, resource);
        return resource;
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @AfterAll
    static void stopClusters() {
        FIXTURES.values().forEach(JdbcFixture::close);
        FIXTURES.clear();
    }

    // ---- takeovers

    @ParameterizedTest
    @EnumSource
    void poolsFollowTakeoversWithoutErrors(Vendor vendor) throws Exception {
        assertNoErrorsIn(2, fixture(vendor));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void poolsFollowManyTakeoversWithoutErrors(Vendor vendor) throws Exception {
        assertNoErrorsIn(12, fixture(vendor));
    }

    private void assertNoErrorsIn(int takeovers, JdbcFixture fixture) throws Exception {
        JdbcLoad load = closeLater(new JdbcLoad())
                .addPool(fixture.url(CLIENT_SIDE, "rewriteBatchedStatements=true", fixture.vendor.noTls))
                .addPool(fixture.url(SERVER_SIDE, "quorateReadReplicas=true", fixture.vendor.tls));
        load.awaitProgress();
        for (int i = 0; i < takeovers; i++) {
            fixture.takeOver();
            load.awaitProgress();
        }
        assertThat(load.stopWithoutErrors()).isEqualTo(fixture.rows());
    }

    @Test
    void springAndHibernateFollowATakeover() throws Exception {
        assertSpringFollowsATakeover(fixture(Vendor.MYSQL));
    }

    @Test
    @Tag("long")
    void springAndHibernateFollowATakeoverOnMariaDb() throws Exception {
        assertSpringFollowsATakeover(fixture(Vendor.MARIADB));
    }

    private void assertSpringFollowsATakeover(JdbcFixture fixture) throws Exception {
        JdbcLoad load = closeLater(new JdbcLoad());
        JdbcSpringApplication application =
                closeLater(new JdbcSpringApplication(load.newPool(fixture.url("quorateReadReplicas=true"), 4)));
        load.addClient(application::saveTwoItems);
        load.addClient(application::saveTwoItems);
        load.addClient(first -> {
            application.readOnlyPort();
            return List.of();
        });
        load.awaitProgress();
        fixture.takeOver();
        load.awaitProgress();

        assertThat(load.stopWithoutErrors()).isEqualTo(fixture.rows());
        awaitThat("read-only transactions use a replica")
                .until(() -> application.readOnlyPort() != fixture.primary().port());
    }

    /** One takeover serves all checks. */
    @ParameterizedTest
    @EnumSource
    void connectionsMoveWithTheirStateOrFail(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        List<Check> checks = new ArrayList<>(List.of(
                settingsMove(closeLater(fixture.connect()), fixture),
                lastInsertIdFails(closeLater(fixture.connect()))));
        for (String mode : List.of(CLIENT_SIDE, SERVER_SIDE)) {
            checks.add(statementsMove(closeLater(fixture.connect(mode, "quorateMoveAfterCall=true"))));
            checks.add(batchesMove(closeLater(fixture.connect(mode)), 1_000L * checks.size()));
            checks.add(resultsStayReadable(closeLater(fixture.connect(mode))));
        }
        checks.add(metadataStaysReadable(closeLater(fixture.connect())));
        for (String sql :
                List.of("CREATE TEMPORARY TABLE scratch (n INT)", "SELECT GET_LOCK('job', 0)", "CALL twice(1, @b)")) {
            checks.add(stateFails(closeLater(fixture.connect()), sql));
        }

        fixture.takeOver();

        assertAll(checks.stream().map(check -> check::run));
    }

    @ParameterizedTest
    @EnumSource
    void aTakeoverWaitsForOpenTransactionsAndHoldsNewOnes(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        SandboxServer oldPrimary = fixture.primary();
        Connection open = closeLater(fixture.connect());
        Connection idle = closeLater(fixture.connect());
        open.setAutoCommit(false);
        insert(open, 1);

        Future<?> takeover = inBackground(() -> {
            fixture.takeOver();
            return true;
        });
        Future<Integer> held = startHeldCall(() -> {
            int port;
            do {
                port = portOf(idle);
            } while (port == oldPrimary.port());
            return port;
        });
        insert(open, 2);
        open.commit();

        resultOf(takeover);
        assertThat(resultOf(held)).isEqualTo(fixture.primary().port()).isNotEqualTo(oldPrimary.port());
        assertThat(fixture.rows()).containsExactly(1L, 2L);
    }

    /** Returns when the driver makes the call wait. */
    private static <T> Future<T> startHeldCall(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = new Thread(task, "jdbc-test-call");
        thread.start();
        awaitThat("the driver holds the call")
                .until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    @ParameterizedTest
    @EnumSource
    void workThatOutlastsTheDrainDeadlineFails(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        fixture.configure("ProxyDrainMilliseconds", 1_000);
        Connection continuing = closeLater(fixture.connect());
        Connection committing = closeLater(fixture.connect());
        Connection switching = closeLater(fixture.connect());
        for (Connection connection : List.of(continuing, committing, switching)) {
            connection.setAutoCommit(false);
            insert(connection, 1);
        }
        Connection streaming = closeLater(fixture.connect());
        Statement statement = streaming.createStatement();
        statement.setFetchSize(JdbcSamples.streamingFetchSize(streaming));
        ResultSet rows = statement.executeQuery("WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s"
                + " WHERE n < 100) SELECT REPEAT('x', 10000) FROM s");
        rows.next();

        fixture.takeOver();

        assertFails("40001", () -> insert(continuing, 2));
        assertFails("40001", () -> insert(continuing, 3));
        continuing.rollback();
        assertFails("40001", committing::commit);
        assertFails("40001", () -> switching.setAutoCommit(true));
        assertFails("08007", () -> remainingRows(rows));
        statement.close();
        insert(streaming, 4);
        for (Connection connection : List.of(continuing, committing, switching)) {
            insert(connection, 5);
            connection.commit();
        }
        assertThat(fixture.rows()).containsExactly(4L, 5L, 5L, 5L);
    }

    /** The driver hears nothing of the takeover, so the old primary refuses its write. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aSilentDriverDoesNotBlockATakeover(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        fixture.configure("ProxyDrainMilliseconds", 1_000);
        StallableLink network = closeLater(StallableLink.to(fixture.nodePort()));
        Connection idle = closeLater(JdbcFixture.open(vendor.url("127.0.0.1:" + network.port())));
        Connection open = closeLater(JdbcFixture.open(vendor.url("127.0.0.1:" + network.port())));
        open.setAutoCommit(false);
        insert(open, 1);
        network.stall();

        fixture.takeOver();

        assertThatThrownBy(open::commit)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error -> assertThat(error.getSQLState()).isIn("40001", "08007"));
        Future<?> write = startHeldCall(() -> {
            // The takeover may have closed the connection, and a write would then fail with 08007.
            execute(idle, "SELECT 1");
            insert(idle, 2);
            return true;
        });
        network.resume();
        resultOf(write);
        assertThat(fixture.rows()).containsExactly(2L);
    }

    /** A slow write of another client keeps the primary from becoming read-only. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aTakeoverThatRollsBackRaisesNoError(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        SandboxServer primary = fixture.primary();
        JdbcLoad load = closeLater(new JdbcLoad()).addPool(fixture.url());
        Connection pinned = closeLater(fixture.connect());
        execute(pinned, "CREATE TEMPORARY TABLE scratch SELECT 5 AS total");
        load.awaitProgress();
        try (Connection other = JdbcFixture.open(vendor.plainUrl(primary));
                Statement slow = other.createStatement()) {
            slow.execute("CREATE TABLE IF NOT EXISTS other.slow (id INT PRIMARY KEY)");
            Future<String> write = startBlockedCall(() -> slow.execute("INSERT INTO other.slow SELECT SLEEP(60)"));

            assertThat(fixture.tryTakeover().path("Message").asText()).contains("rolled back");

            slow.cancel();
            resultOf(write);
        }
        load.awaitProgress();

        assertThat(load.stopWithoutErrors()).isEqualTo(fixture.rows());
        assertThat(portOf(pinned)).isEqualTo(primary.port());
        assertThat(value(pinned, "SELECT total FROM scratch")).isEqualTo("5");
    }

    // ---- failures

    @ParameterizedTest
    @EnumSource
    void aKilledPrimaryFailsOnlyTheWorkInProgress(Vendor vendor) throws Exception {
        assertFailover(fixture(vendor), /* staysHung= */ false);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void callsToAHungPrimaryAreAborted(Vendor vendor) throws Exception {
        assertFailover(fixture(vendor), /* staysHung= */ true);
    }

    private void assertFailover(JdbcFixture fixture, boolean staysHung) throws Exception {
        SandboxServer oldPrimary = fixture.primary();
        fixture.awaitReadyForFailover();
        List<BlockedCall> calls = new ArrayList<>();
        List<Connection> untouched = new ArrayList<>();
        for (String transport : List.of(fixture.vendor.noTls, fixture.vendor.tls)) {
            calls.add(new BlockedCall(inTransaction(fixture, transport), Connection::commit, "08007"));
            calls.add(new BlockedCall(inTransaction(fixture, transport), open -> insert(open, 2), "40001"));
            calls.add(new BlockedCall(inTransaction(fixture, transport), Connection::rollback, "success"));
            calls.add(new BlockedCall(closeLater(fixture.connect(transport)), idle -> insert(idle, 3), "08007"));
            calls.add(new BlockedCall(
                    closeLater(fixture.connect(transport)), idle -> value(idle, "SELECT MAX(n) FROM item"), "08007"));
            untouched.add(inTransaction(fixture, transport));
            assertThat(value(untouched.get(untouched.size() - 1), "SHOW STATUS LIKE 'Ssl_cipher'")
                            .isEmpty())
                    .isEqualTo(transport.equals(fixture.vendor.noTls));
        }
        Connection idle = closeLater(fixture.connect());
        try {
            oldPrimary.pause();
            List<Future<String>> states = calls.stream()
                    .map(call -> startBlockedCall(() -> call.action().accept(call.connection())))
                    .toList();
            Future<Connection> opening = inBackground(() -> fixture.connect("quorateWaitMilliseconds=100000"));
            if (!staysHung) {
                oldPrimary.kill();
            }
            for (int i = 0; i < calls.size(); i++) {
                assertThat(resultOf(states.get(i)))
                        .as("call %d", i)
                        .isEqualTo(calls.get(i).state());
            }
            assertThat(portOf(closeLater(resultOf(opening)))).isNotEqualTo(oldPrimary.port());
            insert(idle, 9);
            for (Connection connection : untouched) {
                assertFails("40001", connection::commit);
            }
            for (BlockedCall call : calls) {
                if (call.state().equals("40001")) {
                    call.connection().rollback();
                }
                insert(call.connection(), 9);
                call.connection().setAutoCommit(true);
            }
        } finally {
            oldPrimary.kill();
            oldPrimary.start();
        }
        fixture.awaitHealthy();
        assertThat(fixture.rows()).hasSize(calls.size() + 1).containsOnly(9L);
    }

    @FunctionalInterface
    private interface Action {
        void accept(Connection connection) throws SQLException;
    }

    private record BlockedCall(Connection connection, Action action, String state) {}

    private Connection inTransaction(JdbcFixture fixture, String... parameters) throws SQLException {
        Connection connection = closeLater(fixture.connect(parameters));
        connection.setAutoCommit(false);
        insert(connection, 1);
        return connection;
    }

    @ParameterizedTest
    @EnumSource
    void aKilledConnectionFailsLikeALostServer(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        Connection connection = inTransaction(fixture);
        String id = value(connection, "SELECT CONNECTION_ID()");
        Future<String> call = startBlockedCall(() -> execute(connection, "UPDATE item SET n = SLEEP(60)"));

        fixture.primary().execute("KILL " + id);

        assertThat(resultOf(call)).isEqualTo("40001");
        connection.rollback();
        insert(connection, 2);
        connection.commit();
        assertThat(fixture.rows()).containsExactly(2L);
    }

    // ---- ordinary use

    @ParameterizedTest
    @EnumSource
    void ordinaryCallsBehaveAsWithThePlainDriver(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        for (String mode : List.of(CLIENT_SIDE, SERVER_SIDE)) {
            String parameters = mode + "&allowMultiQueries=true";
            Map<String, String> expected = JdbcSamples.run(vendor.plainUrl(fixture.primary(), parameters));

            Map<String, String> actual = JdbcSamples.run(fixture.url(parameters));

            assertThat(expected.keySet().stream()
                            .filter(name -> !Objects.equals(expected.get(name), actual.get(name)))
                            .map(name -> name + ": " + actual.get(name) + ", not " + expected.get(name)))
                    .as(mode)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void wrongSettingsNameTheCauseAndNoSecret(Vendor vendor) throws Exception {
        JdbcFixture fixture = fixture(vendor);
        String url = fixture.url("user=" + JdbcFixture.USER, "quorateToken=token-secret");
        String right = url + "&password=" + JdbcFixture.PASSWORD;

        assertRefused(right.replace("/shop/", "/shpo/"), "08001", "shpo");
        assertRefused(right.replace("/orders", "/missing"), "42000", "missing");
        assertRefused(url + "&password=wrong-secret", "28000", "Access denied");
        assertRefused(right + "&quorateTls=true", "08001", "quorateTls");
        assertRefused(right + "&quorateTokn=other-secret", "08001", "quorateTokn");
        assertRefused(right.replace("//", "//app:url-secret@"), "08001", "credentials");
    }

    @Test
    void connectionsShareOneStreamAndLeaveNoThread() throws Exception {
        JdbcFixture fixture = fixture(Vendor.MARIADB);
        awaitThat("earlier connections have left no thread")
                .until(() -> driverThreads().isEmpty());
        QuorateDataSource source = new QuorateDataSource();
        source.setUrl(fixture.url("quorateReadReplicas=true"));
        source.setUser(JdbcFixture.USER);
        source.setPassword(JdbcFixture.PASSWORD);
        try (JdbcLoad load = new JdbcLoad().addPool(fixture.url());
                Connection connection = source.getConnection()) {
            load.awaitProgress();
            insert(connection, 1);
            assertThat(driverThreads()).hasSize(1);
            // The report of an idle server needs a thread of its own.
            fixture.takeOver();
        }
        awaitThat("no thread is left")
                .untilAsserted(() -> assertThat(driverThreads()).isEmpty());
    }

    private static List<String> driverThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.matches("quorate-(jdbc|client).*"))
                .toList();
    }
}
