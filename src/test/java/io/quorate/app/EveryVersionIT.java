package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs operations over HTTP on every server version, under load. All replicas must catch up after each operation and
 * have the same rows at the end.
 */
@Tag(Rotation.TAG)
class EveryVersionIT {

    @ParameterizedTest
    @EnumSource
    void topologyOperationsKeepReplicasConsistentUnderLoad(ServerDistribution distribution) {
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(3))) {
            fixture.command("relocate/%s/%s", "replica1", "replica2");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica2");
            fixture.assertConsistent();

            fixture.command("relocate/%s/%s", "replica1", "primary");
            fixture.assertConsistent();

            fixture.command("take-siblings/%s", "replica3");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("replica3");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("replica3");
            fixture.assertConsistent();

            fixture.command("relocate-replicas/%s/%s", "replica3", "primary");
            assertThat(fixture.sourceOf("replica1")).isEqualTo("primary");
            fixture.assertConsistent();

            fixture.command("regroup-replicas/%s", "primary");
            assertThat(countReplicasOf(fixture, "primary")).isEqualTo(1);
            fixture.assertConsistent();

            if (!distribution.isMariaDb()) {
                // MariaDB has GTID positions instead of GTID sets, so these repairs do not apply.
                repairErrantTransactions(fixture);
            }
            detachAndReattach(fixture);
            makeCoPrimary(fixture);
            fixture.assertChecksumsMatch();
        }
    }

    private static long countReplicasOf(RelocationFixture fixture, String source) {
        return Stream.of("replica1", "replica2", "replica3")
                .filter(name -> fixture.sourceOf(name).equals(source))
                .count();
    }

    /** Returns a replica without replicas of its own, so that the errant GTID repair can delete its binary logs. */
    private static String leafReplica(RelocationFixture fixture) {
        return fixture.sourceOf("replica1").equals("primary") ? "replica2" : "replica1";
    }

    private static void repairErrantTransactions(RelocationFixture fixture) {
        String leafReplica = leafReplica(fixture);
        ServerOperationsIT.writeErrantTransactions(fixture, leafReplica);
        fixture.command("gtid-errant-reset-master/%s", leafReplica);
        assertThat(fixture.expectRefusal("locate-gtid-errant/%s", leafReplica)).contains("no errant transactions");
        fixture.server(leafReplica)
                .execute(
                        "SET GLOBAL super_read_only = 0",
                        "DROP DATABASE only_on_" + leafReplica,
                        "SET GLOBAL super_read_only = 1");
        fixture.command("gtid-errant-inject-empty/%s", leafReplica);
        // The leaf is compared with its direct source, which must first replicate the empty transactions.
        fixture.assertConsistent();
        assertThat(fixture.expectRefusal("locate-gtid-errant/%s", leafReplica)).contains("no errant transactions");
    }

    private static void detachAndReattach(RelocationFixture fixture) {
        String leafReplica = leafReplica(fixture);
        String source = fixture.sourceOf(leafReplica);
        fixture.command("detach-replica/%s", leafReplica);
        assertThat(fixture.sourceOf(leafReplica)).startsWith("//");
        fixture.command("reattach-replica/%s", leafReplica);
        assertThat(fixture.sourceOf(leafReplica)).isEqualTo(source);
        fixture.assertConsistent();
    }

    private static void makeCoPrimary(RelocationFixture fixture) {
        String directReplica = leafReplica(fixture).equals("replica2") ? "replica1" : fixture.sourceOf("replica1");
        fixture.command("make-co-master/%s", directReplica);
        assertThat(fixture.sourceOf("primary")).isEqualTo(directReplica);
        assertThat(fixture.server("primary").replication().isRunning()).isTrue();
        fixture.assertConsistent();
    }
}
