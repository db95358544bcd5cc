package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The findings of a node that monitors real servers. */
class FindingsIT {

    @Test
    void followsTwoFailoversOfWhichTheFirstBlocksTheSecond() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            OperatorClient operator = fixture.operator();
            awaitThat("the fleet is healthy")
                    .until(() -> operator.read("v2/findings")
                            .path("severity")
                            .asText()
                            .equals("ok"));

            fixture.primary().kill();
            InstanceKey successor = fixture.awaitRecovery().successor().orElseThrow();
            awaitFinding(operator, "fence_unconfirmed");
            awaitThat("the former primary is no cluster of its own")
                    .until(() -> operator.read("v2/findings").path("clusters").size() == 1);
            fixture.awaitHealthy(fixture.server(successor), 1);

            fixture.server(successor).kill();
            JsonNode failover = awaitFinding(operator, "failover_blocked").at("/action/failover");
            assertThat(failover.path("from").asText()).isEqualTo(successor.toString());
            assertThat(operator.read("v2/pending-failovers").findValuesAsText("blockedBy"))
                    .containsExactly("recovery");

            operator.acknowledgeAllRecoveries();
            assertThat(fixture.awaitRecovery(2).successor().map(InstanceKey::toString))
                    .contains(failover.path("to").asText());
        }
    }

    @Test
    void theSuggestedGrantLetsALimitedAccountFindTheReplicas() {
        try (SandboxTopology servers =
                TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(1).start()) {
            servers.primary()
                    .execute(
                            "CREATE USER limited@'10.0.0.1', limited@'127.0.0.%' IDENTIFIED BY 'secret'",
                            "GRANT REPLICATION CLIENT ON *.* TO limited@'127.0.0.%'");
            try (LocalNode node = LocalNode.withSeeds(
                    List.of(servers.primary().key()),
                    Map.of(
                            "MySQLTopologyUser",
                            "limited",
                            "MySQLTopologyPassword",
                            "secret",
                            "InstancePollSeconds",
                            1))) {
                JsonNode finding = awaitFinding(node.operator(), "missing_privileges");
                assertThat(finding.path("severity").asText()).isEqualTo("warning");
                assertThat(node.operator()
                                .read("v2/readiness")
                                .at("/clusters/0/remedy")
                                .asText())
                        .contains("REPLICATION SLAVE");

                servers.primary().execute(finding.at("/action/command").asText().split("; "));
                // A session keeps the global privileges that it had when it connected.
                node.restart();

                awaitThat("the replica is found and no privilege is missing")
                        .until(() -> node.readModel().view().serverKeys().size() == 2
                                && node.operator()
                                        .read("v2/findings")
                                        .path("severity")
                                        .asText()
                                        .equals("ok"));
            }
        }
    }

    private static JsonNode awaitFinding(OperatorClient operator, String code) {
        return awaitThat("the finding " + code + " is reported")
                .until(
                        () -> operator.read("v2/findings").findParents("code").stream()
                                .filter(finding -> finding.path("code").asText().equals(code))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
