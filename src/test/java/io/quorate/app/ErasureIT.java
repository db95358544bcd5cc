package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.ServerStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks on real servers that a copy erases only the right server, and only from a sound donor. */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class ErasureIT {

    private static final Map<String, ?> REBUILD_ON_RETURN =
            Map.of("InstancePollSeconds", 1, "AutomaticRejoin", "rebuild");

    @TempDir
    Path folder;

    private CopyHosts hosts;
    private FailoverFixture fixture;

    private void start(ServerDistribution distribution, int replicaCount, Map<String, ?> settings) {
        hosts = new CopyHosts(distribution, folder);
        fixture = FailoverFixture.start(
                distribution, builder -> builder.replicas(replicaCount), hosts.settings(settings));
        CopyHosts.grant(fixture.primary());
        fixture.primary().execute("CREATE TABLE app.notes (text VARCHAR(20) PRIMARY KEY)");
        fixture.awaitMoreRows(1);
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        hosts.supervise(fixture.servers().servers());
    }

    @AfterEach
    void stop() {
        try {
            Optional.ofNullable(hosts).ifPresent(CopyHosts::close);
        } finally {
            Optional.ofNullable(fixture).ifPresent(FailoverFixture::close);
        }
    }

    @Test
    void aServerInUseIsKeptAndAnIncompleteReplicaIsNoDonor() {
        start(ServerDistribution.MYSQL_8_4, 2, Map.of("InstancePollSeconds", 1));
        SandboxServer broken = fixture.server("replica1");
        SandboxServer incomplete = fixture.server("replica2");
        incomplete.execute(
                "STOP REPLICA SQL_THREAD",
                "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (app.notes)",
                "START REPLICA SQL_THREAD");
        fixture.primary().execute("INSERT INTO app.notes VALUES ('filtered')");
        awaitThat("the replica is tagged").until(() -> tags(incomplete).containsKey("incomplete-data"));
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        incomplete.execute(
                "STOP REPLICA SQL_THREAD",
                "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = ()",
                "START REPLICA SQL_THREAD");
        broken.replication().stop();
        String rebuild = "rebuild/127.0.0.1/" + broken.port() + "?erase=true";
        assertRefused(rebuild + "&donor=" + incomplete.key());

        String planId = fixture.operator()
                .read(rebuild + "&discardErrant=true&dryRun=true")
                .at("/Details/PlanId")
                .asText();
        broken.execute("SET GLOBAL super_read_only = 0", "CREATE DATABASE after_the_dry_run");
        assertThat(planId).isNotEmpty();
        assertRefused(rebuild + "&discardErrant=true&planId=" + planId);
        assertThat(broken.queryOne("SHOW DATABASES LIKE 'after_the_dry_run'")).isPresent();

        fixture.operator().command(rebuild);

        assertThat(copy(broken).path("donor").asText())
                .isEqualTo(fixture.primary().key().toString());
        assertThat(broken.queryOne("SELECT text FROM app.notes")).contains("filtered");
    }

    /** Quorate cannot monitor the replica, because its account is locked there. */
    @Test
    @Tag("long")
    void aReplicaThatIsNotMonitoredProtectsItsSource() {
        start(ServerDistribution.MYSQL_8_4, 2, Map.of());
        SandboxServer server = fixture.server("replica2");
        SandboxServer hidden = hosts.startEmptyServer();
        hidden.execute("SET sql_log_bin = 0", "ALTER USER quorate@'%' ACCOUNT LOCK");
        hidden.replication().replicateFrom(server, ChannelSpec.standard());
        awaitThat("the replica is connected")
                .until(() -> server.queryOne("SHOW REPLICAS").isPresent());
        server.replication().stop();

        assertRefused("rebuild/127.0.0.1/" + server.port() + "?erase=true&discardErrant=true");

        assertThat(copy(server).path("id").isMissingNode()).isTrue();
    }

    /** The primary is put back to an older state, as by a power loss without {@code sync_binlog}. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    @Tag("long")
    void aDivergedReplicaIsExportedAndRebuiltFromThePrimary(ServerDistribution distribution) throws IOException {
        start(distribution, 2, Map.of("InstancePollSeconds", 1, "RecoverMasterClusterFilters", List.of()));
        SandboxServer primary = fixture.primary();
        SandboxServer broken = fixture.server("replica1");
        List<SandboxServer> replicas = fixture.servers().replicas();
        fixture.load().stop();
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        purgeBinaryLogs(broken);
        primary.stop();
        copyFolder(primary.dataFolder(), folder.resolve("older"));
        primary.start();
        primary.execute("SET GLOBAL read_only = 0", "INSERT INTO app.notes VALUES ('lost')");
        replicas.forEach(replica -> replica.replication().reconnect());
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        primary.kill();
        fixture.awaitFailingFor(primary, Duration.ofSeconds(3));
        replaceData(primary, folder.resolve("older"));
        primary.execute(
                "SET GLOBAL read_only = 0",
                "INSERT INTO app.notes VALUES ('reused')",
                "INSERT INTO app.notes VALUES ('later')");
        awaitThat("the reuse is found").until(() -> tags(primary).containsKey("reused-gtids"));
        replicas.forEach(replica -> replica.replication().reconnect());
        awaitThat("the replicas are tagged")
                .until(() -> replicas.stream().allMatch(replica -> tags(replica).containsKey("incomplete-data")));
        awaitThat("the replica has caught up")
                .until(() -> broken.queryOne("SELECT 1 FROM app.notes WHERE text = 'later'")
                        .isPresent());
        broken.replication().stop();
        primary.execute("FLUSH BINARY LOGS");

        fixture.operator().command("rebuild/127.0.0.1/" + broken.port() + "?erase=true");

        assertThat(copy(broken).path("donor").asText()).isEqualTo(primary.key().toString());
        assertThat(broken.queryOne("SELECT GROUP_CONCAT(text ORDER BY text) FROM app.notes"))
                .contains("later,reused");
        assertThat(hosts.exports())
                .singleElement()
                .satisfies(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .contains("lost"));

        SandboxServer other = fixture.server("replica2");
        other.replication().stop();
        purgeBinaryLogs(other);
        assertRefused("rebuild/127.0.0.1/" + other.port() + "?erase=true");
        assertThat(other.queryOne("SELECT 1 FROM app.notes WHERE text = 'lost'"))
                .isPresent();
    }

    private static void purgeBinaryLogs(SandboxServer server) {
        server.execute("FLUSH LOCAL BINARY LOGS");
        String current = server.queryOne(
                        server.distribution().isMariaDb() ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS")
                .orElseThrow();
        awaitThat("the older binary logs are purged").untilAsserted(() -> {
            server.execute("PURGE BINARY LOGS TO '" + current + "'");
            assertThat(server.queryOne("SHOW BINARY LOGS")).contains(current);
        });
    }

    @Test
    @Tag("long")
    void anUnrelatedMySqlServerAtTheFormerPrimarysAddressIsKept() throws IOException {
        replaceFormerPrimary(ServerDistribution.MYSQL_8_4);

        awaitThat("the server is reported")
                .until(() -> fixture.operator()
                        .read("v2/findings")
                        .findValuesAsText("code")
                        .contains("server_replaced"));
        fixture.awaitProbeRounds(3);
        assertUnrelatedServerIsKept();
    }

    /** The server has the former primary's {@code server_id} and a later position, so its GTIDs look merely errant. */
    @Test
    void anUnrelatedMariaDbServerWithFittingGtidsIsKept() throws IOException {
        replaceFormerPrimary(ServerDistribution.MARIADB_10_11);

        awaitRejoinEnded();
        assertUnrelatedServerIsKept();
    }

    private void replaceFormerPrimary(ServerDistribution distribution) throws IOException {
        start(distribution, 2, REBUILD_ON_RETURN);
        SandboxServer former = fixture.primary();
        fixture.load().stop();
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        // The unrelated server then commits in another second than the cluster did.
        fixture.awaitProbeRounds(2);
        SandboxServer unrelated = hosts.startEmptyServer();
        unrelated.execute("SET GLOBAL read_only = 0", "SET GLOBAL server_id = " + former.port());
        unrelated.execute("CREATE DATABASE precious", "CREATE TABLE precious.t (n SERIAL)");
        if (distribution.isMariaDb()) {
            long last = Long.parseLong(former.replication().position().replaceAll(".*-", ""));
            unrelated.execute(Stream.generate(() -> "INSERT INTO precious.t VALUES ()")
                    .limit(last + 10)
                    .toArray(String[]::new));
        }
        unrelated.stop();
        former.kill();
        fixture.awaitRecovery();
        replaceData(former, unrelated.dataFolder());
    }

    private void assertUnrelatedServerIsKept() {
        SandboxServer server = fixture.primary();
        assertThat(copy(server).path("id").isMissingNode()).isTrue();
        assertThat(server.queryOne("SHOW DATABASES LIKE 'precious'")).isPresent();
        assertThat(server.replication().source()).isEmpty();
    }

    /** The successor's commits wait for the former primary, and a clone would wait for those commits. */
    @Test
    @Tag("long")
    void theFormerPrimaryOfALosslessPairIsKept() throws IOException {
        start(
                ServerDistribution.MYSQL_8_4,
                1,
                Map.of(
                        "InstancePollSeconds",
                        1,
                        "AutomaticRejoin",
                        "rebuild",
                        "Durability",
                        "lossless",
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', 'repl'"));
        SandboxServer former = fixture.primary();
        awaitThat("commits are lossless")
                .until(() -> tags(former).getOrDefault("acknowledgers", "").startsWith("count:1"));
        FailoverFixture.stopIoThread(fixture.server("replica1"));
        awaitThat("a commit waits")
                .until(() -> fixture.member(former)
                        .instance()
                        .filter(server -> server.semiSync().waitingCommits() > 0)
                        .isPresent());
        former.kill();
        fixture.server("replica1").replication().start();
        fixture.awaitRecovery();

        former.start();

        awaitRejoinEnded();
        assertThat(copy(former).path("id").isMissingNode()).isTrue();
        assertThat(former.queryOne("SHOW TABLES FROM app")).isPresent();
        assertRefused("rebuild/127.0.0.1/" + former.port() + "?erase=true");

        fixture.node().editConfiguration(Map.of("DurabilityOnTooFewReplicas", "continue"));
        fixture.node().reload();
        awaitThat("the remedy allows the rebuild")
                .until(() -> fixture.operator()
                        .read("rebuild/127.0.0.1/" + former.port() + "?erase=true")
                        .path("Code")
                        .asText()
                        .equals("OK"));
        assertThat(former.replication().source())
                .contains(fixture.server("replica1").key());
    }

    /** Waits until the automatic rejoin was refused, or has begun a copy. */
    private void awaitRejoinEnded() {
        SandboxServer former = fixture.primary();
        awaitThat("the automatic rejoin has ended")
                .atMost(Duration.ofMinutes(3))
                .until(() -> copy(former).has("id")
                        || fixture.node()
                                .readModel()
                                .state()
                                .recoveries()
                                .serverStatuses()
                                .of(former.key())
                                .filter(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED))
                                .isPresent());
    }

    private void replaceData(SandboxServer server, Path data) throws IOException {
        Files.move(
                server.dataFolder(),
                Files.createTempDirectory(server.dataFolder().getParent(), "old")
                        .resolve("data"));
        copyFolder(data, server.dataFolder());
        server.start();
    }

    private static void copyFolder(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private Map<String, String> tags(SandboxServer server) {
        return fixture.node().readModel().state().tagsOf(server.key());
    }

    private JsonNode copy(SandboxServer server) {
        return fixture.operator().read("v2/instances/" + server.key() + "/copy").path("copy");
    }

    private void assertRefused(String path) {
        JsonNode response = fixture.operator().read(path);
        assertThat(response.path("Code").asText()).as("%s", response).isEqualTo("ERROR");
    }
}
