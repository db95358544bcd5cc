package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A primary with lossless semi-sync fails and is replaced. When it returns, no replica acknowledges its commits. */
class LosslessIT {

    /**
     * PrimaryStallSeconds is an hour, so a hung primary is replaced only because lossless semi-sync skips that wait.
     */
    private static FailoverFixture start(ServerDistribution distribution) {
        FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(3).with(LosslessSemiSync.options(distribution)),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'", "PrimaryStallSeconds", 3600));
        LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
        fixture.awaitMoreRows(20);
        FailoverFixture.awaitThat("the node knows that the primary waits for acknowledgements")
                .until(() -> fixture.member(fixture.primary())
                        .instance()
                        .filter(instance -> instance.semiSync().sourceActive())
                        .isPresent());
        return fixture;
    }

    /** Inserts a row in the background. The result is whether the server acknowledged the commit. */
    private static CompletableFuture<Boolean> insertAsync(Connection client, int row) {
        return CompletableFuture.supplyAsync(() -> {
            try (Statement statement = client.createStatement()) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + row + ")");
                return true;
            } catch (SQLException notAcknowledged) {
                return false;
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    void aRowThatOnlyTheFormerPrimaryHasIsNeverAcknowledged(ServerDistribution distribution) throws SQLException {
        try (FailoverFixture fixture = start(distribution)) {
            SandboxServer formerPrimary = fixture.primary();
            try (Connection client = formerPrimary.connect()) {
                formerPrimary.pause();
                CompletableFuture<Boolean> wasAcknowledged = insertAsync(client, 2_000_000_000);
                RecoveryRecord recovery = fixture.awaitRecovery();
                SandboxServer promotedServer =
                        fixture.server(recovery.successor().orElseThrow());
                assertThat(LosslessSemiSync.isSourceEnabled(promotedServer)).isTrue();

                formerPrimary.resume();
                FailoverFixture.awaitThat("the former primary is read-only, although a commit is waiting on it")
                        .until(formerPrimary::reportsReadOnly);
                assertThat(wasAcknowledged.join()).isFalse();
                assertThat(ServerInspector.of(promotedServer).hasRow(2_000_000_000))
                        .isFalse();
            }
        }
    }

    /**
     * With source-side semi-sync enabled, a replica's applier would block: it has no replicas to acknowledge its
     * commits.
     */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    void rejoinDisablesSourceSideSemiSyncOnTheFormerPrimary(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution)) {
            SandboxServer formerPrimary = fixture.primary();
            fixture.load().stop();
            formerPrimary.kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer promotedServer = fixture.server(recovery.successor().orElseThrow());
            formerPrimary.start();
            // The failover's fencing disconnects clients and then disables semi-sync. It can end after the
            // reconciler has reported the server's return.
            FailoverFixture.awaitThat("the former primary is back and fenced")
                    .untilAsserted(() -> assertThat(fixture.steps(recovery))
                            .anyMatch(step -> step.startsWith(formerPrimary.key() + ": disable semi-sync as source"))
                            .anyMatch(step -> step.startsWith(formerPrimary.key() + " came back")));
            LosslessSemiSync.setSourceEnabled(formerPrimary, true);
            fixture.operator()
                    .command("rejoin/" + formerPrimary.key().host() + "/"
                            + formerPrimary.key().port());
            promotedServer.execute("CREATE DATABASE later");
            FailoverFixture.awaitThat("the former primary replicates from the new primary")
                    .until(() -> formerPrimary
                            .queryOne("SHOW DATABASES LIKE 'later'")
                            .isPresent());
            assertThat(LosslessSemiSync.isSourceEnabled(formerPrimary)).isFalse();
        }
    }
}
