package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.Acknowledgers;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryCost.Verdict;
import io.quorate.model.ServerStatus;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lossless primary is cut off from its replicas and from Quorate, but keeps its clients. The policy is {@code onReturn=rewind}. */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class EndedWaitsIT {

    private static final String WAITING_SESSION =
            "SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'";

    @TempDir
    Path exports;

    private FailoverFixture fixture;
    private SandboxServer oldPrimary;
    private StallableLink link;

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
                        "ErrantTransactionsDirectory", exports.toString()));
        oldPrimary = fixture.primary();
        link = oldPrimary.link().orElseThrow();
        oldPrimary.execute(
                "GRANT SELECT, REFERENCES" + (distribution.isMariaDb() ? ", BINLOG REPLAY" : "")
                        + " ON *.* TO quorate@'%'",
                "CREATE TABLE app.orders (id INT PRIMARY KEY)");
        awaitThat("the guarantee is in force")
                .until(() -> Acknowledgers.of(fixture.member(oldPrimary))
                        .filter(Acknowledgers::isGuaranteed)
                        .isPresent());
        fixture.load().stop();
        fixture.awaitProbeRounds(2);
    }

    @AfterEach
    void stop() {
        if (fixture != null) {
            fixture.close();
        }
    }

    private CompletableFuture<Void> cutOffWithWaitingCommit() {
        link.stall();
        CompletableFuture<Void> commit = CompletableFuture.runAsync(
                () -> oldPrimary.execute("INSERT INTO app.orders VALUES (1)"), task -> new Thread(task).start());
        awaitThat("the commit waits")
                .until(() -> oldPrimary.queryOne(WAITING_SESSION).isPresent());
        assertThat(fixture.awaitRecovery().successor()).isPresent();
        assertThat(cost().verdict()).isEqualTo(Verdict.POSSIBLY_LOST);
        return commit;
    }

    private void restartAndAssertRowIsKept(Verdict expected) {
        link.cut();
        link.restore();
        oldPrimary.start();
        awaitThat("the policy has decided")
                .until(() -> fixture.node()
                        .readModel()
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .of(oldPrimary.key())
                        .filter(status -> status.isUnresolved() && !status.has(ServerStatus.Flag.REJOIN_REFUSED))
                        .isEmpty());

        assertThat(oldPrimary.queryOne("SELECT COUNT(*) FROM app.orders")).contains("1");
        assertThat(cost().verdict()).isEqualTo(expected);
        assertThat(cost().namedGtids()).isPresent();
        awaitThat("the loss is reported")
                .untilAsserted(() -> assertThat(findingCodes())
                        .contains("commits_lost")
                        .doesNotContain("unacknowledged_transactions"));
    }

    private RecoveryCost cost() {
        return fixture.recoveries().get(0).cost().orElseThrow();
    }

    private List<String> findingCodes() {
        return fixture.operator().read("v2/findings").findValuesAsText("code");
    }

    @Test
    void commitsThatAShutdownHasEndedAreKept() {
        start(ServerDistribution.MYSQL_8_4, 2);
        CompletableFuture<Void> commit = cutOffWithWaitingCommit();

        oldPrimary.stop();
        commit.join();

        restartAndAssertRowIsKept(Verdict.LOST);
    }

    @Test
    void aRestartProvesNothingAfterThePrimaryHasOutlivedItsConnections() {
        start(ServerDistribution.MARIADB_11_4, 2);
        CompletableFuture<Void> commit = cutOffWithWaitingCommit();

        oldPrimary.execute("KILL QUERY " + oldPrimary.queryOne(WAITING_SESSION).orElseThrow());
        commit.join();
        oldPrimary.kill();

        restartAndAssertRowIsKept(Verdict.POSSIBLY_LOST);
    }

    @Test
    void aReplicaThatCouldNotBeRepointedNoLongerAcknowledges() throws SQLException {
        start(ServerDistribution.MARIADB_11_4, 3);
        SandboxServer blocked = fixture.servers().replicas().stream()
                .filter(replica -> fixture.member(replica)
                        .instance()
                        .orElseThrow()
                        .semiSync()
                        .replicaActive())
                .findFirst()
                .orElseThrow();
        try (Connection backup = blocked.connect();
                Statement statement = backup.createStatement()) {
            statement.execute("FLUSH TABLES WITH READ LOCK");
            oldPrimary.execute("INSERT INTO app.orders VALUES (0)");
            fixture.awaitProbeRounds(2);

            CompletableFuture<Void> commit = cutOffWithWaitingCommit();

            assertThat(commit).isNotDone();
            assertThat(blocked.replication().source()).contains(oldPrimary.key());
            assertThat(blocked.queryOne("SELECT @@rpl_semi_sync_slave_enabled")).contains("0");
        }
    }
}
