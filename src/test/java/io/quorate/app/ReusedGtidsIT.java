package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.observe.readmodel.QuarantinedServer;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A primary restarts without its last transactions, as after a power loss without {@code sync_binlog}, and reuses
 * their GTIDs for new transactions.
 */
class ReusedGtidsIT {

    private static final int FIRST_LOST_ROW = 1_000_000;
    private static final int FIRST_NEW_ROW = 2_000_000;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MARIADB_11_4"})
    void reusedGtidsMarkTheReplicasIncompleteAndTheClusterNotReady(
            ServerDistribution distribution, @TempDir Path folder) throws Exception {
        HookGate gate = new HookGate(folder);
        try (FailoverFixture fixture = start(distribution, gate, folder)) {
            SandboxServer primary = fixture.primary();
            loseFiveRows(fixture, gate, folder);
            insert(primary, FIRST_NEW_ROW, 20);
            gate.open();
            assertThat(fixture.awaitRecovery().successor()).isEmpty();
            fixture.awaitDiagnosis(primary, "MasterIdentityChanged", "");
            awaitNotReady(fixture);

            for (SandboxServer replica : fixture.servers().replicas()) {
                replica.execute("STOP SLAVE IO_THREAD", "START SLAVE IO_THREAD");
            }

            for (SandboxServer replica : fixture.servers().replicas()) {
                FailoverFixture.awaitThat(replica + " receives the last row")
                        .until(() -> ServerInspector.of(replica).hasRow(FIRST_NEW_ROW + 19));
                assertThat(ServerInspector.of(replica).hasRow(FIRST_NEW_ROW)).isFalse();
                fixture.awaitDiagnosis(replica, "IncompleteReplica", "");
                FailoverFixture.awaitThat("the server is tagged")
                        .until(() -> ReservedTags.view(fixture.member(replica).annotations())
                                .containsKey("incomplete-data"));
            }
            awaitNotReady(fixture);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MARIADB_11_4"})
    void theFailoverContinuesAndReusedGtidsKeepTheOldPrimaryFromRejoining(
            ServerDistribution distribution, @TempDir Path folder) throws Exception {
        HookGate gate = new HookGate(folder);
        try (FailoverFixture fixture = start(distribution, gate, folder)) {
            SandboxServer oldPrimary = fixture.primary();
            loseFiveRows(fixture, gate, folder);
            // The tag lists only the first reused GTID, and the rebuild must save the second transaction too.
            insert(oldPrimary, FIRST_NEW_ROW, 1);
            FailoverFixture.awaitThat("the server is tagged")
                    .until(() -> ReservedTags.view(fixture.member(oldPrimary).annotations())
                            .containsKey("reused-gtids"));
            insert(oldPrimary, FIRST_NEW_ROW + 1, 1);
            gate.open();

            RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());

            SandboxServer promotedServer = fixture.server(recovery.successor().orElseThrow());
            assertThat(ServerInspector.of(promotedServer).hasRow(FIRST_LOST_ROW + 4))
                    .isTrue();
            assertThat(fixture.writableServers()).containsExactly(promotedServer);
            assertRejoinIsRefused(fixture, oldPrimary);
            oldPrimary.restart();
            assertRejoinIsRefused(fixture, oldPrimary);

            assertRebuildKeepsTheNewRows(fixture, oldPrimary, folder);
        }
    }

    /** The successor has other transactions under the same GTIDs, so they do not look errant. */
    private static void assertRebuildKeepsTheNewRows(FailoverFixture fixture, SandboxServer oldPrimary, Path folder)
            throws IOException {
        JsonNode response =
                fixture.operator().read("rebuild/" + oldPrimary.key().host() + "/" + oldPrimary.port() + "?erase=true");
        assertThat(folder.resolve("copied")).as(response.toString()).exists();
        try (Stream<Path> exports = Files.list(folder.resolve("exports"))) {
            assertThat(Files.readString(exports.findFirst().orElseThrow(), StandardCharsets.ISO_8859_1))
                    .contains(asInRowEvent(FIRST_NEW_ROW), asInRowEvent(FIRST_NEW_ROW + 1))
                    .doesNotContain(asInRowEvent(FIRST_LOST_ROW));
        }
    }

    private static String asInRowEvent(long id) {
        ByteBuffer bytes =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(id);
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    /** The copy hook only records that it was run. */
    private static FailoverFixture start(ServerDistribution distribution, HookGate gate, Path folder) {
        return FailoverFixture.start(
                distribution,
                builder -> builder.replicas(2),
                Map.of(
                        "PreFailoverProcesses",
                        List.of(gate.command()),
                        "CopyProcesses",
                        List.of("touch '" + folder.resolve("copied") + "'; exit 1"),
                        "ErrantTransactionsDirectory",
                        folder.resolve("exports").toString()));
    }

    /** On return, the primary has restarted and is writable, and the recovery is still blocked in its hook. */
    private static void loseFiveRows(FailoverFixture fixture, HookGate gate, Path folder) throws Exception {
        SandboxServer primary = fixture.primary();
        Path dataSnapshot = folder.resolve("copy");
        fixture.load().stop();
        primary.execute("FLUSH LOCAL ENGINE LOGS");
        primary.pause();
        run("cp", "-a", primary.dataFolder().toString(), dataSnapshot.toString());
        primary.resume();
        insert(primary, FIRST_LOST_ROW, 5);
        for (SandboxServer replica : fixture.servers().replicas()) {
            FailoverFixture.awaitThat(replica + " has the rows")
                    .until(() -> ServerInspector.of(replica).hasRow(FIRST_LOST_ROW + 4));
        }
        primary.kill();
        run("rm", "-r", primary.dataFolder().toString());
        run("mv", dataSnapshot.toString(), primary.dataFolder().toString());
        gate.awaitStarted();
        primary.start();
        primary.execute("SET GLOBAL read_only = 0");
    }

    private static void assertRejoinIsRefused(FailoverFixture fixture, SandboxServer oldPrimary) {
        FailoverFixture.awaitThat("the old primary is quarantined")
                .until(() -> QuarantinedServer.of(fixture.node().readModel().view()).stream()
                        .anyMatch(server -> server.key().equals(oldPrimary.key())));
        assertThat(fixture.operator()
                        .read("rejoin/" + oldPrimary.key().host() + "/" + oldPrimary.port())
                        .path("Code")
                        .asText())
                .isEqualTo("ERROR");
        assertThat(oldPrimary.replication().source()).isEmpty();
    }

    private static void awaitNotReady(FailoverFixture fixture) {
        FailoverFixture.awaitThat("the cluster is not ready")
                .untilAsserted(() -> assertThat(fixture.operator()
                                .read("v2/clusters/" + fixture.primary().key() + "/readiness")
                                .findValuesAsText("state"))
                        .contains("not_ready"));
    }

    private static void insert(SandboxServer server, int firstId, int count) {
        for (int id = firstId; id < firstId + count; id++) {
            server.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + id + ")");
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }
}
