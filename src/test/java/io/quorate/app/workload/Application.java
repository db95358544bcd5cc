package io.quorate.app.workload;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.demo.sandbox.ClientPrograms;
import io.quorate.demo.sandbox.SandboxServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The schema, the accounts and the acknowledged orders that the workloads share. No account has a global privilege. */
final class Application implements AutoCloseable {

    static final String PASSWORD = "app-password";
    static final int ITEMS = 10_000;

    private final SandboxServer primary;
    private final Path folder;
    private final HikariDataSource pool = new HikariDataSource();
    private final AtomicLong lastOrder = new AtomicLong();
    private final Set<Long> acknowledgedOrders = ConcurrentHashMap.newKeySet();

    Application(SandboxServer primary, Path folder) throws SQLException {
        this.primary = primary;
        this.folder = folder;
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE USER app IDENTIFIED BY '" + PASSWORD + "'",
                "CREATE USER limited IDENTIFIED BY '" + PASSWORD + "' WITH MAX_USER_CONNECTIONS 1",
                "GRANT ALL ON shop.* TO app, limited");
        try (Session session = connect()) {
            session.execute(
                    "CREATE TABLE digits (d INT PRIMARY KEY)",
                    "INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)",
                    "CREATE TABLE items (id INT PRIMARY KEY, name VARCHAR(64) NOT NULL)",
                    "INSERT INTO items SELECT n, SHA2(n, 256) FROM (SELECT a.d + 10 * b.d + 100 * c.d + 1000 * e.d AS n"
                            + " FROM digits a, digits b, digits c, digits e) numbers",
                    "CREATE TABLE orders (id BIGINT PRIMARY KEY)",
                    "CREATE TABLE children (id INT PRIMARY KEY, d INT, FOREIGN KEY (d) REFERENCES digits (d))",
                    "CREATE TABLE counters (id INT PRIMARY KEY, n INT NOT NULL)",
                    "INSERT INTO counters SELECT d, 0 FROM digits",
                    "CREATE TABLE documents (id INT PRIMARY KEY, body MEDIUMBLOB)",
                    "CREATE TABLE imported LIKE items",
                    "CREATE TABLE discarded LIKE items",
                    "CREATE TABLE reports LIKE items",
                    "CREATE TABLE locked LIKE orders");
        }
        pool.setJdbcUrl(url());
        pool.setUsername("app");
        pool.setPassword(PASSWORD);
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(8);
    }

    private String url() {
        return "jdbc:mysql://" + primary.key()
                + "/shop?sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=120000";
    }

    Session connect() throws SQLException {
        return connect("app", PASSWORD);
    }

    Session connect(String user, String password) throws SQLException {
        return new Session(DriverManager.getConnection(url(), user, password));
    }

    Session borrow() throws SQLException {
        return new Session(pool.getConnection());
    }

    /** Inserts an order, which counts as acknowledged once the statements that commit it have succeeded. */
    void order(Session session, String... commitStatements) throws SQLException {
        long id = lastOrder.incrementAndGet();
        session.execute("INSERT INTO orders VALUES (" + id + ")");
        session.execute(commitStatements);
        acknowledgedOrders.add(id);
    }

    Set<Long> acknowledgedOrders() {
        return new TreeSet<>(acknowledgedOrders);
    }

    static Set<Long> ordersOn(SandboxServer server) throws SQLException {
        Set<Long> orders = new TreeSet<>();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM shop.orders")) {
            while (rows.next()) {
                orders.add(rows.getLong(1));
            }
        }
        return orders;
    }

    /** Runs the vendor's dump program, and returns the number of items in the dump. */
    int dump(String arguments) {
        String program = primary.distribution().isMariaDb() ? "mariadb-dump" : "mysqldump --set-gtid-purged=OFF";
        String command =
                "MYSQL_PWD=" + PASSWORD + " " + program + " --user=app --no-tablespaces --skip-extended-insert "
                        + arguments + " >\"$FILE\"; grep -c '^INSERT INTO `items`' \"$FILE\"";
        String output = new ClientPrograms(primary)
                .run(command, folder.resolve("dump.sql"))
                .strip();
        return Integer.parseInt(output.substring(output.lastIndexOf('\n') + 1));
    }

    @Override
    public void close() {
        pool.close();
    }
}
