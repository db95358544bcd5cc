package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves replicas by file and position under load. No row may be lost or duplicated. */
@Tag(Rotation.TAG)
class PositionMoveIT {

    static List<ServerDistribution> versions() {
        return List.of(ServerDistribution.MYSQL_8_0, ServerDistribution.MYSQL_5_7, ServerDistribution.MARIADB_11_4);
    }

    @ParameterizedTest
    @MethodSource("versions")
    void movesReplicasByFileAndPositionWithoutLosingRows(ServerDistribution distribution) {
        try (RelocationFixture fixture = RelocationFixture.startWithoutGtid(
                distribution,
                builder -> builder.replicas(3).replica(ReplicaSpec.named("low").below("replica3")))) {
            fixture.command("relocate/%s/%s", "replica1", "replica2");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica2");
            fixture.assertConsistent();

            fixture.command("move-up/%s", "low");
            assertThat(fixture.sourceOf("low")).isEqualTo("primary");
            fixture.command("move-below/%s/%s", "low", "replica2");
            assertThat(fixture.sourceOf("low")).isEqualTo("replica2");
            fixture.assertConsistent();

            fixture.command("take-master/%s", "replica1");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("replica1");
            fixture.assertConsistent();

            fixture.server("replica1").execute("FLUSH BINARY LOGS");
            fixture.command("move-up-replicas/%s", "replica1");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("primary");
            assertThat(fixture.expectRefusal("relocate/%s/%s", "low", "replica3"))
                    .contains("by file and position");
            fixture.command("repoint/%s/%s", "low", "replica2");
            fixture.command("detach-replica/%s", "low");
            fixture.command("reattach-replica/%s", "low");
            fixture.assertConsistent();

            fixture.command("make-co-master/%s", "replica1");
            assertThat(fixture.sourceOf("primary")).isEqualTo("replica1");
            assertThat(fixture.server("primary").replication().isRunning()).isTrue();
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
            moveBackByEquivalentCoordinates(fixture);
        }
    }

    /** The write load has stopped, so all replicas that have caught up are at equivalent coordinates. */
    private static void moveBackByEquivalentCoordinates(RelocationFixture fixture) {
        fixture.command("move-below/%s/%s", "replica3", "replica2");
        fixture.command("move-up/%s", "replica3");
        assertThat(fixture.expectRefusal("move-equivalent/%s/%s", "replica3", "replica2"))
                .contains("stop-replica first");
        fixture.command("stop-replica/%s", "replica3");
        fixture.command("move-equivalent/%s/%s", "replica3", "replica2");
        assertThat(fixture.sourceOf("replica3")).isEqualTo("replica2");
        fixture.command("start-replica/%s", "replica3");

        fixture.server("primary").execute("CREATE DATABASE later");
        awaitCaughtUp(fixture, "replica2", "primary");
        awaitCaughtUp(fixture, "replica3", "replica2");
        assertThat(fixture.server("replica3").queryOne("SHOW DATABASES LIKE 'later'"))
                .contains("later");
    }

    private static void awaitCaughtUp(RelocationFixture fixture, String replica, String source) {
        String file =
                fixture.server(source).queryColumn("SHOW MASTER STATUS", "File").orElseThrow();
        String position = fixture.server(source)
                .queryColumn("SHOW MASTER STATUS", "Position")
                .orElseThrow();
        fixture.command("master-pos-wait/%s/" + file + "/" + position, replica);
    }

    /** MariaDB does not expose a replica's replication credentials. */
    @Test
    void refusesMakeCoMasterWithoutReplicationCredentials() {
        try (RelocationFixture fixture = RelocationFixture.startWithoutGtid(
                ServerDistribution.MARIADB_11_4,
                Map.of("ReplicationCredentialsQuery", ""),
                builder -> builder.replicas(1))) {
            assertThat(fixture.expectRefusal("make-co-master/%s", "replica1"))
                    .contains("set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery");
            assertThat(fixture.server("primary").replication().source()).isEmpty();
        }
    }
}
