package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.UnusualGlobals;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a failover of servers whose global variables give new sessions unusual defaults. */
class UnusualGlobalsIT {

    @Test
    void failsOverMariaDb() {
        failsOver(ServerDistribution.MARIADB_11_4);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_4"})
    void failsOver(ServerDistribution distribution) {
        try (FailoverFixture fixture =
                FailoverFixture.startWithSettingsFor(distribution, builder -> builder.replicas(2), topology -> {
                    topology.servers().forEach(UnusualGlobals::apply);
                    // This query relies on the servers' sql_mode (ANSI_QUOTES and PIPES_AS_CONCAT).
                    return Map.of("DetectClusterAliasQuery", "SELECT \"a\" || 'b' FROM (SELECT 'a' AS a) t");
                })) {
            List<SandboxServer> replicas = fixture.servers().replicas();
            RecoveryRecord recovery;
            try {
                assertThat(fixture.member(fixture.primary())
                                .instance()
                                .orElseThrow()
                                .clusterAlias())
                        .isEqualTo("ab");
                fixture.awaitMoreRows(20);
                fixture.primary().kill();
                recovery = fixture.awaitRecovery();
            } finally {
                replicas.forEach(UnusualGlobals::undo);
            }
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas().hasRowsUpTo(1);
        }
    }
}
