package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.cluster.Certificates;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerPool;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.RecommendedConfiguration;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.util.Throwables;

/** The lossless cluster {@code shop} with the database {@code orders}, as an application sees it through the driver. */
final class JdbcFixture implements AutoCloseable {

    static final String USER = "jdbc_app";
    static final String PASSWORD = "database-secret";

    /** Generous, so that a busy machine aborts no transaction. */
    static final int LONG_DRAIN_MILLIS = 20_000;

    /** Each server version with the driver of its own vendor. */
    enum Vendor {
        MYSQL(ServerDistribution.MYSQL_8_4, "mysql", "sslMode=REQUIRED", "sslMode=DISABLED"),
        MARIADB(ServerDistribution.MARIADB_11_4, "mariadb", "sslMode=trust", "sslMode=disable");

        final ServerDistribution distribution;
        final String scheme;
        final String tls;
        final String noTls;

        Vendor(ServerDistribution distribution, String scheme, String tls, String noTls) {
            this.distribution = distribution;
            this.scheme = scheme;
            this.tls = tls;
            this.noTls = noTls;
        }

        String url(String nodes, String... parameters) {
            return "jdbc:quorate:" + scheme + "://" + nodes + "/shop/orders" + query(parameters);
        }

        String plainUrl(SandboxServer server, String... parameters) {
            return "jdbc:" + scheme + "://" + server.key() + "/orders" + query(parameters);
        }

        /** MariaDB's driver requires TLS by default, which not every test server offers. */
        private String query(String... parameters) {
            String given = String.join("&", parameters);
            String transport = this == MARIADB && !given.contains("sslMode=") ? noTls + "&" : "";
            return "?allowPublicKeyRetrieval=true&" + transport + given;
        }
    }

    final Vendor vendor;
    final FailoverFixture cluster;
    private final DurabilityFixture durability;
    private volatile SandboxServer primary;

    JdbcFixture(Vendor vendor, Path folder) {
        this(vendor, folder, topology -> topology, Map.of());
    }

