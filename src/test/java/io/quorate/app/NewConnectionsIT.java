package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.Readiness;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Readiness after changes that leave every open connection working. */
@Tag("long")
class NewConnectionsIT {

    /** Each change, and the statement that undoes it. */
    private static final List<List<String>> CHANGES = List.of(
            List.of("ALTER USER quorate ACCOUNT LOCK", "ALTER USER quorate ACCOUNT UNLOCK"),
            List.of("ALTER USER quorate REQUIRE X509", "ALTER USER quorate REQUIRE NONE"),
            List.of("ALTER USER quorate IDENTIFIED BY 'other'", "ALTER USER quorate IDENTIFIED BY 'quorate'"),
            List.of("REVOKE RELOAD ON *.* FROM quorate", "GRANT RELOAD ON *.* TO quorate"),
            List.of("ALTER USER repl ACCOUNT LOCK", "ALTER USER repl ACCOUNT UNLOCK"),
            List.of("ALTER USER repl PASSWORD EXPIRE", "ALTER USER repl IDENTIFIED BY 'repl'"),
            List.of("REVOKE REPLICATION SLAVE ON *.* FROM repl", "GRANT REPLICATION SLAVE ON *.* TO repl"),
            List.of("RENAME USER repl TO gone", "RENAME USER gone TO repl"),
            List.of("ALTER USER quorate PASSWORD EXPIRE", "ALTER USER quorate IDENTIFIED BY 'quorate'"),
            List.of("RENAME USER quorate TO gone", "RENAME USER gone TO quorate"));

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aClusterIsNotReadyWhileANewLoginWouldFail(ServerDistribution distribution) {
        try (SandboxTopology servers = TestServers.sandbox(distribution)
                .topology(distribution)
                .replicas(2)
                .start()) {
            SandboxServer primary = servers.primary();
            primary.execute("GRANT SELECT ON mysql.* TO quorate");
            servers.awaitCaughtUp(Duration.ofMinutes(1));
            try (LocalNode node = LocalNode.withSeeds(List.of(primary.key()), Map.of("InstancePollSeconds", 1))) {
                QuorateClient client =
                        QuorateClient.of(ClientSettings.of(node.operator().uri()));
                awaitState(client, primary, "ready", "the start");
                for (List<String> change : CHANGES) {
                    primary.execute(change.get(0));
                    awaitState(client, primary, "not_ready", change.get(0));
                    primary.execute(change.get(1));
                    awaitState(client, primary, "ready", change.get(1));
                }

                primary.execute("REVOKE REPLICATION SLAVE ON *.* FROM repl");
                awaitState(client, primary, "not_ready", "the second revocation");
                primary.execute(
                        "CREATE ROLE replicas",
                        "GRANT REPLICATION SLAVE ON *.* TO replicas",
                        "GRANT replicas TO repl",
                        "SET DEFAULT ROLE replicas " + (distribution.name().startsWith("MARIADB") ? "FOR" : "TO")
                                + " repl");
                awaitState(client, primary, "ready", "a grant through a role");
            }
        }
    }

    private static void awaitState(QuorateClient client, SandboxServer primary, String state, String cause) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(45))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    Readiness readiness = QuorateClient.await(
                            client.clusters().readiness(primary.key().toString()));
                    assertThat(readiness.state())
                            .as("after %s: %s", cause, readiness.sentence())
                            .isEqualTo(state);
                    System.out.println(cause + ": " + readiness.sentence());
                });
    }
}
