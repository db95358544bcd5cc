package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.RecommendedConfiguration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * With the recommended settings and writing clients, a relay holds one statement of a role change. The statement is lost for
 * as long as the change lasts, and is delivered afterwards.
 */
class HeldStatementIT {

    @Test
    void aFailoverFinishesAlthoughTheStatementThatOpensTheCandidateIsHeld() {
        try (DurabilityFixture fixture = start(ServerDistribution.MARIADB_11_4)) {
            HeldRequest held = new HeldRequest(request -> request.contains("SET GLOBAL read_only = 0"));
            changeRoles(fixture, fixture.cluster.primary(), /* isFailover= */ true, held);
            assertThat(held.text()).isCompleted();
        }
    }

    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, false", "MYSQL_8_4, true", "MARIADB_11_4, false", "MARIADB_11_4, true"})
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void eachStatementIsHeldInTurn(ServerDistribution version, boolean isFailover) {
        try (DurabilityFixture fixture = start(version)) {
            SandboxServer primary = fixture.cluster.primary();
            int number = 0;
            HeldRequest held;
            do {
                held = HeldRequest.ofChange(
                        ++number, () -> fixture.cluster.recoveries().stream().anyMatch(RecoveryRecord::isRunning));
                primary = changeRoles(fixture, primary, isFailover, held);
            } while (held.text().isDone());
            assertThat(number).isGreaterThan(8);
        }
    }

    private static DurabilityFixture start(ServerDistribution version) {
        Map<String, Object> settings = RecommendedConfiguration.values();
        settings.remove("FailureAgreement");
        settings.putAll(
                Map.of("ReplicationUser", "repl", "ReplicationPassword", "repl", "RecoveryPeriodBlockSeconds", 1));
        DurabilityFixture fixture = new DurabilityFixture(FailoverFixture.start(
                version,
                builder -> builder.behindStallableLinks()
                        .with(DurabilityFixture.OPTIONS)
                        .with("sync-binlog=1", "innodb-flush-log-at-trx-commit=1")
                        .primary(spec -> spec.with("read-only=OFF"))
                        .replicas(2),
                settings));
        fixture.allowLoadingPlugins();
        return fixture;
    }

    /** Returns the new primary, once the cluster is whole again. */
    private static SandboxServer changeRoles(
            DurabilityFixture fixture, SandboxServer primary, boolean isFailover, HeldRequest held) {
        FailoverFixture cluster = fixture.cluster;
        awaitWhole(fixture, primary);
        // Quorate cannot tell a server that has only just started from one that has restarted.
        fixture.awaitAsserted(
                "the servers have run for a while",
                () -> assertThat(cluster.servers().servers())
                        .allMatch(server -> cluster.member(server)
                                        .instance()
                                        .orElseThrow()
                                        .uptime()
                                        .toSeconds()
                                > 3));
        fixture.awaitReadyForFailover();
        int earlierCount = cluster.recoveries().size();
        cluster.servers()
                .servers()
                .forEach(server -> server.link().orElseThrow().hold(held));
        if (isFailover) {
            // A commit in progress would keep the old primary from rejoining.
            primary.execute("SET GLOBAL read_only = 1");
            primary.kill();
        } else {
            cluster.operator()
                    .read("graceful-master-takeover-auto/" + primary.key().host() + "/"
                            + primary.key().port());
        }
        RecoveryRecord recovery = cluster.awaitRecovery(earlierCount + 1);
        held.deliver();

        assertThat(recovery.result().orElseThrow().isSuccessful())
                .as(fixture::describe)
                .isTrue();
        SandboxServer successor = cluster.server(recovery.successor().orElseThrow());
        assertThat(cluster.writableServers()).containsExactly(successor);
        fixture.writers.close();
        fixture.writers.assertAcknowledgedRowsAreOn(successor);
        if (isFailover) {
            primary.start();
        }
        fixture.writers.connectTo(successor);
        awaitWhole(fixture, successor);
        return successor;
    }

    private static void awaitWhole(DurabilityFixture fixture, SandboxServer primary) {
        fixture.awaitGuarantee(
                primary,
                fixture.cluster.servers().servers().stream()
                        .filter(server -> !server.equals(primary))
                        .toList(),
                1);
        fixture.awaitMoreRows();
    }
}
