package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.TopologyCheck;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Chainable assertions about the servers and the record after a recovery that has promoted a replica. */
final class RecoveryAssertions {

    /** Row IDs above any that {@link WriteLoad} reaches. */
    private static final AtomicLong SENTINEL_ROW_IDS = new AtomicLong(1_000_000_000);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final FailoverFixture fixture;
    private final RecoveryRecord recovery;
    private final SandboxServer promotedServer;

    RecoveryAssertions(FailoverFixture fixture, RecoveryRecord recovery) {
        // A commit that no replica received makes the recovery unsuccessful, but only if a probe happened to see it.
        assertThat(recovery.result())
                .hasValueSatisfying(result -> assertThat(
                                result.isSuccessful() || result.loss().isPresent())
                        .as("%s", fixture.steps(recovery))
                        .isTrue());
        this.fixture = fixture;
        this.recovery = recovery;
        this.promotedServer = fixture.server(recovery.successor().orElseThrow());
    }

    SandboxServer promotedServer() {
        return promotedServer;
    }

    /**
     * Asserts that the new primary is the only writable server, has no source, and replicates a new row to these
     * replicas.
     */
    RecoveryAssertions replicatesTo(List<SandboxServer> replicas) {
        ServerInspector inspector = ServerInspector.of(promotedServer);
        assertThat(inspector.isReadOnly()).as("read_only of " + promotedServer).isFalse();
        assertThat(inspector.isSuperReadOnly())
                .as("super_read_only of " + promotedServer)
                .isFalse();
        assertThat(promotedServer.replication().source())
                .as("source of " + promotedServer)
                .isEmpty();
        long sentinelRow = SENTINEL_ROW_IDS.incrementAndGet();
        promotedServer.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + sentinelRow + ")");
        for (SandboxServer replica : replicas) {
            if (!replica.equals(promotedServer)) {
                await(replica + " has the new primary's row")
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(
                                        ServerInspector.of(replica).hasRow(sentinelRow))
                                .as(
                                        "%s after %s",
                                        ServerInspector.of(replica).describeReplication(), fixture.steps(recovery))
                                .isTrue());
            }
        }
        List<SandboxServer> expectedServers = new ArrayList<>(replicas);
        expectedServers.remove(promotedServer);
        expectedServers.add(promotedServer);
        assertThat(TopologyCheck.awaitHealthy(expectedServers, TIMEOUT).problems())
                .as("%s", fixture.steps(recovery))
                .isEmpty();
        return this;
    }

    RecoveryAssertions replicatesToAllReplicas() {
        return replicatesTo(fixture.servers().replicas());
    }

    /** Asserts that the new primary is still writable and that no replica replicates from the old primary. */
    RecoveryAssertions remainsPrimaryAfterReturnOf(SandboxServer oldPrimary) {
        assertThat(ServerInspector.of(promotedServer).isReadOnly()).isFalse();
        fixture.servers()
                .replicas()
                .forEach(replica -> assertThat(replica.replication().source())
                        .as("source of " + replica)
                        .isNotEqualTo(Optional.of(oldPrimary.key())));
        return this;
    }

    /** Asserts that the new primary has executed every transaction that these replicas had received. */
    RecoveryAssertions hasAllTransactions(Map<SandboxServer, GtidSet> receivedGtids) {
        GtidSet executedGtids = ServerInspector.of(promotedServer).executedGtids();
        receivedGtids.forEach((replica, replicaGtids) -> assertThat(executedGtids.contains(replicaGtids))
                .as(
                        "%s has every transaction that %s had received; missing: %s",
                        promotedServer, replica, replicaGtids.subtract(executedGtids))
                .isTrue());
        return this;
    }

    /** Asserts that the new primary has all {@link WriteLoad} rows up to this ID. */
    RecoveryAssertions hasRowsUpTo(long lastRow) {
        assertThat(ServerInspector.of(promotedServer).countRowsUpTo(lastRow))
                .as("rows of " + promotedServer)
                .isEqualTo(lastRow);
        return this;
    }

    /** Asserts that each server has a downtime with the reason {@link Downtime#LOST_IN_RECOVERY}. */
    RecoveryAssertions hasDowntimed(SandboxServer... servers) {
        for (SandboxServer server : servers) {
            assertThat(fixture.node().readModel().state().metadata().downtimes())
                    .as("downtimes")
                    .hasEntrySatisfying(
                            server.key(),
                            downtime -> assertThat(downtime.reason()).isEqualTo(Downtime.LOST_IN_RECOVERY));
        }
        return this;
    }

    /** Asserts that the record names the failed server and one of these codes, and has evidence and steps. */
    RecoveryAssertions isRecordedAs(InstanceKey failedServer, String... codes) {
        assertThat(recovery.failure().key()).isEqualTo(failedServer);
        assertThat(recovery.failure().analysis()).isIn((Object[]) codes);
        assertThat(recovery.failure().evidence()).isNotEmpty();
        assertThat(fixture.steps(recovery)).isNotEmpty();
        return this;
    }
}
