package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.sandbox.ReplicaSpec;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import org.junit.jupiter.api.Test;

/** The last step of an upgrade: the primary is the only server left on the old version. */
class OlderPrimaryTakeoverIT {

    @Test
    void theTakeoverIsAllowedIfTheOldPrimaryStaysStopped() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_5_7,
                builder -> builder.replica(ReplicaSpec.named("upgraded").of(ServerDistribution.MYSQL_8_0)))) {
            SandboxServer old = fixture.primary();
            SandboxServer next = fixture.server("upgraded");
            String pair = "/127.0.0.1/" + old.port() + "/127.0.0.1/" + next.port();

            JsonNode refused = fixture.operator().read("graceful-master-takeover-auto" + pair);
            assertThat(refused.path("Code").asText()).isEqualTo("ERROR");

            fixture.operator().command("graceful-master-takeover" + pair);

            assertThat(refused.path("Message").asText()).contains("LowerReplicaVersionAllowed");
            assertThat(fixture.awaitRecovery().result().orElseThrow().errors()).isEmpty();
            assertThat(fixture.writable()).containsExactly(next);
            assertThat(old.replication().source()).contains(next.key());
            assertThat(old.replication().isRunning()).isFalse();
        }
    }
}
