package io.quorate.app;

import static io.quorate.client.QuorateClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster's policy takes effect at the next recovery decision. */
class ClusterPolicyIT {

    @Test
    void aClusterPolicyCanBlockRecoveryAndSelectTheHookSet(@TempDir Path folder) throws Exception {
        Path hookOutput = folder.resolve("hook-output");
        Map<String, Object> settings = Map.of(
                "PostFailoverProcesses",
                List.of("echo common >> " + hookOutput),
                "HookSets",
                Map.of("billing", Map.of("PostFailoverProcesses", List.of("echo billing >> " + hookOutput))));
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2), settings)) {
            fixture.awaitView("the cluster has an ID", cluster -> cluster.id().isPresent());
            String id = fixture.view().flatMap(ClusterView::id).orElseThrow();
            QuorateClient client =
                    QuorateClient.of(ClientSettings.of(fixture.operator().uri()));
            await(client.policies().set(id, Map.of("recoverPrimary", "false", "hookSet", "billing")));
            assertThat(await(client.clusters().readiness(id)).state()).isEqualTo("not_ready");

            // This pattern matches no server, but a backtracking regex engine would need hours to evaluate it.
            await(client.policies().set(id, Map.of("neverPromote", ".*".repeat(30) + "x")));
            fixture.primary().kill();
            fixture.awaitLogged("is not recovered: the policy of the cluster", "recoverPrimary");
            fixture.awaitProbeRounds(1);
            assertThat(fixture.recoveries()).isEmpty();
            assertThat(await(client.clusters().why(id)).failures())
                    .flatExtracting(failure -> failure.obstacle().stream().toList())
                    .anySatisfy(obstacle -> assertThat(obstacle.setBy()).contains("recoverPrimary"));

            await(client.policies().unset(id, "recoverPrimary"));
            RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
            assertThat(Files.readString(hookOutput)).isEqualTo("billing\n");
        }
    }
}
