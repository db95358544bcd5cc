package io.quorate.control.diagnose.analysis;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class BlockedCommitTrackerTest {

    private static final Duration THRESHOLD = Duration.ofSeconds(10);
    private static final String PRIMARY_AWAITING_ACK = "db1 semi-sync-active wait=1 clients=0 ";

    private static Topology topologyAt(int second, String topologyText) {
        return Topologies.parse(topologyText, instantAt(second));
    }

    private static Instant instantAt(int second) {
        return Topologies.NOW.plusSeconds(second);
    }

    private static boolean isFrozen(BlockedCommitTracker blockedCommits, Topology topology) {
        return blockedCommits.isBlockedLongerThan(topology.member(key("db1")).orElseThrow(), THRESHOLD);
    }

    @Test
    void coordinatesAreFrozenAfterTheThreshold() {
        BlockedCommitTracker blockedCommits =
                BlockedCommitTracker.NONE.updatedWith(topologyAt(0, PRIMARY_AWAITING_ACK));
        assertThat(isFrozen(
                        blockedCommits.updatedWith(topologyAt(10, PRIMARY_AWAITING_ACK)),
                        topologyAt(10, PRIMARY_AWAITING_ACK)))
                .isFalse();
        assertThat(isFrozen(
                        blockedCommits.updatedWith(topologyAt(11, PRIMARY_AWAITING_ACK)),
                        topologyAt(11, PRIMARY_AWAITING_ACK)))
                .isTrue();
    }

    @Test
    void unchangedCoordinatesStayFrozenIndefinitely() {
        BlockedCommitTracker blockedCommits = BlockedCommitTracker.NONE;
        for (int second = 0; second <= 600; second += 5) {
            blockedCommits = blockedCommits.updatedWith(topologyAt(second, PRIMARY_AWAITING_ACK));
        }
        assertThat(isFrozen(blockedCommits, topologyAt(600, PRIMARY_AWAITING_ACK)))
                .isTrue();
    }

    @Test
    void aCompletedCommitRestartsTheTimer() {
        BlockedCommitTracker blockedCommits = BlockedCommitTracker.NONE
                .updatedWith(topologyAt(0, PRIMARY_AWAITING_ACK))
                .updatedWith(topologyAt(9, PRIMARY_AWAITING_ACK + "binlog=bin.000001:2000 gtid=1-2000"));
        Topology laterTopology = topologyAt(12, PRIMARY_AWAITING_ACK + "binlog=bin.000001:2000 gtid=1-2000");

        assertThat(isFrozen(blockedCommits.updatedWith(laterTopology), laterTopology))
                .isFalse();
    }

    @Test
    void aFurtherWaitingCommitDoesNotRestartTheTimer() {
        Topology laterTopology = topologyAt(12, PRIMARY_AWAITING_ACK + "binlog=bin.000001:2000");

        BlockedCommitTracker blockedCommits = BlockedCommitTracker.NONE
                .updatedWith(topologyAt(0, PRIMARY_AWAITING_ACK))
                .updatedWith(laterTopology);

        assertThat(isFrozen(blockedCommits, laterTopology)).isTrue();
    }

    @Test
    void enoughSemiSyncReplicasResetTheTimer() {
        BlockedCommitTracker blockedCommits = BlockedCommitTracker.NONE
                .updatedWith(topologyAt(0, PRIMARY_AWAITING_ACK))
                .updatedWith(topologyAt(5, "db1 semi-sync-active wait=1 clients=1"))
                .updatedWith(topologyAt(6, PRIMARY_AWAITING_ACK));

        assertThat(isFrozen(
                        blockedCommits.updatedWith(topologyAt(15, PRIMARY_AWAITING_ACK)),
                        topologyAt(15, PRIMARY_AWAITING_ACK)))
                .isFalse();
    }

    @Test
    void timeWhileUnreachableDoesNotCount() {
        BlockedCommitTracker blockedCommits =
                BlockedCommitTracker.NONE.updatedWith(topologyAt(0, PRIMARY_AWAITING_ACK));
        Topology topologyWithFailedProbe = topologyAt(60, PRIMARY_AWAITING_ACK + "timeout failing=58s seen=59s");

        assertThat(isFrozen(blockedCommits.updatedWith(topologyWithFailedProbe), topologyWithFailedProbe))
                .isFalse();
    }

    @Test
    void unchangedCoordinatesReturnTheSameObject() {
        BlockedCommitTracker blockedCommits =
                BlockedCommitTracker.NONE.updatedWith(topologyAt(0, PRIMARY_AWAITING_ACK));

        assertThat(blockedCommits.updatedWith(topologyAt(3, PRIMARY_AWAITING_ACK)))
                .isSameAs(blockedCommits);
    }
}
