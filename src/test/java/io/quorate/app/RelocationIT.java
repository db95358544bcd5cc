package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.sandbox.ReplicaSpec;
import io.quorate.sandbox.ServerDistribution;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas are moved about by GTID under load, and nothing is lost or doubled. */
class RelocationIT {

    @Test
    @Tag("smoke")
    void movesOneReplicaAsSmokeTest() {
        movesOneReplica(ServerDistribution.MYSQL_8_0);
    }

    @EachVersion
    void movesOneReplica(ServerDistribution distribution) {
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(3))) {
            JsonNode preview = fixture.does("relocate/%s/%s?dryRun=true", "replica1", "replica2")
                    .path("Details");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            assertThat(preview.path("Tree").asText()).contains("(moved)");

            String apply = "relocate/%s/%s?planId=" + preview.path("PlanId").asText();
            JsonNode moved = fixture.does(apply, "replica1", "replica2");
            assertThat(moved.path("Details").path("MasterKey").path("Port").asInt())
                    .isEqualTo(fixture.server("replica2").port());
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica2");
            fixture.isConsistent();

            assertThat(fixture.isRefused("relocate/%s/%s", "replica2", "replica1"))
                    .contains("replicates from");
            assertThat(fixture.isRefused(apply, "replica1", "replica2")).contains("the topology has changed");

            fixture.does("move-up/%s", "replica1");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            fixture.does("move-below/%s/%s", "replica1", "replica3");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica3");
            fixture.does("take-master/%s", "replica1");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("replica1");
            fixture.isConsistent();

            fixture.does("detach-replica/%s", "replica2");
            assertThat(fixture.sourceOf("replica2")).startsWith("//");
            fixture.does("reattach-replica/%s", "replica2");
            fixture.does("move-gtid/%s/%s", "replica3", "primary");
            fixture.does("repoint/%s/%s", "replica3", "primary");
            fixture.isConsistent();

            fixture.does("make-co-master/%s", "replica1");
            assertThat(fixture.sourceOf("primary")).isEqualTo("replica1");
            assertThat(fixture.server("primary").replication().isRunning()).isTrue();
            fixture.isConsistent();
            fixture.checksumsAgree();
        }
    }

    @Test
    void movesManyReplicas() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(7))) {
            JsonNode moved = fixture.does("relocate-replicas/%s/%s", "primary", "replica1");
            assertThat(moved.path("Details")).hasSize(6);
            assertThat(moved.path("Message").asText()).endsWith("; 0 errors: []");
            for (int i = 2; i <= 7; i++) {
                assertThat(fixture.sourceOf("replica" + i)).isEqualTo("replica1");
            }
            fixture.isConsistent();

            fixture.does(
                    "move-up-replicas/%s?pattern=" + fixture.server("replica2").port(), "replica1");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("primary");
            fixture.does("move-replicas-gtid/%s/%s", "replica1", "replica2");
            assertThat(fixture.sourceOf("replica7")).isEqualTo("replica2");
            fixture.does("repoint-replicas/%s", "replica2");
            fixture.does("make-local-master/%s", "replica3");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("primary");
            assertThat(fixture.sourceOf("replica4")).isEqualTo("replica3");
            fixture.does("take-siblings/%s", "replica1");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("replica1");
            fixture.isConsistent();

            fixture.does("relocate-replicas/%s/%s", "replica3", "primary");
            JsonNode regrouped = fixture.does("regroup-replicas/%s", "primary");
            assertThat(regrouped.path("Details").path("Port").asInt()).isPositive();
            fixture.isConsistent();
            fixture.checksumsAgree();
        }
    }

    @Test
    void aReplicaThatCannotReplicateThereGoesBackAndTheAnswerSaysSo() {
        try (RelocationFixture fixture = RelocationFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2).replica(ReplicaSpec.named("low").withAccount("lowly")))) {
            fixture.server("replica1")
                    .execute(
                            "SET sql_log_bin = 0",
                            "SET GLOBAL super_read_only = 0",
                            "ALTER USER 'lowly'@'%' ACCOUNT LOCK",
                            "SET GLOBAL super_read_only = 1");
            String sentence = fixture.isRefused("relocate/%s/%s", "low", "replica1");
            assertThat(sentence).contains("verify replication").contains("; then: stop replication, replicate from ");
            assertThat(fixture.sourceOf("low")).isEqualTo("primary");
            fixture.isConsistent();
            fixture.checksumsAgree();
        }
    }

    /** The threads of a real server run for a moment before they meet what stops them. */
    @Test
    void aReplicaThatItsNewSourceStopsGoesBack() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            String open = "SET GLOBAL super_read_only = 0";
            String close = "SET GLOBAL super_read_only = 1";
            fixture.server("replica1").execute("SET sql_log_bin = 0", open, "CREATE DATABASE own", close);
            fixture.server("replica2").execute(open, "CREATE DATABASE own", close);
            assertThat(fixture.isRefused("relocate/%s/%s", "replica1", "replica2"))
                    .contains("its SQL thread stopped with error 1007");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            fixture.isConsistent();
        }
    }

    @Test
    void serversThatAreLockedAreLeftAlone() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            fixture.does("begin-maintenance/%s/ann/checks", "replica1");
            assertThat(fixture.isRefused("relocate/%s/%s", "replica1", "replica2"))
                    .contains("by ann: checks");
            assertThat(fixture.isRefused("take-siblings/%s", "replica2")).contains("by ann: checks");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("primary");
            fixture.does("end-maintenance/%s", "replica1");

            // Two that have a server in common: they follow one another or one is refused, and never mix.
            List<JsonNode> answers = fixture.together(List.of(
                    List.of("relocate-replicas/%s/%s", "primary", "replica1"),
                    List.of("relocate-replicas/%s/%s", "primary", "replica2")));
            assertThat(answers).anyMatch(a -> a.path("Code").asText().equals("OK"));
            fixture.isConsistent();
            fixture.checksumsAgree();
        }
    }
}
