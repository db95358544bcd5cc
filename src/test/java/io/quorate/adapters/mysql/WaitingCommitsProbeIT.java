package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Instance;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Tests that a server can be probed while its commits wait for a semi-sync acknowledgement. A resumed failover relies
 * on this when its candidate is already writable but has no replica yet.
 */
class WaitingCommitsProbeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Test
    void aSecondProbeSucceedsAfterPendingSemiSyncCommitsBlockTheFirstProbe() throws Exception {
        ServerDistribution distribution = ServerDistribution.MARIADB_11_4;
        ExecutorService clients = Executors.newCachedThreadPool();
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(distribution);
            try (SandboxTopology topology = fixture.sandbox()
                    .topology(distribution)
                    .with(LosslessSemiSync.options(distribution))
                    .start()) {
                SandboxServer server = topology.primary();
                server.execute("CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)");
                LosslessSemiSync.setSourceEnabled(server, true);
                // The first commit waits for an acknowledgement. The second commit waits behind it while holding
                // the binary log's mutex.
                startCommit(clients, server, 1);
                startCommit(clients, server, 2);
                JdbcServerGateways gateways = singleAccountGateways(MySqlFixture.settings(), InstantSource.system());

                assertThatThrownBy(() -> probe(gateways, server)).isInstanceOf(ServerException.class);
                try (ServerGateway gateway = gateways.withTimeout(server.key(), TIMEOUT)) {
                    gateway.ping(TIMEOUT);
                }
                Instance secondProbeResult = probe(gateways, server);

                assertThat(secondProbeResult.semiSync().waitingCommits()).isPositive();
                assertThat(secondProbeResult.gtid().executed()).isPresent();
                server.kill();
            }
        } finally {
            clients.shutdownNow();
        }
    }

    private static void startCommit(ExecutorService clients, SandboxServer server, int rowId) {
        var _ = clients.submit(() -> {
            try (Connection connection = server.connect();
                    Statement statement = connection.createStatement()) {
                connection.setNetworkTimeout(Runnable::run, 0);
                return statement.execute("INSERT INTO app.t VALUES (" + rowId + ")");
            }
        });
        String countWaitingInsertsSql =
                "SELECT COUNT(*) FROM information_schema.processlist" + " WHERE info LIKE 'INSERT%' AND time_ms > 500";
        Awaitility.await("commit " + rowId + " is blocked")
                .atMost(Duration.ofMinutes(1))
                .until(() -> server.queryOne(countWaitingInsertsSql).equals(Optional.of(Integer.toString(rowId))));
    }

    private static Instance probe(JdbcServerGateways gateways, SandboxServer server) throws ServerException {
        try (ServerGateway gateway = gateways.withTimeout(server.key(), TIMEOUT)) {
            return gateway.probe();
        }
    }
}
