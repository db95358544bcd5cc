package io.quorate.consensus.raft.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Late messages are dropped, and an unresponsive peer is not flooded. */
class StaleMessageFilterAndPeerLinkTest {

    private static final long NANOS_PER_MILLI = 1_000_000;

    @Test
    void messagesWithAnUnusuallyLongDelayAreDropped() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        // The sender's clock is 5 s behind, and delivery takes 10 ms.
        assertThat(staleMessageFilter.accept(header(1, 1, 0), 5_010 * NANOS_PER_MILLI))
                .isTrue();
        assertThat(staleMessageFilter.accept(header(1, 2, 100 * NANOS_PER_MILLI), 5_110 * NANOS_PER_MILLI))
                .isTrue();
        assertThat(staleMessageFilter.accept(header(1, 3, 200 * NANOS_PER_MILLI), 60_000 * NANOS_PER_MILLI))
                .isFalse();
        assertThat(staleMessageFilter.accept(header(1, 4, 54_900 * NANOS_PER_MILLI), 60_001 * NANOS_PER_MILLI))
                .isTrue();
        // An extra delay of 2.5 s is accepted, because either node may have been waiting for the CPU.
        assertThat(staleMessageFilter.accept(header(1, 5, 55_000 * NANOS_PER_MILLI), 62_500 * NANOS_PER_MILLI))
                .isTrue();
    }

    @Test
    void messagesQueuedDuringALongPartitionAreAllDropped() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        for (int i = 0; i < 2_000; i++) {
            assertThat(staleMessageFilter.accept(
                            header(1, i, i * 100L * NANOS_PER_MILLI), i * 100L * NANOS_PER_MILLI + NANOS_PER_MILLI))
                    .isTrue();
        }
        long healedAt = 320_000 * NANOS_PER_MILLI;
        for (int i = 2_000; i < 3_000; i++) {
            assertThat(staleMessageFilter.accept(header(1, i, i * 100L * NANOS_PER_MILLI), healedAt + i))
                    .isFalse();
        }
        assertThat(staleMessageFilter.accept(header(1, 4_000, healedAt), healedAt + NANOS_PER_MILLI))
                .isTrue();
    }

    @Test
    void aSenderWhoseClockStoppedIsAcceptedAgainAfterAFewElectionTimeouts() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        long clockPause = 30_000 * NANOS_PER_MILLI;
        long resumedAt = 100_000 * NANOS_PER_MILLI;
        long now = 0;
        long sequence = 0;
        while (now < resumedAt) {
            assertThat(staleMessageFilter.accept(header(1, ++sequence, now), now + NANOS_PER_MILLI))
                    .isTrue();
            now += 100 * NANOS_PER_MILLI;
        }
        while (!staleMessageFilter.accept(header(1, ++sequence, now - clockPause), now + NANOS_PER_MILLI)) {
            now += 100 * NANOS_PER_MILLI;
        }
        assertThat(Duration.ofNanos(now - resumedAt)).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void outOfOrderMessagesAreDroppedAndANewConnectionResetsTheSequence() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        assertThat(staleMessageFilter.accept(header(1, 7, 0), 0)).isTrue();
        assertThat(staleMessageFilter.accept(header(1, 7, 0), 1)).isFalse();
        assertThat(staleMessageFilter.accept(header(1, 6, 0), 1)).isFalse();
        assertThat(staleMessageFilter.accept(header(2, 1, 999_999 * NANOS_PER_MILLI), 1))
                .isTrue();
    }

    @Test
    void anUnresponsivePeerGetsOneMessagePerHeartbeat() {
        PeerLink link = new PeerLink(1_000 * NANOS_PER_MILLI, 100 * NANOS_PER_MILLI);
        assertThat(link.tryAcquire(0)).isTrue();
        assertThat(link.tryAcquire(NANOS_PER_MILLI)).isFalse();
        assertThat(link.tryAcquire(100 * NANOS_PER_MILLI)).isTrue();
        link.onMessageReceived(150 * NANOS_PER_MILLI);
        assertThat(link.tryAcquire(151 * NANOS_PER_MILLI)).isTrue();
        assertThat(link.tryAcquire(152 * NANOS_PER_MILLI)).isTrue();
        assertThat(link.tryAcquire(1_200 * NANOS_PER_MILLI)).isTrue();
        assertThat(link.tryAcquire(1_201 * NANOS_PER_MILLI)).isFalse();
    }

    @Test
    void messagesToAnUnresponsivePeerAreBounded() {
        PeerLink link = new PeerLink(1_000 * NANOS_PER_MILLI, 100 * NANOS_PER_MILLI);
        link.onMessageReceived(0);
        int sentCount = 0;
        for (int i = 0; i < 10_000; i++) {
            sentCount += link.tryAcquire(1) ? 1 : 0;
        }
        assertThat(sentCount).isLessThanOrEqualTo(2_000);
        assertThat(link.droppedCount()).isEqualTo(10_000 - sentCount);
    }

    private static WireMessage.Header header(long connectionId, long sequence, long sentAtNanos) {
        return new WireMessage.Header(
                Optional.empty(),
                new NodeId("n1"),
                new Incarnation(new UUID(1, 2)),
                "h:1",
                Optional.empty(),
                connectionId,
                sequence,
                sentAtNanos);
    }
}
