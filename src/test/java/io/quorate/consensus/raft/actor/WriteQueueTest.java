package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A message that depends on a write must not be sent before that write is durable. */
class WriteQueueTest {

    private static final Output.Outbound VOTE = new Output.Outbound(new NodeId("n2"), new VoteResponse(1, false, true));

    private final WriteQueue queue = new WriteQueue();

    @Test
    void aMessageIsReleasedOnlyAfterItsWriteIsDurable() {
        queue.add(output(1, List.of(termWrite(1)), List.of(VOTE)));
        assertThat(queue.nextBatch(0)).contains(new WriteQueue.Batch(1, List.of(termWrite(1))));
        assertThat(queue.releaseMessages()).isEmpty();
        assertThat(queue.onWritten(1)).containsExactly(VOTE);
    }

    @Test
    void writesQueuedDuringAWriteFormTheNextBatch() {
        queue.add(output(1, List.of(termWrite(1)), List.of()));
        assertThat(queue.nextBatch(0)).isPresent();
        queue.add(output(2, List.of(termWrite(2)), List.of(VOTE)));
        queue.add(output(3, List.of(termWrite(3)), List.of()));
        assertThat(queue.nextBatch(0)).as("only one batch is written at a time").isEmpty();
        assertThat(queue.onWritten(1))
                .as("the vote depends on the second write")
                .isEmpty();
        assertThat(queue.nextBatch(0)).contains(new WriteQueue.Batch(3, List.of(termWrite(2), termWrite(3))));
        assertThat(queue.onWritten(3)).containsExactly(VOTE);
    }

    @Test
    void aMessageWithoutAWriteWaitsForEarlierWrites() {
        queue.add(output(1, List.of(termWrite(1)), List.of()));
        assertThat(queue.nextBatch(0)).isPresent();
        queue.add(output(2, List.of(), List.of(VOTE)));
        assertThat(queue.onWritten(1)).isEmpty();
        assertThat(queue.nextBatch(0)).contains(new WriteQueue.Batch(2, List.of()));
        assertThat(queue.onWritten(2)).containsExactly(VOTE);
    }

    @Test
    void aWriteThatTakesTooLongIsReportedAsHung() {
        long startNanos = Long.MAX_VALUE - 5;
        queue.add(output(1, List.of(termWrite(1)), List.of()));
        assertThat(isHungAfterTicks(200, startNanos + 20_000_000_000L))
                .as("nothing is being written")
                .isFalse();
        assertThat(queue.nextBatch(startNanos)).isPresent();
        assertThat(isHungAfterTicks(200, startNanos + 9_999_999_999L)).isFalse();
        assertThat(queue.isHung(startNanos + 10_000_000_001L)).isTrue();
        queue.onWritten(1);
        assertThat(queue.isHung(startNanos + 20_000_000_000L)).isFalse();
    }

    @Test
    void aProcessPauseIsNotReportedAsAHungWrite() {
        queue.add(output(1, List.of(termWrite(1)), List.of()));
        assertThat(queue.nextBatch(0)).isPresent();
        // Each call of isHung counts as a tick, and a write counts as hung only from the 100th tick.
        assertThat(isHungAfterTicks(99, 30_000_000_000L)).isFalse();
        assertThat(queue.isHung(30_000_000_000L)).isTrue();
    }

    private boolean isHungAfterTicks(int ticks, long nowNanos) {
        boolean isHung = false;
        for (int i = 0; i < ticks; i++) {
            isHung |= queue.isHung(nowNanos);
        }
        return isHung;
    }

    private static Write termWrite(long term) {
        return new Write.HardState(term, Optional.empty());
    }

    private static Output output(long token, List<Write> writes, List<Output.Outbound> messagesAfterSync) {
        return new Output(
                token,
                writes,
                List.of(),
                messagesAfterSync,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                false,
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }
}
