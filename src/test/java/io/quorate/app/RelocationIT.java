package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Rotation;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves replicas by GTID under load. No row may be lost or duplicated. */
@Tag(Rotation.TAG)
class RelocationIT {

    @Test
    @Tag("smoke")
    void smokeTestMovesOneReplica() {
        movesOneReplica(ServerDistribution.MYSQL_8_0);
    }

    @EachVersion
    void movesOneReplica(ServerDistribution distribution) {
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(3))) {
            JsonNode preview = fixture.command("relocate/%s/%s?dryRun=true", "replica1", "replica2")
                    .path("Details");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            assertThat(preview.path("Tree").asText()).contains("(moved)");

            String applyPlanPath =
                    "relocate/%s/%s?planId=" + preview.path("PlanId").asText();
            JsonNode moveResponse = fixture.command(applyPlanPath, "replica1", "replica2");
            assertThat(moveResponse
                            .path("Details")
                            .path("MasterKey")
                            .path("Port")
                            .asInt())
                    .isEqualTo(fixture.server("replica2").port());
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica2");
            fixture.assertConsistent();

            assertThat(fixture.expectRefusal("relocate/%s/%s", "replica2", "replica1"))
                    .contains("replicates from");
            assertThat(fixture.expectRefusal(applyPlanPath, "replica1", "replica2"))
                    .contains("the topology has changed");

            fixture.command("move-up/%s", "replica1");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            fixture.command("move-below/%s/%s", "replica1", "replica3");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica3");
            fixture.command("take-master/%s", "replica1");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("replica1");
            fixture.assertConsistent();

            fixture.command("detach-replica/%s", "replica2");
            assertThat(fixture.sourceOf("replica2")).startsWith("//");
            fixture.command("reattach-replica/%s", "replica2");
            fixture.command("move-gtid/%s/%s", "replica3", "primary");
            fixture.command("repoint/%s/%s", "replica3", "primary");
            fixture.assertConsistent();

            fixture.command("make-co-master/%s", "replica1");
            assertThat(fixture.sourceOf("primary")).isEqualTo("replica1");
            assertThat(fixture.server("primary").replication().isRunning()).isTrue();
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void movesManyReplicas() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(7))) {
            JsonNode moveResponse = fixture.command("relocate-replicas/%s/%s", "primary", "replica1");
            assertThat(moveResponse.path("Details")).hasSize(6);
            assertThat(moveResponse.path("Message").asText()).endsWith("; 0 errors: []");
            for (int i = 2; i <= 7; i++) {
                assertThat(fixture.sourceOf("replica" + i)).isEqualTo("replica1");
            }
            fixture.assertConsistent();

            fixture.command(
                    "move-up-replicas/%s?pattern=" + fixture.server("replica2").port(), "replica1");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("primary");
            fixture.command("move-replicas-gtid/%s/%s", "replica1", "replica2");
            assertThat(fixture.sourceOf("replica7")).isEqualTo("replica2");
            fixture.command("repoint-replicas/%s", "replica2");
            fixture.command("make-local-master/%s", "replica3");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("primary");
            assertThat(fixture.sourceOf("replica4")).isEqualTo("replica3");
            fixture.command("take-siblings/%s", "replica1");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("replica1");
            fixture.assertConsistent();

            fixture.command("relocate-replicas/%s/%s", "replica3", "primary");
            JsonNode regroupResponse = fixture.command("regroup-replicas/%s", "primary");
            assertThat(regroupResponse.path("Details").path("Port").asInt()).isPositive();
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void rollsBackAndReportsAMoveWhenTheReplicaCannotConnect() {
        try (RelocationFixture fixture = RelocationFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2).replica(ReplicaSpec.named("low").withAccount("locked_user")))) {
            fixture.server("replica1")
                    .execute(
                            "SET sql_log_bin = 0",
                            "SET GLOBAL super_read_only = 0",
                            "ALTER USER 'locked_user'@'%' ACCOUNT LOCK",
                            "SET GLOBAL super_read_only = 1");
            String message = fixture.expectRefusal("relocate/%s/%s", "low", "replica1");
            assertThat(message)
                    .contains("verify replication")
                    .contains("; rollback: stop replication, replicate from ");
            assertThat(fixture.sourceOf("low")).isEqualTo("primary");
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    /** On a real server, the replication threads run briefly before they hit the error. */
    @Test
    void rollsBackAMoveWhenTheSqlThreadStopsWithAnError() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            String makeWritable = "SET GLOBAL super_read_only = 0";
            String makeReadOnly = "SET GLOBAL super_read_only = 1";
            fixture.server("replica1")
                    .execute("SET sql_log_bin = 0", makeWritable, "CREATE DATABASE conflicting", makeReadOnly);
            fixture.server("replica2").execute(makeWritable, "CREATE DATABASE conflicting", makeReadOnly);
            assertThat(fixture.expectRefusal("relocate/%s/%s", "replica1", "replica2"))
                    .contains("its SQL thread stopped with error 1007");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            fixture.assertConsistent();
        }
    }

    @Test
    void refusesToMoveServersInMaintenanceAndKeepsConcurrentMovesConsistent() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            fixture.command("begin-maintenance/%s/ann/checks", "replica1");
            assertThat(fixture.expectRefusal("relocate/%s/%s", "replica1", "replica2"))
                    .contains("by ann: checks");
            assertThat(fixture.expectRefusal("take-siblings/%s", "replica2")).contains("by ann: checks");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("primary");
            fixture.command("end-maintenance/%s", "replica1");

            // Two concurrent operations on the same servers must not interleave: they run in turn, or one is refused.
            List<JsonNode> responses = fixture.requestConcurrently(List.of(
                    List.of("relocate-replicas/%s/%s", "primary", "replica1"),
                    List.of("relocate-replicas/%s/%s", "primary", "replica2")));
            assertThat(responses)
                    .anyMatch(response -> response.path("Code").asText().equals("OK"));
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }
}
