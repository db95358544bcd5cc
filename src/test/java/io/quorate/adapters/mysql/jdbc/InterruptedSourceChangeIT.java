package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If a client is killed during {@code CHANGE REPLICATION SOURCE} or {@code RESET REPLICA}, MySQL can refuse to start the
 * channel (errors 1872 and 1794).
 */
class InterruptedSourceChangeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @ValueSource(strings = {"CHANGE", "RESET"})
    void fencingSparesAnOperatorWhoIsChangingTheSource(String statement) throws Exception {
        try (MySqlFixture fixture = new MySqlFixture();
                SandboxTopology topology = fixture.sandbox()
                        .topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .start()) {
            SandboxServer server = topology.replicas().get(0);
            boolean isResetInterrupted = statement.equals("RESET");
            server.execute("STOP REPLICA");
            if (!isResetInterrupted) {
                server.replication().reset();
            }
            String url = "jdbc:mysql://" + server.key() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true";
            CompletableFuture<Void> rejoin;
            // A row lock keeps the statement running. It is held under Quorate's account, which fencing never kills.
            try (Connection lockHolder = DriverManager.getConnection(url, "quorate", "quorate");
                    Statement lock = lockHolder.createStatement();
                    ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
                lock.execute("BEGIN");
                lock.execute("SELECT host FROM mysql.slave_master_info FOR SHARE");
                rejoin = CompletableFuture.runAsync(() -> {
                    if (isResetInterrupted) {
                        server.execute("RESET REPLICA ALL");
                    }
                    server.replication().replicateFrom(topology.primary(), ChannelSpec.standard());
                });
                await().atMost(TIMEOUT)
                        .until(() -> server.queryOne("SELECT id FROM information_schema.processlist WHERE info LIKE '"
                                        + statement + " %'")
                                .isPresent());

                gateway.clients().disconnect();
            }

            assertThat(rejoin).succeedsWithin(TIMEOUT);
            await().atMost(TIMEOUT).until(server.replication()::isRunning);
        }
    }
}
