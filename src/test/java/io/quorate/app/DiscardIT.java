package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.health.alerts.MockWebhook;
import io.quorate.model.Acknowledgers;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The GTIDs that a real server has discarded are not issued again once it is the primary. */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class DiscardIT {

    @TempDir
    Path folder;

    private FailoverFixture fixture;

    private void start(ServerDistribution distribution) {
        start(distribution, 2);
    }

    private void start(ServerDistribution distribution, int replicas) {
        fixture = FailoverFixture.start(
                distribution,
                builder ->
                        builder.behindStallableLinks().replicas(replicas).with(LosslessSemiSync.options(distribution)),
                Map.of(
                        "Durability", "lossless",
                        "DurabilityOnTooFewReplicas", "block",
                        "AutomaticRejoin", "rewind",
                        "InstancePollSeconds", 1,
                        "ReplicationCredentialsQuery", "SELECT 'repl', 'repl'",
                        "ErrantTransactionsDirectory", folder.resolve("exports").toString()));
        fixture.primary()
                .execute(
                        "GRANT SELECT, REFERENCES" + (distribution.isMariaDb() ? ", BINLOG REPLAY" : "")
                                + " ON *.* TO quorate@'%'",
                        "CREATE TABLE app.notes (id INT PRIMARY KEY)");
        awaitThat("the guarantee is in force")
                .until(() -> Acknowledgers.of(fixture.member(fixture.primary()))
                        .filter(Acknowledgers::isGuaranteed)
                        .isPresent());
        fixture.load().stop();
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() {
        if (fixture != null) {
            fixture.close();
        }
    }

    private static GtidSet logged(SandboxServer server) {
        return GtidSet.parse(server.queryOne(
                        server.distribution().isMariaDb() ? "SELECT @@gtid_binlog_pos" : "SELECT @@gtid_executed")
                .orElseThrow());
    }

    /** Kills the primary while a commit waits there, and returns its successor. */
    private SandboxServer crashWithWaitingCommit() {
        SandboxServer primary = fixture.primary();
        fixture.awaitProbeRounds(2);
        StallableLink link = primary.link().orElseThrow();
        link.stallOnly("repl");
        CompletableFuture<Void> commit =
                CompletableFuture.runAsync(() -> primary.execute("INSERT INTO app.notes VALUES (1)"));
        awaitThat("the commit waits")
                .until(() -> primary.queryOne(
                                "SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        primary.kill();
        link.cut();
        assertThat(commit.handle((result, failure) -> failure).join()).isNotNull();
        SandboxServer successor =
                fixture.server(fixture.awaitRecovery().successor().orElseThrow());
        link.restore();
        return successor;
    }

    private JsonNode awaitRetired() {
        return awaitThat("the GTIDs are retired")
                .until(
                        () -> fixture.operator()
                                .read("v2/discarded")
                                .path("items")
                                .path(0),
                        discard -> discard.path("state").asText().equals("retired"));
    }

    private void assertNextGtidIsNew(SandboxServer current, SandboxServer next, JsonNode discard) {
        fixture.awaitHealthy(current, 2);
        fixture.operator()
                .command("graceful-master-takeover-auto/" + current.key().host() + "/" + current.port() + "/"
                        + next.key().host() + "/" + next.port());
        GtidSet before = logged(next);
        next.execute("INSERT INTO app.notes VALUES (2)");
        GtidSet issued = logged(next).subtract(before);

        assertThat(issued.isEmpty()).isFalse();
        assertThat(GtidSet.parse(discard.path("gtids").asText()).contains(issued))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_8"})
    void aRewoundPrimaryIssuesNoDiscardedGtid(ServerDistribution distribution) throws Exception {
        start(distribution);
        SandboxServer oldPrimary = fixture.primary();
        SandboxServer successor = crashWithWaitingCommit();

        oldPrimary.start();

        JsonNode discard = awaitRetired();
        assertThat(discard.path("instance").asText()).isEqualTo(oldPrimary.key().toString());
        assertThat(discard.path("method").asText()).isEqualTo("rewind");
        assertThat(Path.of(discard.path("exportFile").asText())).isRegularFile();
        assertThat(client("discarded"))
                .contains(
                        discard.path("gtids").asText(),
                        discard.path("exportFile").asText());
        assertThat(findings("transactions_discarded"))
                .singleElement()
                .asString()
                .contains(discard.path("gtids").asText());
        assertNextGtidIsNew(successor, oldPrimary, discard);
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void anArchiverIsNamedAndDoesNotKeepAFormerPrimaryFromReturning(ServerDistribution distribution) throws Exception {
        start(distribution);
        SandboxServer oldPrimary = fixture.primary();
        BinlogArchive.createAccount(oldPrimary);
        try (BinlogArchive archive = new BinlogArchive(folder.resolve("archive"))) {
            archive.follow(oldPrimary);
            awaitThat("the archiver is named")
                    .untilAsserted(() -> assertThat(findings("binlog_readers"))
                            .singleElement()
                            .asString()
                            .contains("archiver@")
                            .doesNotContain("repl@"));
            assertThat(client("status")).contains("archiver@");
            crashWithWaitingCommit();
            fixture.operator().disableRecoveries();
            oldPrimary.start();
            awaitThat("the archiver has reconnected").until(() -> hasArchiver(oldPrimary));

            fixture.operator().enableRecoveries();

            awaitRetired();
        }
    }

    /** The server notices the end of a connection only when it next writes to it. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void theSessionOfADeadArchiverDoesNotKeepAFormerPrimaryFromReturning(ServerDistribution distribution)
            throws IOException {
        start(distribution);
        SandboxServer oldPrimary = fixture.primary();
        BinlogArchive.createAccount(oldPrimary);
        crashWithWaitingCommit();
        fixture.operator().disableRecoveries();
        oldPrimary.start();
        try (BinlogArchive archive = new BinlogArchive(folder.resolve("archive"))) {
            archive.follow(oldPrimary);
            awaitThat("the archiver has read the log").until(() -> archive.holds(oldPrimary, "archiver"));
            fixture.awaitProbeRounds(2);
        }
        assertThat(hasArchiver(oldPrimary)).isTrue();

        fixture.operator().enableRecoveries();

        awaitThat("the former primary replicates")
                .atMost(Duration.ofSeconds(45))
                .until(() -> oldPrimary.replication().isRunning());
        assertThat(hasArchiver(oldPrimary)).isFalse();
    }

    private static boolean hasArchiver(SandboxServer server) {
        return server.queryOne(
                        "SELECT 1 FROM information_schema.processlist WHERE user = 'archiver' AND command LIKE 'Binlog%'")
                .isPresent();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void aReplicaThatFetchesTheWaitingCommitFromTheFencedPrimaryReturnsWithIt(ServerDistribution distribution) {
        start(distribution, 3);
        SandboxServer oldPrimary = fixture.primary();
        SandboxServer replica = fixture.servers().replicas().get(2);
        replica.kill();
        awaitThat("the replica no longer acknowledges")
                .until(() -> Acknowledgers.of(fixture.member(oldPrimary))
                        .filter(record ->
                                record.isGuaranteed() && !record.servers().contains(replica.key()))
                        .isPresent());
        SandboxServer successor = crashWithWaitingCommit();
        oldPrimary.start();
        StallableLink link = replica.link().orElseThrow();
        link.stallOnly("quorate");
        replica.start();
        replica.execute("START REPLICA");
        awaitThat("the replica has the commit").until(() -> noteCount(replica) == 1);

        link.resume();

        for (SandboxServer server : List.of(replica, oldPrimary)) {
            awaitThat(server + " replicates from the successor")
                    .until(() -> server.replication().isRunning()
                            && server.replication().source().equals(Optional.of(successor.key())));
            assertThat(noteCount(server)).isZero();
        }
    }

    private static int noteCount(SandboxServer server) {
        return Integer.parseInt(
                server.queryOne("SELECT COUNT(*) FROM app.notes").orElseThrow());
    }

    @Test
    void aResetReplicaIssuesNoDiscardedGtidAndAnAlertNamesIt() throws IOException {
        start(ServerDistribution.MYSQL_8_4);
        SandboxServer replica = fixture.servers().replicas().get(0);
        replica.execute("SET GLOBAL super_read_only = 0", "INSERT INTO app.notes VALUES (1)");

        fixture.operator().command("gtid-errant-reset-master/" + replica.key().host() + "/" + replica.port());

        JsonNode discard = awaitRetired();
        assertThat(discard.path("method").asText()).isEqualTo("reset");
        assertAlertNames(discard);
        assertNextGtidIsNew(fixture.primary(), replica, discard);
    }

    private void assertAlertNames(JsonNode discard) throws IOException {
        try (MockWebhook chat = new MockWebhook()) {
            Map<String, String> receiver = Map.of("type", "slack", "url", chat.url("/"));
            fixture.node()
                    .editConfiguration(Map.of("AlertDelaySeconds", 1, "AlertReceivers", Map.of("chat", receiver)));
            fixture.node().reload();
            awaitThat("the alert arrives")
                    .untilAsserted(() -> assertThat(chat.requests())
                            .anySatisfy(request -> assertThat(
                                            request.body().path("text").asText())
                                    .contains(
                                            discard.path("gtids").asText(),
                                            discard.path("exportFile").asText())));
        }
    }

    private List<String> findings(String code) {
        return fixture.operator().read("v2/findings").findParents("code").stream()
                .filter(finding -> finding.path("code").asText().equals(code))
                .map(finding -> finding.path("message").asText())
                .distinct()
                .toList();
    }

    private String client(String... arguments) throws IOException, InterruptedException {
        Path output = folder.resolve("client.txt");
        ProvisioningIT.startClient(fixture, output, arguments).waitFor();
        return Files.readString(output);
    }
}
