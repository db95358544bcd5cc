package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Acknowledgers;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crashes a primary under load while Debezium and an archive read its binary log. The primary returns by a rewind or a copy, and
 * takes over again. {@code -Dquorate.crashes=20} gives the acceptance run.
 */
@Tag("long")
@SuppressWarnings("NullAway.Init") // The test sets the fields.
class BinlogReadersIT {

    private static final int CRASHES = Integer.getInteger("quorate.crashes", 2);
    private static final ServerDistribution DISTRIBUTION = ServerDistribution.MYSQL_8_4;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private FailoverFixture fixture;
    private ShopLoad shop;
    private Debezium debezium;

    @Test
    void theReaderGetsEveryAcknowledgedRowAndTheRestoreEqualsThePrimary() throws Exception {
        try (CopyHosts hosts = new CopyHosts(DISTRIBUTION, folder);
                FailoverFixture started = start(hosts);
                ShopLoad load = new ShopLoad(started.primary());
                BinlogArchive archive = new BinlogArchive(folder.resolve("archive"));
                Debezium reader = new Debezium(folder.resolve("debezium"), started.primary())) {
            fixture = started;
            shop = load;
            debezium = reader;
            SandboxServer primary = fixture.primary();
            BinlogArchive.createAccount(primary);
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            for (SandboxServer server : fixture.servers().servers()) {
                archive.follow(server);
            }
            awaitThat("the status names both readers")
                    .until(() ->
                            fixture.operator().read("v2/findings").toString().contains("read by archiver@")
                                    && hasReader(primary, "cdc"));
            shop.start();
            awaitDelivery();
            archive.dump(primary);

            for (int crash = 1; crash <= CRASHES; crash++) {
                // The binary log lacks the rows that a cascade deletes, so such a commit needs a copy.
                shop.setCancelsOrders(crash % 2 == 0);
                crashAndTakeBack(primary, crash);
            }

            shop.close();
            primary.execute("INSERT INTO shop.orders VALUES (0, 'the last order')");
            awaitThat("the last order is delivered")
                    .until(() -> debezium.orders().contains(0L));
            assertThat(shop.acknowledged()).allMatch(debezium.orders()::contains, "was delivered");
            assertThat(discards().findValuesAsText("method")).hasSize(CRASHES).contains("rewind", "clone");
            awaitThat("the last order is archived").until(() -> archive.holds(primary, "the last order"));
            archive.close();
            assertRestores(archive, primary);
        }
    }

    private static FailoverFixture start(CopyHosts hosts) {
        FailoverFixture fixture = FailoverFixture.start(
                DISTRIBUTION,
                builder -> builder.behindStallableLinks().replicas(2).with(LosslessSemiSync.options(DISTRIBUTION)),
                hosts.settings(Map.of(
                        "Durability", "lossless",
                        "DurabilityOnTooFewReplicas", "block",
                        "AutomaticRejoin", "rewind",
                        "InstancePollSeconds", 1,
                        "ReplicationCredentialsQuery", "SELECT 'repl', 'repl'")));
        fixture.load().stop();
        CopyHosts.grant(fixture.primary());
        fixture.primary().execute("GRANT SELECT ON *.* TO quorate@'%'");
        hosts.supervise(fixture.servers().servers());
        return fixture;
    }

    private boolean hasReader(SandboxServer server, String user) {
        return fixture.member(server).instance().stream()
                .flatMap(instance -> instance.binaryLog().readers().connections().stream())
                .anyMatch(connection -> connection.user().equals(user));
    }

    private JsonNode discards() {
        return fixture.operator().read("v2/discarded").path("items");
    }

    /** Waits until Debezium has an order that is acknowledged after this call has begun. */
    private void awaitDelivery() {
        Set<Long> earlier = shop.acknowledged();
        awaitThat("Debezium delivers a new order")
                .pollInterval(Duration.ofMillis(200))
                .until(() -> {
                    Set<Long> later = shop.acknowledged();
                    later.removeAll(earlier);
                    return !Collections.disjoint(later, debezium.orders());
                });
    }

    private void crashAndTakeBack(SandboxServer primary, int crash) throws IOException {
        awaitGuarantee(primary);
        fixture.operator().acknowledgeAllRecoveries();
        awaitDelivery();
        int recoveries = fixture.recoveries().size();
        StallableLink link = primary.link().orElseThrow();
        Set<Long> earlierOrders = debezium.orders();

        link.stallOnly("repl");
        awaitThat("a commit waits")
                .until(() -> primary.queryOne(
                                "SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        awaitThat("Debezium has a commit that waits for a replica").until(() -> {
            Set<Long> unacknowledged = new HashSet<>(debezium.orders());
            unacknowledged.removeAll(earlierOrders);
            unacknowledged.removeAll(shop.acknowledged());
            return unacknowledged.size() > 1;
        });
        primary.kill();
        link.cut();
        RecoveryRecord recovery = fixture.awaitRecovery(recoveries + 1);
        SandboxServer successor = fixture.server(recovery.successor().orElseThrow());
        follow(successor);
        link.restore();
        primary.start();

        awaitThat("the GTIDs of crash " + crash + " are retired")
                .failFast(
                        () -> assertThat(fixture.steps(recovery)).noneMatch(step -> step.contains("was not rejoined")))
                .until(() -> discards().path(crash - 1).path("state").asText().equals("retired"));
        awaitDelivery();
        awaitGuarantee(successor);
        awaitThat("the former primary takes over")
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .untilAsserted(() -> fixture.operator()
                        .command("graceful-master-takeover-auto/" + path(successor) + "/" + path(primary)));
        follow(primary);
    }

    private void awaitGuarantee(SandboxServer primary) {
        fixture.awaitHealthy(primary, 2);
        awaitThat("the guarantee is in force")
                .until(() -> Acknowledgers.of(fixture.member(primary))
                        .filter(Acknowledgers::isGuaranteed)
                        .isPresent());
        fixture.awaitProbeRounds(2);
    }

    private void follow(SandboxServer primary) throws IOException {
        shop.writeTo(primary);
        debezium.readFrom(primary);
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    private void assertRestores(BinlogArchive archive, SandboxServer primary) throws IOException, InterruptedException {
        Path listing = folder.resolve("discarded.txt");
        assertThat(ProvisioningIT.startClient(fixture, listing, "discarded").waitFor())
                .isZero();
        try (SandboxServer restored = TestServers.sandbox(DISTRIBUTION).start(DISTRIBUTION)) {
            archive.restore(restored, Files.readString(listing));
            for (String table : ShopLoad.TABLES) {
                assertThat(restored.queryColumn("CHECKSUM TABLE " + table, "Checksum"))
                        .as(table)
                        .isPresent()
                        .isEqualTo(primary.queryColumn("CHECKSUM TABLE " + table, "Checksum"));
            }
        }
    }
}
