package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A pair without a configured replication account loses its candidate just before that server becomes writable. */
class ResetCandidateIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void theCandidateReturnsToItsDeadPrimaryAndIsPromotedByTheNextFailover(ServerDistribution version) {
        try (FailoverFixture cluster = FailoverFixture.start(
                version, builder -> builder.behindStallableLinks().replicas(1), Map.of())) {
            SandboxServer candidate = cluster.servers().replicas().get(0);
            cluster.load().stop();
            cluster.servers().awaitCaughtUp(Duration.ofSeconds(30));
            candidate.link().orElseThrow().cutBefore("SET GLOBAL read_only = 0");
            cluster.primary().kill();
            assertThat(cluster.awaitRecovery(1).successor()).isEmpty();

            candidate.link().orElseThrow().restore();

            assertThat(cluster.awaitRecovery(2).successor()).contains(candidate.key());
            assertThat(cluster.writableServers()).containsExactly(candidate);
            FailoverFixture.awaitThat("the candidate is reset")
                    .ignoreExceptions()
                    .until(() -> cluster.member(candidate)
                            .instance()
                            .orElseThrow()
                            .channels()
                            .isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void theCandidateReturnsToItsPrimaryWithAnOldErrantTransaction(ServerDistribution version) {
        try (FailoverFixture cluster = FailoverFixture.start(
                version,
                builder -> builder.behindStallableLinks().replicas(1),
                Map.of("ReplicationUser", "repl", "ReplicationPassword", "repl"))) {
            SandboxServer candidate = cluster.servers().replicas().get(0);
            cluster.load().stop();
            cluster.servers().awaitCaughtUp(Duration.ofSeconds(30));
            candidate.execute(
                    version.isMariaDb() ? "SET GLOBAL gtid_strict_mode = OFF" : "SET GLOBAL super_read_only = OFF",
                    "CREATE DATABASE errant");
            FailoverFixture.awaitThat("the errant transaction is known")
                    .until(() -> cluster.member(candidate)
                            .instance()
                            .orElseThrow()
                            .gtid()
                            .hasErrant());
            candidate.link().orElseThrow().cutBefore("SET GLOBAL read_only = 0");
            cluster.primary().kill();
            assertThat(cluster.awaitRecovery(1).successor()).isEmpty();

            cluster.primary().start();
            cluster.primary().execute("SET GLOBAL read_only = 0", "CREATE DATABASE first", "CREATE DATABASE second");
            candidate.link().orElseThrow().restore();

            FailoverFixture.awaitThat("the candidate replicates")
                    .until(() ->
                            candidate.queryOne("SHOW DATABASES LIKE 'second'").isPresent());
            assertThat(candidate.queryOne("SHOW DATABASES LIKE 'first'")).isPresent();
            assertThat(candidate.queryOne("SHOW DATABASES LIKE 'errant'")).isPresent();
            assertThat(cluster.writableServers()).containsExactly(cluster.primary());
        }
    }
}
