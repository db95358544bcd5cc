package io.quorate.raft.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.membership.Incarnation;
import io.quorate.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Late messages are dropped, and an unresponsive peer is not flooded. */
class LinksTest {

    private static final long MS = 1_000_000;

    @Test
    void messagesThatTookMuchLongerThanOthersAreDropped() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        // The sender's clock is 5 s behind, and delivery takes 10 ms.
        assertThat(staleMessageFilter.accept(header(1, 1, 0), 5_010 * MS)).isTrue();
        assertThat(staleMessageFilter.accept(header(1, 2, 100 * MS), 5_110 * MS))
                .isTrue();
        assertThat(staleMessageFilter.accept(header(1, 3, 200 * MS), 60_000 * MS))
                .isFalse();
        assertThat(staleMessageFilter.accept(header(1, 4, 54_900 * MS), 60_001 * MS))
                .isTrue();
        // A delay like this can come from either node waiting for the CPU.
        assertThat(staleMessageFilter.accept(header(1, 5, 55_000 * MS), 62_500 * MS))
                .isTrue();
    }

    @Test
    void messagesQueuedDuringALongPartitionAreAllDropped() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        for (int i = 0; i < 2_000; i++) {
            assertThat(staleMessageFilter.accept(header(1, i, i * 100L * MS), i * 100L * MS + MS))
                    .isTrue();
        }
        long healedAt = 320_000 * MS;
        for (int i = 2_000; i < 3_000; i++) {
            assertThat(staleMessageFilter.accept(header(1, i, i * 100L * MS), healedAt + i))
                    .isFalse();
        }
        assertThat(staleMessageFilter.accept(header(1, 4_000, healedAt), healedAt + MS))
                .isTrue();
    }

    @Test
    void aSenderWhoseClockStoppedIsAcceptedAgainAfterAFewElectionTimeouts() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        long clockPause = 30_000 * MS;
        long resumedAt = 100_000 * MS;
        long now = 0;
        long sequence = 0;
        while (now < resumedAt) {
            assertThat(staleMessageFilter.accept(header(1, ++sequence, now), now + MS))
                    .isTrue();
            now += 100 * MS;
        }
        while (!staleMessageFilter.accept(header(1, ++sequence, now - clockPause), now + MS)) {
            now += 100 * MS;
        }
        assertThat(Duration.ofNanos(now - resumedAt)).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void outOfOrderMessagesAreDroppedAndANewConnectionResetsTheSequence() {
        StaleMessageFilter staleMessageFilter = new StaleMessageFilter(Duration.ofSeconds(1));
        assertThat(staleMessageFilter.accept(header(1, 7, 0), 0)).isTrue();
        assertThat(staleMessageFilter.accept(header(1, 7, 0), 1)).isFalse();
        assertThat(staleMessageFilter.accept(header(1, 6, 0), 1)).isFalse();
        assertThat(staleMessageFilter.accept(header(2, 1, 999_999 * MS), 1)).isTrue();
    }

    @Test
    void anUnresponsivePeerGetsOneMessagePerHeartbeat() {
        PeerLink link = new PeerLink(1_000 * MS, 100 * MS);
        assertThat(link.tryAcquire(0)).isTrue();
        assertThat(link.tryAcquire(MS)).isFalse();
        assertThat(link.tryAcquire(100 * MS)).isTrue();
        link.onHeard(150 * MS);
        assertThat(link.tryAcquire(151 * MS)).isTrue();
        assertThat(link.tryAcquire(152 * MS)).isTrue();
        assertThat(link.tryAcquire(1_200 * MS)).isTrue();
        assertThat(link.tryAcquire(1_201 * MS)).isFalse();
    }

    @Test
    void messagesToAnUnresponsivePeerAreBounded() {
        PeerLink link = new PeerLink(1_000 * MS, 100 * MS);
        link.onHeard(0);
        int admitted = 0;
        for (int i = 0; i < 10_000; i++) {
            admitted += link.tryAcquire(1) ? 1 : 0;
        }
        assertThat(admitted).isLessThanOrEqualTo(2_000);
        assertThat(link.dropped()).isEqualTo(10_000 - admitted);
    }

    private static WireMessage.Header header(long connection, long sequence, long nanos) {
        return new WireMessage.Header(
                Optional.empty(),
                new NodeId("n1"),
                new Incarnation(new UUID(1, 2)),
                "h:1",
                Optional.empty(),
                connection,
                sequence,
                nanos);
    }
}
