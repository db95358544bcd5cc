package io.quorate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.JdbcConnection;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A real server behind three relays, which the driver takes for two primaries and a replica. The test announces the
 * routes, so that a move happens at an exact point and needs no replication.
 */
final class RoutedServer implements AutoCloseable {

    enum Connector {
        MYSQL(ServerDistribution.MYSQL_8_4),
        MARIADB(ServerDistribution.MARIADB_11_4);

        final ServerDistribution distribution;

        Connector(ServerDistribution distribution) {
            this.distribution = distribution;
        }
    }

    private static final String SETTINGS =
            "?user=app&password=app&allowPublicKeyRetrieval=true&sslMode=DISABLED&allowMultiQueries=true&";

    final StallableLink replica;

    private final String scheme;
    private final SandboxServer server;
    private final Connection admin;
    private final List<StallableLink> primaries = new ArrayList<>();
    private volatile Router router;
    private volatile boolean isHeld;
    private volatile boolean isDrained;
    private boolean isReadOnly;
    private long sequence;

    /** The property {@code driver.server} names another version than the connector's own. */
    RoutedServer(Connector connector) throws SQLException {
        ServerDistribution version =
                ServerDistribution.valueOf(System.getProperty("driver.server", connector.distribution.name()));
        scheme = connector.name().toLowerCase(Locale.ROOT);
        server = TestServers.sandbox(version).start(version);
        admin = server.connect();
        administer(
                "SET GLOBAL log_bin_trust_function_creators = 1",
                "CREATE USER app@'%' IDENTIFIED BY 'app'",
                "GRANT ALL ON tenant.* TO app@'%'");
        for (String database : List.of("a", "b")) {
            administer(
                    "CREATE DATABASE " + database,
                    "GRANT ALL ON " + database + ".* TO app@'%'",
                    "USE " + database,
                    "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, n INT NOT NULL, v VARBINARY(200))",
                    "CREATE TRIGGER note BEFORE INSERT ON t FOR EACH ROW IF NEW.v = 'note' THEN SET @noted = NEW.n; END IF",
                    "CREATE FUNCTION add_row(k INT) RETURNS INT BEGIN INSERT INTO t (n) VALUES (k); RETURN k; END",
                    "CREATE FUNCTION set_x() RETURNS INT BEGIN SET @x = 42; RETURN 1; END",
                    "CREATE FUNCTION set_zone() RETURNS INT BEGIN SET time_zone = '+07:00', group_concat_max_len = 77; RETURN 1; END",
                    "CREATE FUNCTION set_sort_length() RETURNS INT BEGIN SET max_sort_length = 99; RETURN 1; END",
                    "CREATE VIEW adding AS SELECT add_row(-1) AS n",
                    "CREATE PROCEDURE twice(IN k INT, OUT r INT) SELECT 2 * k INTO r",
                    "CREATE PROCEDURE begins(k INT) BEGIN START TRANSACTION; INSERT INTO t (n) VALUES (k); END",
                    "CREATE PROCEDURE commits(k INT) BEGIN INSERT INTO t (n) VALUES (k); COMMIT; INSERT INTO t (n) VALUES (k + 1); END",
                    "CREATE PROCEDURE fails(k INT) BEGIN CALL begins(k); INSERT INTO t (n) VALUES (NULL); END",
                    "CREATE PROCEDURE leaves_state() BEGIN SET @y = 'left', max_sort_length = 98; SELECT 1; END");
        }
        primaries.add(StallableLink.to(server.port()));
        primaries.add(StallableLink.to(server.port()));
        replica = StallableLink.to(server.port());
        reset();
    }

