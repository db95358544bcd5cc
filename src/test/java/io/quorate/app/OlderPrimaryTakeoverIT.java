package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import org.junit.jupiter.api.Test;

/** The last step of an upgrade: the primary is the only server left on the old version. */
class OlderPrimaryTakeoverIT {

    @Test
    void theTakeoverIsAllowedOnlyIfTheOldPrimaryDoesNotStartReplicating() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_5_7,
                builder -> builder.replica(
                        ReplicaSpec.named("upgraded").withDistribution(ServerDistribution.MYSQL_8_0)))) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer upgradedReplica = fixture.server("upgraded");
            String serverPath = "/127.0.0.1/" + oldPrimary.port() + "/127.0.0.1/" + upgradedReplica.port();

            JsonNode refusalResponse = fixture.operator().read("graceful-master-takeover-auto" + serverPath);
            assertThat(refusalResponse.path("Code").asText()).isEqualTo("ERROR");

            fixture.operator().command("graceful-master-takeover" + serverPath);

            assertThat(refusalResponse.path("Message").asText()).contains("LowerReplicaVersionAllowed");
            assertThat(fixture.awaitRecovery().result().orElseThrow().errors()).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(upgradedReplica);
            assertThat(oldPrimary.replication().source()).contains(upgradedReplica.key());
            assertThat(oldPrimary.replication().isRunning()).isFalse();
        }
    }
}
