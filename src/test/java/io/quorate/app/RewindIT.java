package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.Acknowledgers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rewinds of a real former primary, by the policy and by the command. */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class RewindIT {

    @TempDir
    Path folder;

    private FailoverFixture fixture;
    private SandboxServer oldPrimary;

    private record Result(int status, String output) {}

    private void start(ServerDistribution distribution, String durability) {
        fixture = FailoverFixture.start(
                distribution,
                builder -> builder.behindStallableLinks().replicas(2).with(LosslessSemiSync.options(distribution)),
                Map.of(
                        "Durability",
                        durability,
                        "DurabilityOnTooFewReplicas",
                        "block",
                        "AutomaticRejoin",
                        "rewind",
                        "InstancePollSeconds",
                        1,
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', 'repl'",
                        "ErrantTransactionsDirectory",
                        folder.resolve("exports").toString()));
        oldPrimary = fixture.primary();
        oldPrimary.execute(
                "GRANT SELECT, REFERENCES" + (distribution.isMariaDb() ? ", BINLOG REPLAY" : "")
                        + " ON *.* TO quorate@'%'",
                "CREATE TABLE app.notes (id INT PRIMARY KEY, note VARCHAR(20))",
                "INSERT INTO app.notes VALUES (1, 'kept')");
    }

    @AfterEach
    void stop() {
        if (fixture != null) {
            fixture.close();
        }
    }

    private SandboxServer failOver() {
        oldPrimary.kill();
        // A stopped replica would neither confirm the failure nor acknowledge the successor's commits.
        fixture.servers().replicas().parallelStream().forEach(replica -> replica.execute("START REPLICA IO_THREAD"));
        return fixture.server(fixture.awaitRecovery().successor().orElseThrow());
    }

    private void assertRewound(SandboxServer successor) throws IOException {
        awaitThat("the old primary replicates")
                .until(() -> oldPrimary.replication().isRunning());
        successor.execute("INSERT INTO app.notes VALUES (2, 'later')");
        awaitThat("the old primary has the successor's rows")
                .untilAsserted(() -> assertThat(notes()).isEqualTo("kept,later"));
        try (Stream<Path> exports = Files.list(folder.resolve("exports"))) {
            assertThat(exports)
                    .singleElement()
                    .satisfies(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .contains("unseen"));
        }
        fixture.assertNotLogged("unseen");
    }

    private String notes() {
        return oldPrimary
                .queryOne("SELECT GROUP_CONCAT(note ORDER BY id) FROM app.notes")
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void thePolicyUndoesACommitThatWaitedForAReplica(ServerDistribution distribution) throws IOException {
        start(distribution, "lossless");
        awaitThat("the guarantee is in force")
                .until(() -> Acknowledgers.of(fixture.member(oldPrimary))
                        .filter(Acknowledgers::isGuaranteed)
                        .isPresent());
        fixture.load().stop();
        fixture.awaitProbeRounds(2);
        StallableLink link = oldPrimary.link().orElseThrow();
        link.stallOnly("repl");
        CompletableFuture<Void> commit = CompletableFuture.runAsync(
                () -> oldPrimary.execute("REPLACE INTO app.notes VALUES (1, 'unseen'), (2, 'unseen')"));
        awaitThat("the commit waits")
                .until(() -> oldPrimary
                        .queryOne("SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        oldPrimary.kill();
        link.cut();
        SandboxServer successor =
                fixture.server(fixture.awaitRecovery().successor().orElseThrow());
        assertThat(commit.handle((result, failure) -> failure).join()).isNotNull();

        link.restore();
        oldPrimary.start();

        assertRewound(successor);
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void anOperatorSeesTheRowsAndConfirms(ServerDistribution distribution) throws Exception {
        start(distribution, "unmanaged");
        fixture.load().stop();
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        fixture.servers().replicas().forEach(FailoverFixture::stopIoThread);
        oldPrimary.execute("UPDATE app.notes SET note = 'unseen'", "FLUSH LOCAL LOGS");
        SandboxServer successor = failOver();
        oldPrimary.start();
        fixture.awaitRejoinRefused(oldPrimary);

        assertThat(rejoin().status()).isNotZero();
        assertThat(fixture.operator()
                        .read("rejoin/127.0.0.1/" + oldPrimary.port() + "?rewind=true")
                        .path("Code")
                        .asText())
                .isEqualTo("ERROR");
        assertThat(rejoin("--clone", "--yes").output()).contains("not both");
        assertThat(rejoin("--dry-run").output()).contains("app.notes", "(id=1)", "note='unseen'", "note='kept'");
        assertThat(notes()).isEqualTo("unseen");

        Result confirmed = rejoin("--yes");

        assertThat(confirmed.status()).as(confirmed.output()).isZero();
        assertRewound(successor);
    }

    private Result rejoin(String... options) throws IOException, InterruptedException {
        Path output = folder.resolve("client.txt");
        Process client = ProvisioningIT.startClient(
                fixture,
                output,
                Stream.concat(Stream.of("rejoin", oldPrimary.key().toString(), "--rewind"), Stream.of(options))
                        .toArray(String[]::new));
        return new Result(client.waitFor(), Files.readString(output));
    }
}