    synchronized void administer(String... statements) {
        try (Statement statement = admin.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ends all faults, and empties the tables. */
    RoutedServer reset() {
        setReadOnly(false);
        for (StallableLink link : List.of(primaries.get(0), primaries.get(1), replica)) {
            link.restore();
            link.resetAt("no request has this text", false, () -> {});
        }
        administer("DELETE FROM a.t", "DELETE FROM b.t");
        router = new Router(new Router.Clock() {
            @Override
            public void await(CountDownLatch change, long nanos) throws InterruptedException {
                setReadOnly(false);
                if (isHeld && isDrained) {
                    move();
                }
                Router.Clock.SYSTEM.await(change, Math.min(nanos, 2_000_000));
            }
        });
        move();
        return this;
    }

    Connection connect(String settings) throws SQLException {
        DriverUrl url =
                new DriverUrl("jdbc:quorate:" + scheme + "://node/shop/a" + SETTINGS + settings, new Properties());
        return ConnectionProxy.of(Session.open(url, router, new VendorConnector(url), url.waitLimit(), () -> {}));
    }

    Connection connectPlain(String settings) throws SQLException {
        return DriverManager.getConnection("jdbc:" + scheme + "://" + server.key() + "/a" + SETTINGS + settings);
    }

    /** A pool of one connection, which starts when it is first used. */
    HikariDataSource pool(String settings) {
        HikariDataSource pool = new HikariDataSource();
        pool.setMaximumPoolSize(1);
        pool.setDataSource(new DriverManagerDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return connect(settings);
            }

            @Override
            public void setLoginTimeout(int seconds) {}
        });
        return pool;
    }

    /** The wrapped driver's connection. */
    Connection unwrap(Connection connection) throws SQLException {
        return scheme.equals("mysql")
                ? connection.unwrap(JdbcConnection.class)
                : connection.unwrap(org.mariadb.jdbc.Connection.class);
    }

    synchronized StallableLink primary() {
        return primaries.get(0);
    }

    /** Names another primary without a warning, as a failover does. */
    synchronized void move() {
        Collections.reverse(primaries);
        announce(Duration.ZERO);
    }

    /** Holds new work. The move follows once the driver is idle and a call waits. */
    void beginTakeover() {
        announce(Duration.ofSeconds(20));
    }

    /** The server becomes writable again as soon as a call waits. */
    synchronized void setReadOnly(boolean isOn) {
        if (isReadOnly != isOn) {
            administer("SET GLOBAL read_only = " + isOn);
        }
        isReadOnly = isOn;
    }

    private synchronized void announce(Duration hold) {
        isHeld = !hold.isZero();
        isDrained = false;
        router.accept(
                new Route(
                        /* isAuthoritative= */ true,
                        1,
                        ++sequence,
                        Optional.of(keyOf(primary())),
                        Optional.empty(),
                        Optional.of(keyOf(primaries.get(1))).filter(successor -> isHeld),
                        List.of(keyOf(replica)),
                        List.of(),
                        hold,
                        isHeld ? List.of(keyOf(primary())) : List.of(),
                        List.of()),
                (number, servers) -> isDrained = true);
    }

    private static ServerKey keyOf(StallableLink link) {
        return new ServerKey("127.0.0.1", link.port());
    }

    /** The committed rows, as database, number and value. */
    List<String> rows() throws SQLException {
        return column(
                "SELECT CONCAT_WS(' ', 'a', n, HEX(v)) FROM a.t UNION ALL SELECT CONCAT_WS(' ', 'b', n, HEX(v)) FROM b.t ORDER BY 1");
    }

    /** Waits for the statements that the server still runs for closed connections. */
    List<String> finalRows() throws SQLException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!column("SELECT id FROM information_schema.processlist WHERE user = 'app'")
                .isEmpty()) {
            assertThat(System.nanoTime() - deadline)
                    .as("a connection has stayed open")
                    .isNegative();
            LockSupport.parkNanos(500_000);
        }
        return rows();
    }

    private List<String> column(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = admin.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    @Override
    public void close() throws SQLException {
        try (server;
                replica;
                admin) {
            primaries.forEach(StallableLink::close);
        }
    }
}
