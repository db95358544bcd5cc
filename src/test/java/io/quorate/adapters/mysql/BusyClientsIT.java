package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.BusyClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A takeover's pre-flight check finds table locks, and does not mistake ordinary writes for them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the first test
class BusyClientsIT {

    private static final Duration MIN_AGE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private MySqlFixture fixture;
    private SandboxServer server;

    @BeforeAll
    void start() {
        fixture = new MySqlFixture();
        fixture.assumeAvailable(ServerDistribution.MYSQL_8_0);
        server = fixture.sandbox()
                .start(ServerSpec.of(ServerDistribution.MYSQL_8_0).with("performance-schema-max-metadata-locks=1000"));
        server.execute("CREATE DATABASE app", "CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY)");
    }

    @AfterAll
    void stop() {
        fixture.close();
    }

    /**
     * The server reads a lock and its session's state at different moments. A statement that ends in between can look
     * like an idle session that holds a lock.
     */
    @Test
    void aStatementThatEndsDuringTheCheckIsNotReportedAsATableLock() throws Exception {
        AtomicBoolean shouldStop = new AtomicBoolean();
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        List<BusyClient> busyClients = new ArrayList<>();
        try (ServerGateway gateway = MySqlFixture.operationsGateway(server.key())) {
            for (int i = 0; i < 4; i++) {
                writers.add(CompletableFuture.runAsync(() -> writeUntil(shouldStop), task -> new Thread(task).start()));
            }
            for (int i = 0; i < 1500; i++) {
                busyClients.addAll(gateway.clients().listBusyClients(Duration.ofHours(1)));
            }
        } finally {
            shouldStop.set(true);
            writers.forEach(CompletableFuture::join);
        }
        assertThat(server.queryOne("SELECT id FROM app.t LIMIT 1")).isPresent();
        assertThat(busyClients).isEmpty();
    }

    /** The server subtracts whole-second timestamps, so it can report a 1 ms old transaction as 1 s old. */
    @Test
    void aTransactionIsNeverReportedAsOlderThanItIs() throws Exception {
        try (ServerGateway gateway = MySqlFixture.operationsGateway(server.key());
                Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            gateway.clients().listBusyClients(MIN_AGE);
            // Start the transaction 200 ms before the server's clock reaches a full second.
            statement.execute("DO SLEEP((1800000 - MICROSECOND(NOW(6))) % 1000000 / 1000000)");
            long startNanos = System.nanoTime();
            statement.execute("BEGIN");
            statement.execute("INSERT INTO app.t VALUES ()");

            // InnoDB refreshes its transaction list only if the list has not been read for 100 ms.
            List<BusyClient> busyClients = Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(150))
                    .until(() -> gateway.clients().listBusyClients(MIN_AGE), clients -> !clients.isEmpty());

            Duration age = Duration.ofNanos(System.nanoTime() - startNanos);
            assertThat(busyClients).singleElement().satisfies(client -> {
                assertThat(client.activity()).isEqualTo(BusyClient.Activity.IDLE_TRANSACTION);
                assertThat(client.minDuration()).isGreaterThanOrEqualTo(MIN_AGE).isLessThanOrEqualTo(age);
            });
            statement.execute("ROLLBACK");
        }
    }

    @Test
    void anIdleSessionWithAWriteLockIsFound() throws Exception {
        try (ServerGateway gateway = MySqlFixture.operationsGateway(server.key());
                Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("LOCK TABLES app.t WRITE");

            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(gateway.clients().listBusyClients(MIN_AGE))
                            .extracting(BusyClient::activity)
                            .containsExactly(BusyClient.Activity.TABLE_LOCKS));
            statement.execute("UNLOCK TABLES");
        }
    }

    private void writeUntil(AtomicBoolean shouldStop) {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            while (!shouldStop.get()) {
                statement.execute("INSERT INTO app.t VALUES ()");
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