    JdbcFixture(
            Vendor vendor,
            Path folder,
            UnaryOperator<TopologyBuilder> configureTopology,
            Map<String, ?> extraSettings) {
        Map<String, Object> settings = RecommendedConfiguration.values();
        settings.putAll(Map.of(
                "InstancePollSeconds",
                1,
                "DetectClusterAliasQuery",
                "SELECT 'shop'",
                "ReplicationCredentialsQuery",
                "SELECT 'repl', 'repl'",
                "RecoveryPeriodBlockSeconds",
                1,
                "ProxyDrainMilliseconds",
                LONG_DRAIN_MILLIS));
        settings.putAll(extraSettings);
        TopologyBuilder topology = TestServers.topology(vendor.distribution).with(DurabilityFixture.OPTIONS);
        if (vendor == Vendor.MARIADB) {
            topology = topology.with(tlsOptions(folder));
        }
        ServerPool.Lease lease =
                TestServers.lease(configureTopology.apply(topology).replicas(2));
        this.vendor = vendor;
        primary = lease.servers().primary();
        try {
            primary.execute("SET GLOBAL read_only = 0");
            createSchema(primary);
            cluster = FailoverFixture.startNode(lease, servers -> settings);
        } catch (RuntimeException | Error e) {
            lease.servers().close();
            throw e;
        }
        durability = new DurabilityFixture(cluster);
        try {
            durability.writers.close();
            durability.allowLoadingPlugins();
            awaitHealthy();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** MariaDB can generate a certificate, but needs many seconds for its key. */
    private static String[] tlsOptions(Path folder) {
        try {
            Certificates certificates = new Certificates(folder);
            certificates.createAuthority("ca");
            Certificates.IssuedCertificate issued = certificates.issue("ca", "server", "IP:127.0.0.1");
            return new String[] {"ssl=ON", "ssl-cert=" + issued.certificate(), "ssl-key=" + issued.key()};
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until the only writable server has both others as replicas that acknowledge its commits. */
    void awaitHealthy() {
        durability.awaitAsserted("one server is writable, and no recovery runs", () -> {
            assertThat(cluster.recoveries()).noneMatch(RecoveryRecord::isRunning);
            List<SandboxServer> writable = cluster.writableServers();
            assertThat(writable).hasSize(1);
            primary = writable.get(0);
        });
        cluster.awaitHealthy(primary, 2);
        durability.awaitGuarantee(primary, replicas(), 1);
    }

    void awaitReadyForFailover() {
        durability.awaitReadyForFailover();
    }

    /** The column {@code n} is not unique, so a repeated write would show. */
    static void createSchema(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE orders",
                "CREATE DATABASE other",
                "CREATE TABLE orders.item (id BIGINT AUTO_INCREMENT PRIMARY KEY, n BIGINT NOT NULL, data LONGBLOB)",
                "CREATE USER " + USER + "@'%' IDENTIFIED BY '" + PASSWORD + "'",
                "GRANT ALL ON orders.* TO " + USER + "@'%'",
                "GRANT ALL ON other.* TO " + USER + "@'%'",
                "CREATE DEFINER = " + USER + "@'%' PROCEDURE orders.twice(IN a INT, OUT b INT) SET b = 2 * a");
    }

    /** The primary as of the last {@link #awaitHealthy}. */
    SandboxServer primary() {
        return primary;
    }

    List<SandboxServer> replicas() {
        return cluster.servers().servers().stream()
                .filter(server -> !server.equals(primary))
                .toList();
    }

    int nodePort() {
        return URI.create(cluster.operator().uri()).getPort();
    }

    String url(String... parameters) {
        return vendor.url("127.0.0.1:" + nodePort(), parameters);
    }

    Connection connect(String... parameters) throws SQLException {
        return open(url(parameters));
    }

    static Connection open(String url) throws SQLException {
        return DriverManager.getConnection(url, USER, PASSWORD);
    }

    /** Prepares the fixture for the next test. */
    JdbcFixture reset() throws IOException {
        configure("ProxyDrainMilliseconds", LONG_DRAIN_MILLIS);
        awaitHealthy();
        primary().execute("TRUNCATE orders.item");
        return this;
    }

    void configure(String key, Object value) throws IOException {
        cluster.node().editConfiguration(Map.of(key, value));
        cluster.node().reload();
    }

    JsonNode tryTakeover() {
        SandboxServer target = replicas().get(0);
        return cluster.operator()
                .read("graceful-master-takeover-auto/shop/" + target.key().host() + "/" + target.port());
    }

    /** Returns when the cluster is healthy again. */
    void takeOver() {
        SandboxServer target = replicas().get(0);
        JsonNode response = tryTakeover();
        assertThat(response.path("Code").asText()).as("%s", response).isEqualTo("OK");
        awaitHealthy();
        assertThat(primary()).isSameAs(target);
    }

    /** The committed values of {@code n}, in ascending order. */
    List<Long> rows() throws SQLException {
        return rowsOn(primary());
    }

    static List<Long> rowsOn(SandboxServer server) throws SQLException {
        List<Long> values = new ArrayList<>();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM orders.item ORDER BY n")) {
            while (rows.next()) {
                values.add(rows.getLong(1));
            }
        }
        return values;
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static void insert(Connection connection, long n) throws SQLException {
        execute(connection, "INSERT INTO orders.item (n) VALUES (" + n + ")");
    }

    /** The last column of the first row. */
    static String value(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(rows.getMetaData().getColumnCount());
        }
    }

    static int portOf(Connection connection) throws SQLException {
        return Integer.parseInt(value(connection, "SELECT @@port"));
    }

    static SQLException assertFails(String sqlState, ThrowingCallable call) {
        SQLException error = catchThrowableOfType(SQLException.class, call);
        assertThat((Throwable) error).as("an error with the state " + sqlState).isNotNull();
        if (!sqlState.equals(error.getSQLState())) {
            throw new AssertionError("expected " + sqlState + ", not " + error.getSQLState() + ": " + error, error);
        }
        return error;
    }

    /** The tests' passwords and tokens end with {@code -secret}. */
    static void assertRefused(String url, String sqlState, String cause) {
        SQLException error =
                assertFails(sqlState, () -> DriverManager.getConnection(url).close());
        assertThat(error.getMessage()).contains(cause);
        assertThat(Throwables.getStackTrace(error)).doesNotContain("-secret");
    }

    static <T> Future<T> inBackground(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task, "jdbc-test-call").start();
        return task;
    }

    /** Returns when the call waits for a server's answer. The result is the call's SQL state, or {@code success}. */
    static Future<String> startBlockedCall(ThrowingCallable call) {
        FutureTask<String> task = new FutureTask<>(() -> {
            SQLException error = catchThrowableOfType(SQLException.class, call);
            return error == null ? "success" : error.getSQLState();
        });
        Thread thread = new Thread(task, "jdbc-test-call");
        thread.start();
        awaitThat("the call waits for the server")
                .until(() -> task.isDone()
                        || Arrays.stream(thread.getStackTrace())
                                .anyMatch(frame -> frame.getClassName().endsWith("SocketImpl")
                                        && frame.getMethodName().equals("read")));
        return task;
    }

    static <T> T resultOf(Future<T> call) throws Exception {
        return call.get(100, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        durability.close();
    }
}
