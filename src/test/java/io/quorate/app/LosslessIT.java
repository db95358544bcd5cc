package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryRecord;
import io.quorate.sandbox.Lossless;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A primary that waits for acknowledgements hangs and is replaced; when it comes to, nobody gives it any. */
class LosslessIT {

    /** With a stall wait of an hour, only the fast path can replace a silent primary. */
    private static FailoverFixture start(ServerDistribution distribution) {
        FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(3).with(Lossless.options(distribution)),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'", "PrimaryStallSeconds", 3600));
        Lossless.await(fixture.primary(), true);
        fixture.awaitRows(20);
        FailoverFixture.waiting("the node knows that the primary waits for acknowledgements")
                .until(() -> fixture.member(fixture.primary())
                        .instance()
                        .filter(instance -> instance.semiSync().sourceActive())
                        .isPresent());
        return fixture;
    }

    /** Its client must never hear that this row was written: nobody else has it. */
    private static CompletableFuture<Boolean> isAcknowledged(Connection client, int row) {
        return CompletableFuture.supplyAsync(() -> {
            try (Statement statement = client.createStatement()) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + row + ")");
                return true;
            } catch (SQLException noAnswer) {
                return false;
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    void whatOnlyTheFormerPrimaryHasIsNeverAcknowledged(ServerDistribution distribution) throws SQLException {
        try (FailoverFixture fixture = start(distribution)) {
            SandboxServer former = fixture.primary();
            try (Connection client = former.connect()) {
                former.pause();
                CompletableFuture<Boolean> answer = isAcknowledged(client, 2_000_000_000);
                RecoveryRecord recovery = fixture.awaitRecovery();
                SandboxServer promoted = fixture.server(recovery.successor().orElseThrow());
                assertThat(Lossless.isAwaited(promoted)).isTrue();

                former.resume();
                FailoverFixture.waiting("the former primary is closed, though a commit waits there")
                        .until(former::isSeenReadOnly);
                assertThat(answer.join()).isFalse();
                assertThat(Inspection.of(promoted).hasRow(2_000_000_000)).isFalse();
            }
        }
    }

    /** A replica whose commits wait for acknowledgements executes nothing: it has no replicas that could give them. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    void onceItHasRejoinedItWaitsForNobody(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution)) {
            SandboxServer former = fixture.primary();
            fixture.load().stop();
            former.kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer promoted = fixture.server(recovery.successor().orElseThrow());
            former.start();
            FailoverFixture.waiting("that it is back is told")
                    .untilAsserted(() -> assertThat(fixture.steps(recovery))
                            .anyMatch(step -> step.startsWith(former.key() + " came back")));
            Lossless.await(former, true);
            fixture.operator()
                    .command(
                            "rejoin/" + former.key().host() + "/" + former.key().port());
            promoted.execute("CREATE DATABASE later");
            FailoverFixture.waiting("it follows")
                    .until(() -> former.queryOne("SHOW DATABASES LIKE 'later'").isPresent());
            assertThat(Lossless.isAwaited(former)).isFalse();
        }
    }
}
