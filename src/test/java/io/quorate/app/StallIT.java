package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary that stalls is not replaced, and its replicas reconnect before their 60 s retry interval has passed. */
class StallIT {

    private static final Duration LESS_THAN_CONNECT_RETRY = Duration.ofSeconds(30);

    @Test
    void errorsFromAnEarlierRestartDoNotConfirmAFailure() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                Map.of("PrimaryStallSeconds", 0, "InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            restartPrimaryDuringDowntime(fixture);
            primary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (2000000000)");

            primary.link().orElseThrow().stallAllExceptAccount("repl");
            awaitFailureAndEndDowntime(fixture);

            fixture.awaitFailingFor(primary, Duration.ofSeconds(3));
            fixture.assertNothingWasDone();
            awaitRow(fixture, 2_000_000_000);
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.StallTest
    void aPrimaryThatDiesWhileItsReplicasWaitToRetryIsReplaced() {
        try (FailoverFixture fixture = FailoverFixture.start(
                TestServers.failoverVersions().get(0),
                builder -> builder.replicas(2),
                Map.of("InstancePollSeconds", 1))) {
            restartPrimaryDuringDowntime(fixture);

            fixture.primary().kill();
            awaitFailureAndEndDowntime(fixture);

            awaitThat("a recovery starts")
                    .atMost(LESS_THAN_CONNECT_RETRY)
                    .until(() -> !fixture.recoveries().isEmpty());
            fixture.assertThatRecovery(fixture.awaitRecovery()).replicatesToAllReplicas();
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.StallTest
    void anAsynchronousPrimaryKeepsItsRoleAfterAShortStall() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            assertSurvivesStall(fixture, () -> fixture.awaitFailingFor(fixture.primary(), Duration.ofSeconds(4)));
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.StallTest
    void semiSyncCommitsContinueAfterAStallWithinTheConfirmationWindow() {
        try (FailoverFixture fixture =
                startWithSemiSync(ServerDistribution.MYSQL_9, Map.of("FailureConfirmationSeconds", 15))) {
            assertSurvivesStall(fixture, () -> fixture.awaitFailingFor(fixture.primary(), Duration.ofSeconds(4)));
        }
    }

    @Test
    void replicasResumeAfterAStallEvenIfTheirForcedReconnectFailed() {
        try (FailoverFixture fixture =
                startWithSemiSync(ServerDistribution.MARIADB_11_4, Map.of("FailureConfirmationAttempts", 1000))) {
            List<SandboxServer> replicas = fixture.servers().replicas();
            assertSurvivesStall(
                    fixture,
                    () -> awaitThat("the forced reconnects fail")
                            .until(() -> replicas.stream().allMatch(replica -> isWaitingToRetry(fixture, replica))));
            awaitThat("slave_net_timeout is restored")
                    .untilAsserted(() -> assertThat(replicas)
                            .allSatisfy(replica -> assertThat(replica.queryOne("SELECT @@global.slave_net_timeout"))
                                    .contains("60")));
        }
    }

    private static FailoverFixture startWithSemiSync(ServerDistribution distribution, Map<String, ?> settings) {
        FailoverFixture fixture = FailoverFixture.start(
                distribution, builder -> builder.replicas(2).with(LosslessSemiSync.options(distribution)), settings);
        LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
        fixture.operator().command("discover/" + hostPortPath(fixture.primary()));
        return fixture;
    }

    private static void assertSurvivesStall(FailoverFixture fixture, Runnable duringStall) {
        fixture.awaitMoreRows(10);
        fixture.primary().pause();
        try {
            duringStall.run();
        } finally {
            fixture.primary().resume();
        }
        fixture.assertNothingWasDone();
        awaitRow(fixture, fixture.load().lastAcknowledgedRow() + 10);
        fixture.assertNothingWasDone();
    }

    private static void restartPrimaryDuringDowntime(FailoverFixture fixture) {
        SandboxServer primary = fixture.primary();
        fixture.load().stop();
        fixture.operator().beginDowntime(primary.key(), "restart");
        primary.kill();
        primary.start();
        primary.execute("SET GLOBAL read_only = OFF");
        fixture.awaitProbeRounds(1);
        awaitThat("the primary is back and its replicas wait to retry")
                .until(() -> fixture.member(primary).isLastCheckValid()
                        && fixture.servers().replicas().stream()
                                .allMatch(replica -> isWaitingToRetry(fixture, replica)));
    }

    /**
     * Ends the primary's downtime once the node has seen the primary fail again. If the downtime ended earlier, the
     * node would reconnect the replicas.
     */
    private static void awaitFailureAndEndDowntime(FailoverFixture fixture) {
        awaitThat("the node sees the failure")
                .until(() -> !fixture.member(fixture.primary()).isLastCheckValid());
        fixture.operator().command("end-downtime/" + hostPortPath(fixture.primary()));
    }

    private static boolean isWaitingToRetry(FailoverFixture fixture, SandboxServer replica) {
        return fixture.member(replica)
                .instance()
                .flatMap(Instance::channel)
                .filter(ReplicationChannel::isFailingToConnect)
                .isPresent();
    }

    private static void awaitRow(FailoverFixture fixture, long row) {
        awaitThat("all replicas have row " + row)
                .atMost(LESS_THAN_CONNECT_RETRY)
                .until(() -> fixture.servers().replicas().stream()
                        .allMatch(replica -> ServerInspector.of(replica).hasRow(row)));
    }

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.key().port();
    }
}
