package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalTrackerTest {

    private static final RemovalTracker.Notice REMOVED_AT_INDEX_10 = new RemovalTracker.Notice(new NodeId("n1"), 10);

    private final RemovalTracker removalTracker = new RemovalTracker();

    @Test
    void acceptsARemovalNoticeOnceAndExplainsHowToRejoin() {
        assertThat(removalTracker.accept(REMOVED_AT_INDEX_10, 7, /* isInConfiguration= */ true))
                .isTrue();
        assertThat(removalTracker.accept(REMOVED_AT_INDEX_10, 7, /* isInConfiguration= */ true))
                .isFalse();
        assertThat(removalTracker
                        .message(RaftNodeSettingsFixtures.defaults("h", 1, List.of("h:1")))
                        .orElseThrow())
                .contains("h:1, was removed", "leader n1, entry 10", "quorate raft add h:1");
    }

    @Test
    void aNodeThatWasAddedAgainIgnoresAnOlderRemovalNotice() {
        assertThat(removalTracker.accept(REMOVED_AT_INDEX_10, 11, /* isInConfiguration= */ true))
                .isFalse();
        assertThat(removalTracker.isRemoved()).isFalse();
    }

    @Test
    void aLaterConfigurationThatIncludesTheNodeClearsTheRemoval() {
        removalTracker.accept(REMOVED_AT_INDEX_10, 7, /* isInConfiguration= */ true);
        assertThat(removalTracker.clearIfReadded(10, /* isInConfiguration= */ false))
                .isFalse();
        assertThat(removalTracker.clearIfReadded(10, /* isInConfiguration= */ true))
                .isFalse();
        assertThat(removalTracker.clearIfReadded(12, /* isInConfiguration= */ false))
                .isFalse();
        assertThat(removalTracker.clearIfReadded(12, /* isInConfiguration= */ true))
                .isTrue();
        assertThat(removalTracker.isRemoved()).isFalse();
    }
}
