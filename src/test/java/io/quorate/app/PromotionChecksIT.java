package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests SQL roles, the replication credentials check, stale I/O errors and replica timeouts on real servers. */
@Tag("long")
class PromotionChecksIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @EachVersion
    void privilegesCountOnlyThroughActiveRoles(ServerDistribution version) {
        try (FailoverFixture fixture =
                FailoverFixture.start(version, builder -> builder.replicas(1).with("max-connections=149"))) {
            fixture.primary()
                    .execute(
                            "CREATE ROLE ops",
                            "GRANT RELOAD ON *.* TO ops",
                            "GRANT ops TO quorate",
                            "REVOKE RELOAD ON *.* FROM quorate");
            try {
                awaitReadiness(fixture, "not_ready");
                fixture.primary().execute("SET DEFAULT ROLE ops " + (version.isMariaDb() ? "FOR" : "TO") + " quorate");
                awaitReadiness(fixture, "ready");
                fixture.primary().execute("REVOKE RELOAD ON *.* FROM ops");
                awaitReadiness(fixture, "not_ready");
            } finally {
                fixture.primary().execute("GRANT RELOAD ON *.* TO quorate", "DROP ROLE ops");
            }
        }
    }

    @EachVersion
    void aTakeoverWithAWrongPasswordChangesNothing(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(1),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'hunter2'"))) {
            JsonNode response = fixture.operator()
                    .read("graceful-master-takeover-auto/127.0.0.1/"
                            + fixture.primary().port());

            fixture.assertNothingWasDone();
            assertThat(response.toString()).contains("1045").doesNotContain("hunter2");
            assertThat(fixture.primary().replication().source()).isEmpty();
        }
    }

    @Test
    void aRepointedReplicaReconnectsOnlyOnceWhileIdle() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            fixture.load().stop();
            fixture.primary().kill();
            SandboxServer promotedServer = fixture.assertThatRecovery(fixture.awaitRecovery())
                    .replicatesToAllReplicas()
                    .promotedServer();

            String dumpThreadQuery =
                    "SELECT MAX(id) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'";
            Optional<String> firstDumpThread = promotedServer.queryOne(dumpThreadQuery);
            String secondDumpThread = Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(
                            () -> promotedServer.queryOne(dumpThreadQuery),
                            id -> id.isPresent() && !id.equals(firstDumpThread))
                    .orElseThrow();
            Awaitility.await()
                    .pollDelay(Duration.ofSeconds(ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS + 2))
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(promotedServer.queryOne(dumpThreadQuery)).contains(secondDumpThread));
        }
    }

    @EachVersion
    void anEarlierReplicaIoErrorDoesNotConfirmALaterProbeFailure(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(
                version, builder -> builder.replicas(1).behindStallableLinks(), Map.of("InstancePollSeconds", 30))) {
            StallableLink link = fixture.primary().link().orElseThrow();
            SandboxServer replica = fixture.server("replica1");
            link.reject("repl");
            FailoverFixture.awaitThat("the replica has failed to reconnect")
                    .during(Duration.ofSeconds(1))
                    .until(() -> !replica.replication().status("Last_IO_Errno").equals(Optional.of("0")));

            link.reject("quorate");

            FailoverFixture.awaitThat("the replica reconnects or is promoted")
                    .until(() -> replica.replication().isRunning() || !replica.reportsReadOnly());
            fixture.assertReplicasUntouched();
        }
    }

    @EachVersion
    void theLeaderCleansUpWhenACrashInterruptsAForcedReconnect(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(version, builder -> builder.replicas(1))) {
            SandboxServer replica = fixture.server("replica1");
            FailoverFixture.stopIoThread(replica);
            replica.execute("SET GLOBAL slave_net_timeout = 1");

            ReservedTagFixture.put(
                    fixture.node(),
                    replica.key(),
                    "forced-reconnect",
                    fixture.primary().key() + " 47");

            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> ReservedTags.view(fixture.member(replica).annotations())
                            .isEmpty());
            assertThat(replica.replication().isRunning()).isTrue();
            assertThat(replica.queryOne("SELECT @@slave_net_timeout")).contains("47");
        }
    }

    @EachVersion
    void theLeaderRestoresATimeoutThatACrashedRecoveryLowered(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(version, builder -> builder.replicas(1))) {
            SandboxServer replica = fixture.server("replica1");
            replica.execute("SET GLOBAL slave_net_timeout = " + ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS);

            ReservedTagFixture.put(fixture.node(), replica.key(), "original-net-timeout", "47");

            Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(replica.queryOne("SELECT @@slave_net_timeout")).contains("47");
                assertThat(ReservedTags.view(fixture.member(replica).annotations()))
                        .isEmpty();
            });
        }
    }

    private static void awaitReadiness(FailoverFixture fixture, String state) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(fixture.operator()
                                .read("v2/clusters/" + fixture.primary().key() + "/readiness")
                                .at("/summary/state")
                                .asText())
                        .isEqualTo(state));
    }
}
