package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ClientMain;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Acknowledgers;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.health.SemiSyncVerdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Adds and rebuilds replicas with the clone plugin of MySQL 8.4, and with the shipped hook for MariaDB. */
class ProvisioningIT {

    private static final Map<String, ?> LOSSLESS =
            Map.of("InstancePollSeconds", 1, "Durability", "lossless", "AutomaticRejoin", "rebuild");

    @TempDir
    Path folder;

    private Optional<CopyHosts> openHosts = Optional.empty();
    private Optional<FailoverFixture> openFixture = Optional.empty();

    private FailoverFixture start(ServerDistribution distribution, int replicaCount, Map<String, ?> settings) {
        openHosts = Optional.of(new CopyHosts(distribution, folder));
        FailoverFixture fixture = FailoverFixture.start(
                distribution, builder -> builder.replicas(replicaCount), hosts().settings(settings));
        openFixture = Optional.of(fixture);
        CopyHosts.grant(fixture.primary());
        fixture.awaitMoreRows(1);
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        hosts().supervise(fixture.servers().servers());
        return fixture;
    }

    private CopyHosts hosts() {
        return openHosts.orElseThrow();
    }

    @AfterEach
    void stop() {
        try {
            openHosts.ifPresent(CopyHosts::close);
        } finally {
            openFixture.ifPresent(FailoverFixture::close);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void anEmptyServerJoinsALosslessClusterButAServerWithDataIsLeftAlone(ServerDistribution distribution) {
        FailoverFixture fixture = start(distribution, 1, LOSSLESS);
        SandboxServer donor = fixture.server("replica1");
        SandboxServer added = hosts().startEmptyServer();
        awaitAcknowledgers(fixture, fixture.primary(), List.of(donor));
        String path = "add-replica/" + fixture.primary().key() + "/127.0.0.1/" + added.port();
        added.execute("CREATE DATABASE precious");
        assertRefused(fixture, path, "precious");
        added.execute("DROP DATABASE precious");

        fixture.operator().command(path);

        assertThat(lastCopy(fixture, added).donor()).isEqualTo(donor.key());
        assertThat(added.reportsReadOnly()).isTrue();
        awaitAcknowledgers(fixture, fixture.primary(), List.of(donor, added));
        assertSameRows(fixture, added, fixture.primary());
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    @Tag("long")
    void aRebuildNeedsAConfirmationAndACompleteExportOrAnOverride(ServerDistribution distribution) throws IOException {
        FailoverFixture fixture = start(distribution, 2, Map.of());
        SandboxServer broken = fixture.server("replica2");
        String path = "rebuild/127.0.0.1/" + broken.port();
        assertRefused(fixture, path + "?erase=true", "stop-replica");
        broken.replication().stop();
        if (!distribution.isMariaDb()) {
            broken.execute("SET GLOBAL super_read_only = 0");
        }
        broken.execute("CREATE DATABASE purged_db", "FLUSH BINARY LOGS");
        String currentLog = broken.queryOne(distribution.isMariaDb() ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS")
                .orElseThrow();
        awaitThat("the first binary log is purged").untilAsserted(() -> {
            broken.execute("PURGE BINARY LOGS TO '" + currentLog + "'");
            assertThat(broken.queryOne("SHOW BINARY LOGS")).contains(currentLog);
        });
        broken.execute("CREATE DATABASE errant_db");

        assertRefused(fixture, path, "--erase");
        assertRefused(fixture, path + "?erase=true", "--discard-errant");
        assertThat(broken.queryOne("SHOW DATABASES LIKE 'purged_db'")).isPresent();

        fixture.operator().command(path + "?erase=true&discardErrant=true");

        assertThat(broken.queryOne("SHOW DATABASES LIKE '%\\_db'")).isEmpty();
        assertThat(hosts().exports())
                .isNotEmpty()
                .allSatisfy(file -> assertThat(readExport(file)).contains("CREATE DATABASE errant_db"));
        assertSameRows(fixture, broken, fixture.primary());
    }

    @Test
    @Tag("long")
    void aServerIsNotAttachedIfTheHookCopiesNothing() {
        FailoverFixture fixture = start(ServerDistribution.MARIADB_10_11, 1, Map.of("CopyProcesses", List.of("true")));
        SandboxServer added = hosts().startEmptyServer();

        assertRefused(
                fixture, "add-replica/" + fixture.primary().key() + "/127.0.0.1/" + added.port(), "lacks transactions");

        assertThat(added.replication().source()).isEmpty();
        assertThat(pendingCopy(fixture, added).map(PendingCopy::phase)).contains(Phase.FAILED);
    }

    @Test
    @Tag("long")
    void mySql57NeedsAHook() throws IOException {
        FailoverFixture fixture = start(ServerDistribution.MYSQL_5_7, 1, Map.of());
        SandboxServer added = hosts().startEmptyServer();
        String path = "add-replica/" + fixture.primary().key() + "/127.0.0.1/" + added.port();
        assertRefused(fixture, path, "CopyProcesses");
        fixture.node()
                .editConfiguration(
                        Map.of("CopyProcesses", List.of(hosts().coldCopyHook(fixture.server("replica1"), added))));
        fixture.node().reload();

        fixture.operator().command(path);

        assertSameRows(fixture, added, fixture.primary());
    }

    @Test
    @Tag("long")
    void theHookKeepsAServerThatCommitsDuringTheCopy() {
        FailoverFixture fixture = start(ServerDistribution.MARIADB_10_11, 2, Map.of());
        SandboxServer broken = fixture.server("replica2");
        broken.replication().stop();
        CompletableFuture<JsonNode> response = CompletableFuture.supplyAsync(
                () -> fixture.operator().read("rebuild/127.0.0.1/" + broken.port() + "?erase=true&bandwidth=4"));
        Path work = broken.dataFolder().resolveSibling("quorate-copy-" + broken.port());
        awaitThat("the backup is arriving").ignoreExceptions().until(() -> hasBackup(work));

        broken.execute("CREATE DATABASE after_the_export");

        assertThat(response.join().path("Message").asText()).containsIgnoringCase("nothing was deleted");
        assertThat(broken.queryOne("SHOW DATABASES LIKE 'after_the_export'")).isPresent();
    }

    private static boolean hasBackup(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("backup-"));
        }
    }

    /** With its replicas disconnected, the primary logs a commit that no other server receives. */
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4,false", "MYSQL_8_4,true", "MARIADB_10_11,false", "MARIADB_10_11,true"})
    @Tag("long")
    void aFormerPrimaryWithAnUnacknowledgedCommitIsExportedAndRebuilt(ServerDistribution distribution, boolean hangs)
            throws IOException {
        FailoverFixture fixture = start(distribution, 2, LOSSLESS);
        SandboxServer former = fixture.primary();
        List<SandboxServer> replicas = fixture.servers().replicas();
        awaitAcknowledgers(fixture, former, replicas);
        fixture.load().stop();
        former.execute("CREATE TABLE app.notes (text VARCHAR(20) PRIMARY KEY)");
        // Transactions that span seconds must still prove that the former primary belongs to the cluster.
        former.execute(
                "BEGIN",
                "INSERT INTO app.notes VALUES (SLEEP(1.1))",
                "DELETE FROM app.notes",
                "DO SLEEP(1.1)",
                "COMMIT");
        former.execute(
                "CREATE TABLE app.notes_copy (n INT PRIMARY KEY) SELECT SLEEP(1.1) AS n", "DROP TABLE app.notes_copy");
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        replicas.forEach(FailoverFixture::stopIoThread);
        CompletableFuture<Void> commit =
                CompletableFuture.runAsync(() -> former.execute("INSERT INTO app.notes VALUES ('unacknowledged')"));
        awaitThat("the commit waits")
                .until(() -> fixture.member(former)
                        .instance()
                        .filter(server -> server.semiSync().waitingCommits() > 0)
                        .isPresent());
        if (hangs) {
            former.pause();
        } else {
            former.kill();
        }
        replicas.forEach(replica -> replica.replication().start());
        SandboxServer promoted =
                fixture.server(fixture.awaitRecovery().successor().orElseThrow());

        if (hangs) {
            former.resume();
        } else {
            former.start();
        }

        awaitThat("the rebuild has ended").until(() -> tags(fixture, former).containsKey("last-copy"));
        assertThat(commit).isCompletedExceptionally();
        assertThat(former.queryOne("SELECT text FROM app.notes")).isEmpty();
        assertThat(hosts().exports()).singleElement().satisfies(file -> {
            assertThat(lastCopy(fixture, former).export()).startsWith(file.toString());
            assertThat(readExport(file)).contains("notes").doesNotContain("NOT EXPORTED");
        });
        awaitAcknowledgers(
                fixture,
                promoted,
                fixture.servers().servers().stream()
                        .filter(server -> !server.equals(promoted))
                        .toList());
        assertSameRows(fixture, former, promoted);
    }

    /** The bandwidth limit makes the copy last long enough for the node to be stopped in its middle. */
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4,3", "MARIADB_10_11,4"})
    @Tag("long")
    void aRestartedNodeFinishesTheRebuildAndTheClientReportsIt(ServerDistribution distribution, int bandwidth)
            throws IOException, InterruptedException {
        FailoverFixture fixture = start(
                distribution, 2, Map.of("InstancePollSeconds", 1, "ListenAddress", "127.0.0.1:" + FreePort.allocate()));
        SandboxServer broken = fixture.server("replica2");
        broken.replication().stop();
        broken.execute(
                distribution.isMariaDb()
                        ? "CHANGE MASTER TO MASTER_DELAY = 1"
                        : "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 1");
        Path output = folder.resolve("client.txt");
        Process client = startClient(
                fixture, output, "rebuild", broken.key().toString(), "--erase", "--yes", "--bandwidth", "" + bandwidth);
        try {
            awaitThat("the client shows the copy's progress")
                    .untilAsserted(() -> assertThat(Files.readString(output))
                            .containsPattern(distribution.isMariaDb() ? "is receiving a copy" : "[1-9]\\d*% done"));

            fixture.node().restart();

            assertThat(pendingCopy(fixture, broken)).isPresent();
            assertThat(client.waitFor(3, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
            assertThat(client.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            client.destroyForcibly();
        }
        assertThat(lastCopy(fixture, broken).attempt()).isEqualTo(distribution.isMariaDb() ? 2 : 1);
        assertThat(broken.queryColumn(
                        distribution.isMariaDb() ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS", "SQL_Delay"))
                .contains("1");
        fixture.awaitHealthy(fixture.primary(), 2);
        assertSameRows(fixture, broken, fixture.primary());
    }

    static Process startClient(FailoverFixture fixture, Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                ClientMain.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("QUORATE_API", fixture.operator().uri());
        return builder.start();
    }

    private static Map<String, String> tags(FailoverFixture fixture, SandboxServer server) {
        return fixture.node().readModel().state().tagsOf(server.key());
    }

    private static Optional<PendingCopy> pendingCopy(FailoverFixture fixture, SandboxServer server) {
        return TestTags.entryIn(tags(fixture, server), PendingCopy.class);
    }

    private static PendingCopy lastCopy(FailoverFixture fixture, SandboxServer server) {
        return TestTags.entryIn(tags(fixture, server), LastCopy.class)
                .map(LastCopy::copy)
                .orElseThrow();
    }

    private static void awaitAcknowledgers(
            FailoverFixture fixture, SandboxServer primary, List<SandboxServer> replicas) {
        awaitThat(replicas + " acknowledge the commits of " + primary).untilAsserted(() -> {
            assertThat(TestTags.entryIn(tags(fixture, primary), Acknowledgers.class))
                    .contains(Acknowledgers.of(
                            replicas.stream().map(SandboxServer::key).toList(), 1));
            assertThat(fixture.member(primary)
                            .instance()
                            .map(server -> SemiSyncVerdict.of(server).guaranteedCount()))
                    .contains(1);
            assertThat(replicas)
                    .allSatisfy(replica -> assertThat(fixture.member(replica)
                                    .instance()
                                    .map(server -> server.semiSync().replicaActive()))
                            .contains(true));
        });
    }

    private static void assertRefused(FailoverFixture fixture, String path, String expectedText) {
        JsonNode response = fixture.operator().read(path);
        assertThat(response.path("Code").asText()).as("%s", response).isEqualTo("ERROR");
        assertThat(response.path("Message").asText()).contains(expectedText);
    }

    private static void assertSameRows(FailoverFixture fixture, SandboxServer replica, SandboxServer source) {
        fixture.load().stop();
        assertThat(replica.replication().source()).contains(source.key());
        String table = source.queryOne("SELECT table_name FROM information_schema.tables"
                        + " WHERE table_schema = 'app' AND table_name <> 'notes'")
                .orElseThrow();
        String checksum = "CHECKSUM TABLE app." + table;
        awaitThat("the replica has the source's rows")
                .untilAsserted(() -> assertThat(replica.queryColumn(checksum, "Checksum"))
                        .isPresent()
                        .isEqualTo(source.queryColumn(checksum, "Checksum")));
    }

    /** MariaDB's export is a binary log, in which statements and table names are plain text. */
    private static String readExport(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
