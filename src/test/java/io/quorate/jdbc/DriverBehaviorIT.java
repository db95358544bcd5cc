package io.quorate.jdbc;

import static io.quorate.jdbc.ProgramRun.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.jdbc.RoutedServer.Connector;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scripted cases on real servers with both connectors: lost transactions, moving state, pools and timeouts. */
class DriverBehaviorIT {

    private static final String REPLICAS = "quorateReadReplicas=true";
    private static final Map<Connector, RoutedServer> SERVERS = new EnumMap<>(Connector.class);

    private final List<AutoCloseable> resources = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test connects first.
    private RoutedServer server;

    private Connection connect(Connector connector, String settings) throws SQLException {
        if (!SERVERS.containsKey(connector)) {
            SERVERS.put(connector, new RoutedServer(connector));
        }
        server = SERVERS.get(connector).reset();
        return closeLater(server.connect(settings));
    }

    private HikariDataSource pool(Connector connector, String settings) throws SQLException {
        connect(connector, settings).close();
        return closeLater(server.pool(settings));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.add(0, resource);
        return resource;
    }

    @AfterEach
    void closeResources() throws Exception {
        if (server != null) {
            server.primary().resume();
        }
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @AfterAll
    static void stopServers() throws SQLException {
        for (RoutedServer started : SERVERS.values()) {
            started.close();
        }
        SERVERS.clear();
    }

    @ParameterizedTest
    @EnumSource
    void aLostTransactionEndsWithRollbackOnANewStatement(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        execute(connection, "START TRANSACTION");
        insert(connection, 1);
        server.move();

        assertFails("40001", () -> insert(connection, 2));
        execute(connection, "ROLLBACK");
        insert(connection, 3);
        assertThat(server.rows()).containsExactly("a 3");
    }

    @ParameterizedTest
    @EnumSource
    void aPreparedStatementKeepsItsDatabase(Connector connector) throws Exception {
        Connection connection = connect(connector, "useServerPrepStmts=true");
        PreparedStatement insert = connection.prepareStatement("INSERT INTO t (n) VALUES (1)");
        insert.execute();
        connection.setCatalog("b");
        server.beginTakeover();

        insert.execute();
        insert(connection, 2);
        assertThat(server.rows()).containsExactly("a 1", "a 1", "b 2");
    }

    @ParameterizedTest
    @EnumSource
    void onlyThePresentDatabaseMoves(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        Connection stranded = closeLater(server.connect(""));
        server.administer("CREATE DATABASE tenant");
        stranded.setCatalog("tenant");
        execute(connection, "USE tenant");
        execute(connection, "USE b");
        execute(connection, "DROP DATABASE tenant");
        server.move();

        assertThat(execute(connection, "SELECT DATABASE()")).isEqualTo("b");
        assertFails("08006", () -> insert(stranded, 1));
        assertThat(stranded.isClosed()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aRefusedWriteIsNotRepeatedWithoutUnwrappedWork(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        connection.setAutoCommit(false);
        insert(server.unwrap(connection), 1);
        server.setReadOnly(true);

        assertFails("08007", () -> insert(connection, 2));
        assertFails("08007", connection::commit);
        assertThat(server.rows()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptedQueryMayHaveWritten(Connector connector) throws Exception {
        Connection connection = connect(connector, REPLICAS);
        for (String sql : List.of("SELECT add_row(1)", "SELECT n FROM adding")) {
            server.primary().resetAt(sql, true, () -> {});
            assertFails("08007", () -> execute(connection, sql));
        }
        connection.setReadOnly(true);
        server.replica.resetAt("FROM t", true, () -> {});
        assertFails("08006", () -> execute(connection, "SELECT n FROM t"));
        connection.close();
        assertThat(server.finalRows()).containsExactly("a -1", "a 1");
    }

    @ParameterizedTest
    @EnumSource
    void stateOnAReplicaDoesNotPreventWrites(Connector connector) throws Exception {
        Connection connection = connect(connector, REPLICAS);
        connection.setReadOnly(true);
        connection.createStatement().executeQuery("CALL leaves_state()").close();
        execute(connection, "SELECT @n := 1");
        connection.setReadOnly(false);

        execute(connection, "INSERT INTO t (n) VALUES (@n + LENGTH(@y))");
        assertThat(server.rows()).containsExactly("a 5");
    }

    @ParameterizedTest
    @EnumSource
    void aTakeoverDoesNotHoldAThreadThatHasATransaction(Connector connector) throws Exception {
        Connection outer = connect(connector, "");
        outer.setAutoCommit(false);
        insert(outer, 1);
        server.beginTakeover();

        insert(closeLater(server.connect("quorateWaitMilliseconds=10000")), 2);
        outer.commit();
        assertThat(server.rows()).containsExactly("a 1", "a 2");
    }

    @ParameterizedTest
    @EnumSource
    void aPinEndsWithItsCause(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        ProgramRun run = new ProgramRun(server, connection);
        run.executePrepared("SELECT GET_LOCK(?, 10)", "it's");
        for (String sql : List.of(
                "CREATE TEMPORARY TABLE scratch (n INT)",
                "DROP TABLE a.`scratch`",
                "LOCK TABLES t READ",
                "UNLOCK TABLES",
                "PREPARE s FROM 'DO 1'",
                "DEALLOCATE PREPARE s",
                "SELECT RELEASE_LOCK('it''s')",
                "SET @total = 1.50")) {
            execute(connection, sql);
        }
        server.move();

        assertThat(execute(connection, "SELECT @total")).isEqualTo("1.50");
    }

    @ParameterizedTest
    @EnumSource
    void theRoleAndTheLastGeneratedIdMove(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        server.administer("CREATE ROLE clerk", "GRANT clerk TO app@'%'");
        execute(connection, "SET ROLE clerk");
        insert(connection, 7);
        server.beginTakeover();

        assertThat(execute(connection, "SELECT n, CURRENT_ROLE() LIKE '%clerk%' FROM t WHERE id = LAST_INSERT_ID()"))
                .isEqualTo("7|1");
    }

    @ParameterizedTest
    @EnumSource
    void theNextBorrowerIsNotBoundByTheLastOnesState(Connector connector) throws Exception {
        HikariDataSource pool = pool(connector, "");
        try (Connection first = pool.getConnection()) {
            insert(first, 1);
            execute(first, "CALL twice(1, @r)");
            execute(first, "CREATE TEMPORARY TABLE scratch (n INT)");
        }
        Connection second = closeLater(pool.getConnection());
        server.move();

        assertThat(execute(second, "SELECT @r")).isEqualTo("2");
        assertFails("08006", () -> execute(second, "SELECT LAST_INSERT_ID()"));
    }

    @ParameterizedTest
    @EnumSource
    void stateFromThePoolsSetUpIsNeverDropped(Connector connector) throws Exception {
        HikariDataSource pool = pool(connector, "");
        pool.setConnectionInitSql("CREATE TEMPORARY TABLE t (n INT)");
        pool.getConnection().close();
        Connection second = closeLater(pool.getConnection());
        server.move();

        assertThat(second.isValid(10)).isFalse();
        assertFails("08006", () -> insert(second, 1));
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheEndOfARequestDropsState(Connector connector) throws Exception {
        Connection ended = connect(connector, "");
        Connection running = closeLater(server.connect(""));
        for (Connection connection : List.of(ended, running)) {
            connection.beginRequest();
            execute(connection, "CALL leaves_state()");
            connection.clearWarnings();
        }
        ended.endRequest();
        server.move();

        insert(ended, 1);
        assertFails("08006", () -> insert(running, 2));
    }

    @ParameterizedTest
    @EnumSource
    void aPoolStartsAndReadsWithoutAPrimary(Connector connector) throws Exception {
        HikariDataSource pool = pool(connector, REPLICAS + "&quorateWaitMilliseconds=10000");
        server.primary().cut();

        for (int i = 0; i < 2; i++) {
            try (Connection connection = pool.getConnection()) {
                assertThat(connection.isValid(10)).isTrue();
                connection.setAutoCommit(false);
                connection.setReadOnly(true);
                assertThat(execute(connection, "SELECT COUNT(*) FROM t")).isEqualTo("0");
                connection.commit();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPromotionEndsTheConnectionThatCancelsAQuery(Connector connector) throws Exception {
        Connection connection = connect(connector, "socketTimeout=0&connectTimeout=0");
        Statement statement = connection.createStatement();
        statement.setQueryTimeout(1);
        server.primary().stall();
        Future<?> call = onOwnThread(() -> assertFails("08007", () -> statement.executeQuery("SELECT n FROM t")));
        CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(server::move);

        // Connector/J gives that connection up after 30 seconds.
        call.get(25, TimeUnit.SECONDS);
        assertThat(execute(connection, "SELECT 1")).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource
    void aTimeoutOrCancelEndsTheWaitForAServer(Connector connector) throws Exception {
        Connection connection = connect(connector, "quorateWaitMilliseconds=15000");
        server.move();
        server.primary().cut();
        PreparedStatement statement = connection.prepareStatement("SELECT 1");

        statement.setQueryTimeout(1);
        assertThatThrownBy(statement::execute).isInstanceOf(SQLTimeoutException.class);
        statement.setQueryTimeout(0);
        Future<?> call = onOwnThread(() -> assertFails("70100", statement::execute));
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            statement.cancel();
            return call.isDone();
        });
        call.get();
    }

    @ParameterizedTest
    @EnumSource
    void aFailedCommitFailsUntilTheRollback(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        connection.setAutoCommit(false);
        insert(connection, 1);
        server.move();

        assertFails("40001", connection::commit);
        assertFails("40001", connection::commit);
        assertFails("40001", () -> execute(connection, "COMMIT"));
        connection.rollback();
        connection.commit();
    }

    /** The replica is writable here, as it is for a privileged account. */
    @ParameterizedTest
    @EnumSource
    void aReplicaTakesNoWrite(Connector connector) throws Exception {
        Connection connection = connect(connector, REPLICAS);
        connection.setReadOnly(true);

        assertFails("25006", () -> execute(connection, "SELECT add_row(1)"));
        assertFails("25006", () -> execute(connection, "START TRANSACTION READ WRITE"));
    }

    /** A known issue: the value should be 99, or the connection should close. */
    @ParameterizedTest
    @EnumSource
    void expectedFailureAFunctionsChangeOfAnUntrackedVariableIsLost(Connector connector) throws Exception {
        Connection connection = connect(connector, "");
        execute(connection, "SELECT set_sort_length()");
        server.move();

        assertThat(execute(connection, "SELECT @@max_sort_length")).isEqualTo("1024");
    }

    /** The common pool may have only one thread, which a blocked call must not occupy. */
    private static Future<?> onOwnThread(Runnable call) {
        return CompletableFuture.runAsync(call, task -> new Thread(task, "jdbc-test-call").start());
    }

    private static void insert(Connection connection, int n) throws SQLException {
        execute(connection, "INSERT INTO t (n) VALUES (" + n + ")");
    }

    private static void assertFails(String state, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error -> assertThat(error.getSQLState()).as("%s", error).isEqualTo(state));
    }
}
