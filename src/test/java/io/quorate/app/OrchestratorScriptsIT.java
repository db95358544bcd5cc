package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Behaviour that scripts written for orchestrator rely on. */
class OrchestratorScriptsIT {

    @Test
    void matchesOrchestratorsRefusalTextsMaintenanceRulesAndReplicaLists() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            InstanceKey primary = fixture.server("primary").key();
            InstanceKey replica = fixture.server("replica1").key();
            Map.of(
                            "gtid-errant-reset-master",
                            "gtid-errant-reset-master will not operate on " + replica,
                            "gtid-errant-inject-empty",
                            "gtid-errant-inject-empty will not operate on " + replica,
                            "locate-gtid-errant",
                            "locate-errant-gtid: no errant-gtid on " + replica,
                            "move-up",
                            "master is not a replica itself: " + primary,
                            "enable-gtid",
                            replica + " already uses GTID",
                            "skip-query",
                            "Replication SQL thread is running on " + replica,
                            "reattach-replica",
                            "instance does not seem to be detached: " + replica)
                    .forEach((route, expectedPrefix) -> assertThat(fixture.expectRefusal(route + "/%s", "replica1"))
                            .startsWith(expectedPrefix));

            fixture.command("begin-maintenance/%s/ann/checks", "replica1");
            fixture.command("stop-replica/%s", "replica1");
            assertThat(fixture.server("replica1").replication().isRunning()).isFalse();
            fixture.command("set-read-only/%s", "replica1");
            fixture.command("start-replica/%s", "replica1");
            assertThat(fixture.expectRefusal("relocate/%s/%s", "replica1", "replica2"))
                    .startsWith("Cannot begin maintenance on " + replica);
            fixture.command("end-maintenance/%s", "replica1");

            fixture.command("make-co-master/%s", "replica1");
            assertThat(fixture.expectRefusal("make-co-master/%s", "replica1"))
                    .startsWith("instance " + replica + " is already co master of " + primary);
            assertThat(fixture.request("instance/%s", "replica1").path("Replicas"))
                    .hasSize(1);
            fixture.server("primary").kill();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> fixture.request("instance/%s", "replica1")
                            .path("Replicas")
                            .isEmpty());
        }
    }
}
