package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replicas cannot log in, the primary commits alone, and then it dies. No setting says what to do about a loss. */
class DefaultLossIT {

    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, lossless, false", "MYSQL_8_4, unmanaged, true", "MARIADB_10_11, unmanaged, true"})
    void noReplicaIsPromotedUntilAnOperatorNamesIt(
            ServerDistribution distribution, String durability, boolean isLossSeen) throws IOException {
        try (FailoverFixture fixture =
                FailoverFixture.start(distribution, builder -> builder.replicas(2), Map.of("InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            List<SandboxServer> replicas = fixture.servers().replicas();
            fixture.load().stop();
            replicas.forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary, Duration.ofSeconds(60)));
            primary.execute("SET sql_log_bin = 0", "ALTER USER repl@'%' IDENTIFIED BY 'Another-password-1'");
            for (SandboxServer replica : replicas) {
                FailoverFixture.stopIoThread(replica);
                replica.replication().start();
            }
            fixture.node().editConfiguration(Map.of("Durability", durability));
            fixture.node().reload();
            fixture.awaitProbeRounds(2);
            for (int i = 0; i < 5; i++) {
                primary.execute("CREATE DATABASE only_here_" + i);
            }
            GtidSet written = ServerInspector.of(primary).executedGtids();
            fixture.awaitView(
                    "the node has seen the last commit",
                    cluster -> !isLossSeen
                            || cluster.member(primary.key())
                                    .flatMap(Member::instance)
                                    .flatMap(server -> server.gtid().executed())
                                    .filter(written::equals)
                                    .isPresent());

            primary.kill();
            for (SandboxServer replica : replicas) {
                FailoverFixture.stopIoThread(replica);
                replica.replication().start();
            }

            RecoveryRecord refused = fixture.awaitRecovery();
            assertThat(refused.successor()).as("%s", fixture.steps(refused)).isEmpty();
            assertThat(refused.result().orElseThrow().hasChangedNothing()).isTrue();
            assertThat(fixture.writableServers()).isEmpty();

            SandboxServer successor = replicas.getFirst();
            fixture.operator()
                    .read("recover/%s/%d/%s/%d"
                            .formatted(
                                    primary.key().host(),
                                    primary.key().port(),
                                    successor.key().host(),
                                    successor.key().port()));
            FailoverFixture.awaitThat("the named replica is promoted")
                    .until(() -> fixture.recoveries().getLast().successor().isPresent());
            RecoveryRecord.Result result =
                    fixture.recoveries().getLast().result().orElseThrow();
            assertThat(result.isSuccessful()).isFalse();
            if (isLossSeen) {
                assertThat(result.loss().orElseThrow().count()).contains(5L);
            }
            assertThat(fixture.writableServers()).containsExactly(successor);
        }
    }
}
