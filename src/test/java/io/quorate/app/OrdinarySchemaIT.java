package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.Acknowledgers;
import io.quorate.model.copy.PendingCopy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crashes of a primary with a cascading key or a table without a key, and what Quorate says about those beforehand. */
@Tag("long")
class OrdinarySchemaIT {

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void aPrimaryThatCrashedInACascadeReturnsByACopy(ServerDistribution distribution) throws Exception {
        Map<String, ?> settings = Map.of(
                "Durability", "lossless",
                "DurabilityOnTooFewReplicas", "block",
                "AutomaticRejoin", "rewind",
                "InstancePollSeconds", 1);
        CopyHosts hosts = new CopyHosts(distribution, folder);
        try (FailoverFixture fixture = FailoverFixture.startWithSettingsFor(
                        distribution,
                        builder ->
                                builder.behindStallableLinks().replicas(2).with(LosslessSemiSync.options(distribution)),
                        servers -> withColdCopies(hosts, servers, settings));
                hosts) {
            SandboxServer oldPrimary = fixture.primary();
            CopyHosts.grant(oldPrimary);
            oldPrimary.execute(
                    "GRANT SELECT" + (distribution.isMariaDb() ? ", BINLOG REPLAY" : "") + " ON *.* TO quorate@'%'",
                    "CREATE TABLE app.orders (id INT PRIMARY KEY)",
                    "CREATE TABLE app.items (id INT PRIMARY KEY, o INT, FOREIGN KEY (o) REFERENCES app.orders (id) ON DELETE CASCADE)",
                    "INSERT INTO app.orders VALUES (1)",
                    "INSERT INTO app.items VALUES (1, 1)");
            hosts.supervise(fixture.servers().servers());
            assertReadinessNames(fixture, "rewind_not_ready", "app.orders");

            crashDuring(fixture, "DELETE FROM app.orders");

            awaitThat("the copy has finished")
                    .until(() -> lastCopy(fixture, oldPrimary).isPresent());
            PendingCopy copy = lastCopy(fixture, oldPrimary).orElseThrow();
            assertThat(copy.request().options().replacesRewind()).isTrue();
            assertThat(copy.export()).isNotEmpty();
            assertThat(oldPrimary.replication().isRunning()).isTrue();
            assertThat(oldPrimary.queryOne("SELECT COUNT(*) FROM app.items")).contains("1");
        }
    }

    /** The shipped hook refuses a server behind a link, because that server has another port. MySQL uses no hook. */
    private static Map<String, ?> withColdCopies(CopyHosts hosts, SandboxTopology servers, Map<String, ?> settings) {
        String hook = servers.replicas().stream()
                .map(donor -> donor.port() + ") "
                        + hosts.coldCopyHook(donor, servers.primary()).replace("rm /", "rm -f /") + ";;")
                .collect(Collectors.joining(" ", "case $QUORATE_DONOR_PORT in ", " esac"));
        Map<String, Object> all = hosts.settings(settings);
        all.put("CopyProcesses", List.of(hook));
        return all;
    }

    private static Optional<PendingCopy> lastCopy(FailoverFixture fixture, SandboxServer server) {
        return Optional.ofNullable(
                        TestTags.of(fixture.node().readModel().state()).get(server.key()))
                .map(tags -> tags.get("last-copy"))
                .flatMap(text -> TestTags.parse(PendingCopy.class, text));
    }

    private static void crashDuring(FailoverFixture fixture, String statement) {
        SandboxServer primary = fixture.primary();
        awaitThat("the guarantee is in force")
                .until(() -> Acknowledgers.of(fixture.member(primary))
                        .filter(Acknowledgers::isGuaranteed)
                        .isPresent());
        fixture.load().stop();
        fixture.awaitProbeRounds(2);
        StallableLink link = primary.link().orElseThrow();
        link.stallOnly("repl");
        CompletableFuture<Void> commit = CompletableFuture.runAsync(() -> primary.execute(statement));
        awaitThat("the commit waits")
                .until(() -> primary.queryOne(
                                "SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        primary.kill();
        link.cut();
        fixture.awaitRecovery();
        assertThat(commit.handle((result, failure) -> failure).join()).isNotNull();
        link.restore();
        primary.start();
    }

    /** A node reads the tables when it starts, and then rarely. */
    private static void assertReadinessNames(FailoverFixture fixture, String kind, String table) {
        fixture.node().restart();
        String path = "v2/clusters/" + fixture.primary().key() + "/readiness";
        awaitThat("readiness names " + table)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> assertThat(fixture.operator().read(path).findPath("warnings"))
                        .anyMatch(warning -> warning.path("kind").asText().equals(kind)
                                && warning.path("sentence").asText().contains(table)));
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void aTableWithoutAKeyIsNamedBeforeAndDuringTheWait(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(2).with("binlog-row-event-max-size=256"),
                Map.of("InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            primary.execute("GRANT SELECT ON *.* TO quorate@'%'");
            // MariaDB searches the table once for each deleted row, and MySQL once for each event. That takes minutes.
            primary.execute(
                    "CREATE TABLE app.visits (n INT, site INT, KEY (site))",
                    "INSERT INTO app.visits WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 400)"
                            + " SELECT 1000 * a.i + b.i, 1 FROM s a, s b ORDER BY 1");
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            assertReadinessNames(fixture, "table_without_key", "app.visits");
            try {
                primary.execute("DELETE FROM app.visits WHERE n > 200000");
                fixture.servers()
                        .replicas()
                        .forEach(replica -> awaitThat("the replica has begun the delete")
                                .until(() -> replica.queryOne("SHOW OPEN TABLES FROM app WHERE In_use > 0")
                                        .isPresent()));

                primary.kill();

                awaitThat("the timeline names the table")
                        .untilAsserted(() -> assertThat(fixture.recoveries())
                                .flatMap(fixture::steps)
                                .anyMatch(step -> step.contains("app.visits")));
                assertThat(fixture.steps(fixture.recoveries().get(0))).noneMatch(step -> step.contains("backup"));
            } finally {
                fixture.servers().replicas().forEach(SandboxServer::kill);
            }
        }
    }
}
