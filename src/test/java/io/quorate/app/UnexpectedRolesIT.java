package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the diagnoses for servers that are reachable but whose state does not match their role. */
class UnexpectedRolesIT {

    @Test
    void reportsUnexpectedWritableServersAndAPrimaryThatLostItsGtidHistory() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2), Map.of("InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            FailoverFixture.awaitThat("all members of the cluster are recorded")
                    .until(() -> fixture.node()
                            .readModel()
                            .state()
                            .clusters()
                            .findByName(primary.key().toString())
                            .filter(cluster -> cluster.members().size() == 3)
                            .isPresent());
            fixture.load().stop();

            replica.execute("SET GLOBAL read_only = OFF");
            fixture.awaitDiagnosis(replica, "WriteableReplica", "");

            replica.execute("STOP REPLICA", "RESET REPLICA ALL");
            fixture.awaitDiagnosis(primary, "MultipleWriteableMasters", "");
            replica.execute("SET GLOBAL read_only = ON");

            primary.execute("RESET MASTER");
            fixture.awaitDiagnosis(primary, "MasterIdentityChanged", "");
            assertThat(fixture.recoveries()).isEmpty();

            fixture.operator()
                    .command("force-master-failover/" + primary.key().host() + "/"
                            + primary.key().port());
            assertThat(fixture.awaitRecovery().successor())
                    .contains(fixture.server("replica2").key());
        }
    }
}
