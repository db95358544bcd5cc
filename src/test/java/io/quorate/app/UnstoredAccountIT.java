package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests replicas whose credentials were passed to {@code START REPLICA}. MySQL does not store those credentials, and
 * discards them when the I/O thread stops.
 */
class UnstoredAccountIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, ?> CREDENTIALS_QUERY =
            Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    /** The stored credentials of each replica: none, a user without a password, and a nonexistent account. */
    private static final List<List<String>> STORED_ACCOUNTS =
            List.of(List.of("", ""), List.of("repl", ""), List.of("former", "former"));

    @Test
    void usesTheCredentialsQueryToRepointReplicasOnMySql80() {
        usesTheCredentialsQueryToRepointReplicas(ServerDistribution.MYSQL_8_0);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MYSQL_9"})
    void usesTheCredentialsQueryToRepointReplicas(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution, CREDENTIALS_QUERY)) {
            SandboxServer replica1 = fixture.server("replica1");
            SandboxServer replica2 = fixture.server("replica2");
            SandboxServer replica3 = fixture.server("replica3");

            for (SandboxServer movedReplica : List.of(replica2, replica3)) {
                fixture.operator().command("relocate/" + hostPortPath(movedReplica) + "/" + hostPortPath(replica1));
                awaitNewRows(fixture, movedReplica);
                fixture.operator()
                        .command("relocate/" + hostPortPath(movedReplica) + "/" + hostPortPath(fixture.primary()));
                awaitNewRows(fixture, movedReplica);
            }
            assertThat(replica2.queryOne("SELECT user_password FROM mysql.slave_master_info"))
                    .contains("");

            // The preferred candidate has to catch up from a sibling.
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            FailoverFixture.stopIoThread(replica1);
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(replica2, fixture.primary(), TIMEOUT);
            fixture.primary().kill();
            var recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());
            assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(replica1.key());
            fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow());
            fixture.awaitHealthy(replica1, 2);

            fixture.operator()
                    .command("graceful-master-takeover-auto/" + hostPortPath(replica1) + "/" + hostPortPath(replica2));
            replica2.execute("CREATE DATABASE later");
            for (SandboxServer replica : List.of(replica1, replica3)) {
                assertThat(replica.replication().source()).contains(replica2.key());
                SandboxTopology.awaitCaughtUp(replica, replica2, TIMEOUT);
            }
        }
    }

    @Test
    void refusesToStopReplicasIfNoCredentialsQueryIsConfigured() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, Map.of())) {
            SandboxServer replica1 = fixture.server("replica1");
            for (SandboxServer replica : fixture.servers().replicas()) {
                try (ServerWriter gateway = MySqlFixture.operationsGateway(replica.key())) {
                    assertThatThrownBy(() -> gateway.reconnectReplication("", Duration.ofSeconds(1), () -> true))
                            .hasMessageContaining("ReplicationCredentialsQuery");
                }
                SandboxServer otherReplica = fixture.server(replica.equals(replica1) ? "replica2" : "replica1");
                assertThatThrownBy(() -> fixture.operator()
                                .command("relocate/" + hostPortPath(replica) + "/" + hostPortPath(otherReplica)))
                        .hasMessageContaining("START REPLICA USER");
            }
            assertThatThrownBy(() -> fixture.operator()
                            .command("graceful-master-takeover/" + hostPortPath(fixture.primary()) + "/"
                                    + hostPortPath(replica1)))
                    .hasMessageContaining("START REPLICA USER");
            fixture.servers().replicas().forEach(replica -> awaitNewRows(fixture, replica));
        }
    }

    private static FailoverFixture start(ServerDistribution distribution, Map<String, ?> settings) {
        return FailoverFixture.startWithSettingsFor(
                distribution, builder -> builder.replicas(STORED_ACCOUNTS.size()), servers -> {
                    for (int i = 0; i < STORED_ACCOUNTS.size(); i++) {
                        SandboxServer replica = servers.server("replica" + (i + 1));
                        replica.execute(
                                "STOP REPLICA",
                                "CHANGE REPLICATION SOURCE TO SOURCE_USER = '%s', SOURCE_PASSWORD = '%s'"
                                        .formatted(
                                                STORED_ACCOUNTS.get(i).get(0),
                                                STORED_ACCOUNTS.get(i).get(1)),
                                "START REPLICA USER = 'repl' PASSWORD = 'repl'");
                        SandboxTopology.awaitReplicating(replica, TIMEOUT);
                    }
                    return settings;
                });
    }

    private static void awaitNewRows(FailoverFixture fixture, SandboxServer replica) {
        long futureRow = fixture.load().lastAcknowledgedRow() + 5;
        awaitThat(replica + " receives new rows")
                .until(() -> replica.queryOne("SELECT id FROM " + WriteLoad.TABLE + " WHERE id = " + futureRow)
                        .isPresent());
    }

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
