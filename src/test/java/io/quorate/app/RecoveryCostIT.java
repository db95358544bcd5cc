package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_8;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_8_4;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.Recovery;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The return of an asynchronous primary settles what its failover has cost. */
class RecoveryCostIT {

    static Stream<Arguments> otherCases() {
        return Stream.of(Arguments.of(MARIADB_11_8, 0), Arguments.of(MYSQL_8_4, 0), Arguments.of(MYSQL_8_4, 3));
    }

    @Test
    void theReturnOfAMariaDbPrimaryRevealsItsUnsentCommits() {
        theReturnOfThePrimarySettlesTheCost(MARIADB_11_8, 3);
    }

    @ParameterizedTest
    @MethodSource("otherCases")
    @Tag("long")
    void theReturnOfThePrimarySettlesTheCost(ServerDistribution distribution, int unsentCommits) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(
                distribution,
                builder -> builder.with("sync-binlog=1", "innodb-flush-log-at-trx-commit=1")
                        .behindStallableLinks())) {
            SandboxServer primary = cluster.originalPrimary;
            cluster.rows.write(primary, 2);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
            cluster.fixture.awaitProbeRounds(2);
            GtidSet replicated = ServerInspector.of(primary).executedGtids();
            primary.link().orElseThrow().cut();
            for (int i = 1; i <= unsentCommits; i++) {
                primary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + -i + ")");
            }
            GtidSet unsent = ServerInspector.of(primary).executedGtids().subtract(replicated);
            primary.kill();
            RecoveryRecord recovery = cluster.fixture.awaitRecovery();
            cluster.rows.write(cluster.fixture.assertThatRecovery(recovery).promotedServer(), 10);
            assertThat(cost(cluster, recovery).path("verdict").asText()).isEqualTo("possibly_lost");

            primary.link().orElseThrow().restore();
            primary.start();

            String reason = unsentCommits == 0 ? "old_primary_compared" : "found_on_old_primary";
            awaitThat("the cost is " + reason)
                    .until(() -> cost(cluster, recovery).path("reason").asText().equals(reason));
            JsonNode transactions = cost(cluster, recovery).path("transactions");
            assertThat(transactions.path("transactions").asText()).isEqualTo(unsent.toLine());
            assertThat(transactions.path("count").asInt()).isEqualTo(unsentCommits);
            assertThat(costInTheJavaClient(cluster))
                    .returns(unsentCommits == 0 ? "nothing_lost" : "lost", Recovery.Cost::verdict)
                    .returns(reason, Recovery.Cost::reason)
                    .returns(unsent.toLine(), cost -> cost.transactions().orElse(""));
        }
    }

    private static Recovery.Cost costInTheJavaClient(ThreeServerFixture cluster) {
        QuorateClient client =
                QuorateClient.of(ClientSettings.of(cluster.fixture.operator().uri()));
        return QuorateClient.await(client.recoveries().recent(0)).get(0).cost().orElseThrow();
    }

    private static JsonNode cost(ThreeServerFixture cluster, RecoveryRecord recovery) {
        return cluster.fixture
                .operator()
                .read("v2/recoveries/" + recovery.uid())
                .path("cost");
    }
}
