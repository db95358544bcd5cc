package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TopologyCheck;
import io.quorate.model.RecoveryRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A lossless cluster survives a series of primary failures without an operator. The test only brings each failed
 * server back, as systemd or its host would.
 */
@Tag("long")
class DeclaredStateIT {

    private static final int FAILURES = Integer.getInteger("quorate.failures", 10);

    private final List<SandboxServer> servers = new ArrayList<>();

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void noAcknowledgedRowIsLostAndTheClusterEndsComplete(ServerDistribution distribution, @TempDir Path folder) {
        try (CopyHosts hosts = new CopyHosts(distribution, folder);
                DurabilityFixture fixture = new DurabilityFixture(
                        distribution, 1, topology -> hosts.settings(Map.of("InstancePollSeconds", 1)))) {
            SandboxServer primary = fixture.cluster.primary();
            servers.addAll(fixture.cluster.servers().servers());
            hosts.supervise(servers);
            CopyHosts.grant(primary);
            fixture.setPolicy(Map.of("durability", "lossless", "onReturn", "rebuild", "recoveryBlockSeconds", "1"));
            awaitComplete(fixture, primary);

            SandboxServer added = hosts.startEmptyServer();
            servers.add(added);
            fixture.cluster.operator().command("add-replica/" + primary.key() + "/127.0.0.1/" + added.port());
            awaitComplete(fixture, primary);

            for (int failure = 1; failure <= FAILURES; failure++) {
                primary = failAndAwaitSuccessor(fixture, primary, failure);
                awaitComplete(fixture, primary);
                fixture.writers.assertAcknowledgedRowsAreOn(primary);
            }

            assertThat(fixture.cluster.recoveries()).hasSize(FAILURES);
            fixture.writers.close();
            fixture.awaitAsserted(
                    "all servers have the same rows",
                    () -> assertThat(servers.stream()
                                    .map(server -> server.queryColumn("CHECKSUM TABLE shop.orders", "Checksum"))
                                    .distinct())
                            .hasSize(1));
            servers.forEach(fixture.writers::assertAcknowledgedRowsAreOn);
        }
    }

    /** Kills or hangs the primary in turn. The server returns once clients write to its successor. */
    private SandboxServer failAndAwaitSuccessor(DurabilityFixture fixture, SandboxServer primary, int failure) {
        boolean isKilled = failure % 2 == 1;
        fixture.awaitReadyForFailover();
        fixture.awaitMoreRows();
        long failedAt = System.nanoTime();
        if (isKilled) {
            primary.kill();
        } else {
            primary.pause();
        }
        RecoveryRecord recovery = fixture.cluster.awaitRecovery(failure);
        System.out.println("Failure " + failure + ": " + primary + (isKilled ? " was killed" : " hung")
                + ", and its recovery ended after "
                + Duration.ofNanos(System.nanoTime() - failedAt).toMillis() + " ms");
        assertThat(recovery.result().orElseThrow().isSuccessful())
                .as(fixture::describe)
                .isTrue();
        SandboxServer successor = servers.stream()
                .filter(server -> server.key().equals(recovery.successor().orElseThrow()))
                .findFirst()
                .orElseThrow();
        fixture.writers.connectTo(successor);
        fixture.awaitMoreRows();
        assertThat(DurabilityFixture.statusOf(successor, "no_tx"))
                .as("commits without an acknowledgement")
                .isZero();
        if (isKilled) {
            primary.start();
        } else {
            primary.resume();
        }
        return successor;
    }

    private void awaitComplete(DurabilityFixture fixture, SandboxServer primary) {
        List<SandboxServer> replicas =
                servers.stream().filter(server -> !server.equals(primary)).toList();
        fixture.awaitAsserted("all servers replicate from " + primary, () -> {
            assertThat(replicas).allSatisfy(replica -> {
                assertThat(fixture.cluster.member(replica).isReplicating()).isTrue();
                assertThat(fixture.cluster.member(replica).observation().upstream())
                        .contains(primary.key());
            });
        });
        fixture.awaitGuarantee(primary, replicas, 1);
        assertThat(TopologyCheck.of(servers).problems()).as(fixture::describe).isEmpty();
    }
}
