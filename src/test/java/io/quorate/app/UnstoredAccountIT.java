package io.quorate.app;

import static io.quorate.app.FailoverFixture.waiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.PromotionRule;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.ServerLab;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas that were given their account by START REPLICA. MySQL discards that account when the I/O thread stops. */
class UnstoredAccountIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, ?> CREDENTIALS_QUERY =
            Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    /** Stored users and passwords: nothing, only the user, and an account that no longer exists. */
    private static final List<List<String>> STORED_ACCOUNTS =
            List.of(List.of("", ""), List.of("repl", ""), List.of("former", "former"));

    @Test
    void repointsReplicasWithTheCredentialsQueryOnTheDefaultVersion() {
        repointsReplicasWithTheCredentialsQuery(ServerDistribution.MYSQL_8_0);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MYSQL_9"})
    void repointsReplicasWithTheCredentialsQuery(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution, CREDENTIALS_QUERY)) {
            SandboxServer first = fixture.server("replica1");
            SandboxServer second = fixture.server("replica2");
            SandboxServer third = fixture.server("replica3");

            for (SandboxServer moved : List.of(second, third)) {
                fixture.operator().command("relocate/" + path(moved) + "/" + path(first));
                assertReceives(fixture, moved);
                fixture.operator().command("relocate/" + path(moved) + "/" + path(fixture.primary()));
                assertReceives(fixture, moved);
            }
            assertThat(second.queryOne("SELECT user_password FROM mysql.slave_master_info"))
                    .contains("");

            // The preferred candidate has to catch up from a sibling.
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            FailoverFixture.stopReceiving(first);
            fixture.awaitRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(second, fixture.primary(), TIMEOUT);
            fixture.primary().kill();
            var recovery = fixture.awaitSettled(fixture.awaitRecovery());
            assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(first.key());
            fixture.assertThatRecovery(recovery)
                    .isFollowedByAll()
                    .hasRowsUpTo(fixture.load().acknowledged());
            fixture.awaitHealthy(first, 2);

            fixture.operator().command("graceful-master-takeover-auto/" + path(first) + "/" + path(second));
            second.execute("CREATE DATABASE later");
            for (SandboxServer replica : List.of(first, third)) {
                assertThat(replica.replication().source()).contains(second.key());
                SandboxTopology.awaitCaughtUp(replica, second, TIMEOUT);
            }
        }
    }

    @Test
    void refusesToStopReplicasWithoutTheCredentialsQuery() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, Map.of())) {
            SandboxServer first = fixture.server("replica1");
            for (SandboxServer replica : fixture.servers().replicas()) {
                try (ServerGateway gateway = ServerLab.operating(replica.key())) {
                    assertThatThrownBy(() -> gateway.reconnectReplication("", Duration.ofSeconds(1)))
                            .hasMessageContaining("ReplicationCredentialsQuery");
                }
                SandboxServer other = fixture.server(replica.equals(first) ? "replica2" : "replica1");
                assertThatThrownBy(() -> fixture.operator().command("relocate/" + path(replica) + "/" + path(other)))
                        .hasMessageContaining("START REPLICA USER");
            }
            assertThatThrownBy(() -> fixture.operator()
                            .command("graceful-master-takeover/" + path(fixture.primary()) + "/" + path(first)))
                    .hasMessageContaining("START REPLICA USER");
            fixture.servers().replicas().forEach(replica -> assertReceives(fixture, replica));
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

    private static void assertReceives(FailoverFixture fixture, SandboxServer replica) {
        long later = fixture.load().acknowledged() + 5;
        waiting(replica + " receives new rows")
                .until(() -> replica.queryOne("SELECT id FROM " + WriteLoad.TABLE + " WHERE id = " + later)
                        .isPresent());
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
