package io.quorate.app;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Clients of a shop whose schema has a cascading key, a trigger and a table without a key. */
final class ShopLoad implements AutoCloseable {

    static final List<String> TABLES = List.of("shop.orders", "shop.items", "shop.audit");

    private static final int CLIENTS = 4;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final AtomicLong lastOrder = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<Thread> clients = new ArrayList<>();
    private volatile SandboxServer primary;
    private volatile boolean cancelsOrders;
    private volatile boolean isStopped;

    ShopLoad(SandboxServer primary) {
        this.primary = primary;
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id BIGINT PRIMARY KEY, note VARCHAR(40))",
                "CREATE TABLE shop.items (id BIGINT AUTO_INCREMENT PRIMARY KEY, order_id BIGINT NOT NULL,"
                        + " FOREIGN KEY (order_id) REFERENCES shop.orders (id) ON DELETE CASCADE)",
                "CREATE TABLE shop.audit (order_id BIGINT)",
                "CREATE TRIGGER shop.audit_order AFTER INSERT ON shop.orders FOR EACH ROW INSERT INTO shop.audit VALUES (NEW.id)",
                "CREATE USER shop IDENTIFIED BY 'shop'",
                "GRANT SELECT, INSERT, DELETE ON shop.* TO shop");
    }

    void start() {
        for (int i = 0; i < CLIENTS; i++) {
            Thread client = new Thread(this::run, "shop-client-" + i);
            clients.add(client);
            client.start();
        }
    }

    void writeTo(SandboxServer server) {
        primary = server;
    }

    /** Whether each transaction also deletes the client's previous order, and with it that order's items. */
    void setCancelsOrders(boolean isEnabled) {
        cancelsOrders = isEnabled;
    }

    Set<Long> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    private void run() {
        while (!isStopped) {
            String url = "jdbc:mysql://" + primary.key() + "/shop?sslMode=DISABLED&allowPublicKeyRetrieval=true";
            try (Connection connection = DriverManager.getConnection(url, "shop", "shop");
                    Statement statement = connection.createStatement()) {
                for (long previous = 0; !isStopped; LockSupport.parkNanos(PAUSE.toNanos())) {
                    previous = order(statement, previous);
                }
            } catch (SQLException primaryHasChanged) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private long order(Statement statement, long previous) throws SQLException {
        long id = lastOrder.incrementAndGet();
        statement.execute("BEGIN");
        statement.execute("INSERT INTO orders VALUES (" + id + ", 'new')");
        statement.execute("INSERT INTO items (order_id) VALUES (" + id + "), (" + id + ")");
        if (cancelsOrders && previous > 0) {
            statement.execute("DELETE FROM orders WHERE id = " + previous);
        }
        statement.execute("COMMIT");
        acknowledged.add(id);
        return id;
    }

    @Override
    public void close() throws InterruptedException {
        isStopped = true;
        for (Thread client : clients) {
            client.join(Duration.ofSeconds(30).toMillis());
        }
    }
}
