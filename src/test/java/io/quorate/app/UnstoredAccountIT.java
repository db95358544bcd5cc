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

/** Replicas that were given their account by START REPLICA. MySQL forgets it when the I/O thread stops. */
class UnstoredAccountIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Map<String, ?> QUERY = Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    /** Stored users and passwords: nothing, only the user, and an account that no longer exists. */
    private static final List<List<String>> STORED =
            List.of(List.of("", ""), List.of("repl", ""), List.of("former", "former"));

    @Test
    void followWithTheAccountOfTheQuery() {
        followOn(ServerDistribution.MYSQL_8_0);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MYSQL_9"})
    void followOn(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution, QUERY)) {
            SandboxServer one = fixture.server("replica1");
            SandboxServer two = fixture.server("replica2");
            SandboxServer three = fixture.server("replica3");

            for (SandboxServer moved : List.of(two, three)) {
                fixture.operator().command("relocate/" + at(moved) + "/" + at(one));
                assertReceives(fixture, moved);
                fixture.operator().command("relocate/" + at(moved) + "/" + at(fixture.primary()));
                assertReceives(fixture, moved);
            }
            assertThat(two.queryOne("SELECT user_password FROM mysql.slave_master_info"))
                    .contains("");

            // The preferred candidate has to catch up from a sibling.
            fixture.rule("replica1", PromotionRule.PREFER);
            FailoverFixture.stopReceiving(one);
            fixture.awaitRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(two, fixture.primary(), PATIENCE);
            fixture.primary().kill();
            var recovery = fixture.awaitSettled(fixture.awaitRecovery());
            assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(one.key());
            fixture.aftermathOf(recovery)
                    .isFollowedByAll()
                    .hasRowsUpTo(fixture.load().acknowledged());
            fixture.awaitHealthy(one, 2);

            fixture.operator().command("graceful-master-takeover-auto/" + at(one) + "/" + at(two));
            two.execute("CREATE DATABASE later");
            for (SandboxServer replica : List.of(one, three)) {
                assertThat(replica.replication().source()).contains(two.key());
                SandboxTopology.awaitCaughtUp(replica, two, PATIENCE);
            }
        }
    }

    @Test
    void areLeftRunningWithoutTheQuery() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, Map.of())) {
            SandboxServer one = fixture.server("replica1");
            for (SandboxServer replica : fixture.servers().replicas()) {
                try (ServerGateway gateway = ServerLab.operating(replica.key())) {
                    assertThatThrownBy(() -> gateway.reconnectReplication("", Duration.ofSeconds(1)))
                            .hasMessageContaining("ReplicationCredentialsQuery");
                }
                SandboxServer other = fixture.server(replica.equals(one) ? "replica2" : "replica1");
                assertThatThrownBy(() -> fixture.operator().command("relocate/" + at(replica) + "/" + at(other)))
                        .hasMessageContaining("START REPLICA USER");
            }
            assertThatThrownBy(() -> fixture.operator()
                            .command("graceful-master-takeover/" + at(fixture.primary()) + "/" + at(one)))
                    .hasMessageContaining("START REPLICA USER");
            fixture.servers().replicas().forEach(replica -> assertReceives(fixture, replica));
        }
    }

    private static FailoverFixture start(ServerDistribution distribution, Map<String, ?> settings) {
        return FailoverFixture.startKnowing(distribution, builder -> builder.replicas(STORED.size()), servers -> {
            for (int i = 0; i < STORED.size(); i++) {
                SandboxServer replica = servers.server("replica" + (i + 1));
                replica.execute(
                        "STOP REPLICA",
                        "CHANGE REPLICATION SOURCE TO SOURCE_USER = '%s', SOURCE_PASSWORD = '%s'"
                                .formatted(STORED.get(i).get(0), STORED.get(i).get(1)),
                        "START REPLICA USER = 'repl' PASSWORD = 'repl'");
                SandboxTopology.awaitReplicating(replica, PATIENCE);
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

    private static String at(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
