package io.quorate.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Instance;
import io.quorate.mysql.jdbc.JdbcServerGateways;
import io.quorate.mysql.sql.ServerException;
import io.quorate.sandbox.LosslessSemiSync;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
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
    void aSecondProbeSucceedsWhenCommitsThatWaitForSemiSyncBlockedTheFirst() throws Exception {
        ServerDistribution version = ServerDistribution.MARIADB_11_4;
        ExecutorService clients = Executors.newCachedThreadPool();
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(version);
            try (SandboxTopology topology = fixture.sandbox()
                    .topology(version)
                    .with(LosslessSemiSync.options(version))
                    .start()) {
                SandboxServer server = topology.primary();
                server.execute("CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)");
                LosslessSemiSync.setSourceEnabled(server, true);
                // The first commit waits for an acknowledgement. The second commit waits behind it while holding
                // the binary log's mutex.
                startCommit(clients, server, 1);
                startCommit(clients, server, 2);
                JdbcServerGateways gateways = new JdbcServerGateways(MySqlFixture.settings(), InstantSource.system());

                assertThatThrownBy(() -> probe(gateways, server)).isInstanceOf(ServerException.class);
                try (ServerGateway gateway = gateways.withTimeout(server.key(), TIMEOUT)) {
                    gateway.ping(TIMEOUT);
                }
                Instance second = probe(gateways, server);

                assertThat(second.semiSync().waitingCommits()).isPositive();
                assertThat(second.gtid().executed()).isPresent();
                server.kill();
            }
        } finally {
            clients.shutdownNow();
        }
    }

    private static void startCommit(ExecutorService clients, SandboxServer server, int row) {
        var unused = clients.submit(() -> {
            try (Connection connection = server.connect();
                    Statement statement = connection.createStatement()) {
                connection.setNetworkTimeout(Runnable::run, 0);
                return statement.execute("INSERT INTO app.t VALUES (" + row + ")");
            }
        });
        String waiting =
                "SELECT COUNT(*) FROM information_schema.processlist" + " WHERE info LIKE 'INSERT%' AND time_ms > 500";
        Awaitility.await("commit " + row + " is blocked")
                .atMost(Duration.ofMinutes(1))
                .until(() -> server.queryOne(waiting).equals(Optional.of(Integer.toString(row))));
    }

    private static Instance probe(JdbcServerGateways gateways, SandboxServer server) throws ServerException {
        try (ServerGateway gateway = gateways.withTimeout(server.key(), TIMEOUT)) {
            return gateway.probe();
        }
    }
}
