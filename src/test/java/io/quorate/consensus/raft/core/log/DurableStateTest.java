package io.quorate.consensus.raft.core.log;

import static io.quorate.consensus.raft.core.log.LogTest.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DurableStateTest {

    private static final Optional<NodeId> VOTE_FOR_A = Optional.of(new NodeId("a"));
    private static final Optional<NodeId> VOTE_FOR_B = Optional.of(new NodeId("b"));
    private static final DurableState FOUR_ENTRIES = DurableState.EMPTY
            .with(new Write.HardState(2, VOTE_FOR_A))
            .with(new Write.Splice(1, List.of(entry(1, 1), entry(2, 1), entry(3, 2), entry(4, 2))));

    private static SnapshotMeta snapshot(long index, long term) {
        return new SnapshotMeta(index, term, 77, new Configuration(new RaftClusterId(new UUID(0, 0)), List.of()), 1);
    }

    @Test
    void theTermNeverDecreasesAndOnlyOneVotePerTermIsAllowed() {
        assertThatThrownBy(() -> FOUR_ENTRIES.with(new Write.HardState(1, VOTE_FOR_A)))
                .hasMessageContaining("the term cannot decrease");
        assertThatThrownBy(() -> FOUR_ENTRIES.with(new Write.HardState(2, VOTE_FOR_B)))
                .hasMessageContaining("cannot change the vote in term 2");
        assertThat(FOUR_ENTRIES.with(new Write.HardState(2, VOTE_FOR_A)).votedFor())
                .isEqualTo(VOTE_FOR_A);
        assertThat(FOUR_ENTRIES.with(new Write.HardState(3, VOTE_FOR_B)).votedFor())
                .isEqualTo(VOTE_FOR_B);
    }

    @Test
    void aSpliceReplacesTheTail() {
        DurableState spliced = FOUR_ENTRIES.with(new Write.Splice(3, List.of(entry(3, 5))));
        assertThat(spliced.log().lastIndex()).isEqualTo(3);
        assertThat(spliced.log().lastTerm()).isEqualTo(5);
        assertThatThrownBy(() -> FOUR_ENTRIES.with(new Write.Splice(6, List.of(entry(6, 5)))))
                .hasMessageContaining("a gap");
        assertThatThrownBy(() -> FOUR_ENTRIES.with(new Write.Splice(3, List.of(entry(4, 5)))))
                .hasMessageContaining("do not start at index");
    }

    @Test
    void installingASnapshotKeepsOnlyAMatchingLogTail() {
        DurableState stateWithTail = FOUR_ENTRIES.with(new Write.Install(snapshot(3, 2)));
        assertThat(stateWithTail.log().firstIndex()).isEqualTo(4);
        assertThat(stateWithTail.log().lastIndex()).isEqualTo(4);
        DurableState stateWithoutTail = FOUR_ENTRIES.with(new Write.Install(snapshot(3, 9)));
        assertThat(stateWithoutTail.log().isEmpty()).isTrue();
        assertThat(stateWithoutTail.log().lastIndex()).isEqualTo(3);
        assertThat(stateWithoutTail.log().lastTerm()).isEqualTo(9);
        assertThat(stateWithoutTail.lastStampMillis()).isEqualTo(77);
        assertThatThrownBy(() -> stateWithTail.with(new Write.Install(snapshot(2, 1))))
                .hasMessageContaining("is not newer than the current snapshot at index 3");
        assertThatThrownBy(() -> stateWithTail.with(new Write.Splice(3, List.of(entry(3, 5)))))
                .hasMessageContaining("would overwrite part of the snapshot at index 3");
    }

    @Test
    void compactionLeavesNoGapBetweenSnapshotAndLog() {
        DurableState compacted = FOUR_ENTRIES.with(new Write.Compact(snapshot(3, 2), 2));
        assertThat(compacted.log().firstIndex()).isEqualTo(2);
        assertThat(compacted.snapshotIndex()).isEqualTo(3);
        assertThatThrownBy(() -> FOUR_ENTRIES.with(new Write.Compact(snapshot(3, 2), 5)))
                .hasMessageContaining("would leave a gap after the snapshot");
        assertThatThrownBy(() -> FOUR_ENTRIES.with(new Write.Compact(snapshot(3, 1), 2)))
                .hasMessageContaining("does not match the log");
    }
}
