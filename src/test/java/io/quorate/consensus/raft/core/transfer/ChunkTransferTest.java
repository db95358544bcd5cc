package io.quorate.consensus.raft.core.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ChunkTransferTest {

    private static final Duration RESEND_TIMEOUT = Duration.ofMillis(100);
    private static final long RESEND_TIMEOUT_NANOS = RESEND_TIMEOUT.toNanos();

    @Test
    void fourChunksAreInFlightAndEachAckReleasesTheNext() {
        ChunkSender sender = new ChunkSender(snapshotMeta(7), randomBytes(100, 1), 10, RESEND_TIMEOUT);
        List<SnapshotChunk> firstChunks = sender.nextChunks(0, Long.MAX_VALUE, 1, 1);
        assertThat(firstChunks).extracting(SnapshotChunk::offset).containsExactly(0L, 10L, 20L, 30L);
        assertThat(sender.nextChunks(1, Long.MAX_VALUE, 1, 1)).isEmpty();
        sender.onAck(ack(7, 10), 2);
        assertThat(sender.nextChunks(3, Long.MAX_VALUE, 1, 1))
                .extracting(SnapshotChunk::offset)
                .containsExactly(40L);
    }

    @Test
    void resendsFromTheLastAcknowledgedOffsetAfterATimeout() {
        ChunkSender sender = new ChunkSender(snapshotMeta(7), randomBytes(100, 1), 10, RESEND_TIMEOUT);
        var firstChunks = sender.nextChunks(0, Long.MAX_VALUE, 1, 1);
        sender.onAck(ack(7, 20), 1);
        assertThat(sender.nextChunks(RESEND_TIMEOUT_NANOS + 2, Long.MAX_VALUE, 1, 1))
                .extracting(SnapshotChunk::offset)
                .containsExactly(20L, 30L, 40L, 50L);
        assertThat(firstChunks).hasSize(4);
    }

    @Test
    void aStaleAckCausesNoResend() {
        ChunkSender sender = new ChunkSender(snapshotMeta(7), randomBytes(100, 1), 10, RESEND_TIMEOUT);
        assertThat(sender.nextChunks(0, Long.MAX_VALUE, 1, 1)).hasSize(4);
        sender.onAck(ack(7, 30), 1);
        assertThat(sender.nextChunks(2, Long.MAX_VALUE, 1, 1)).hasSize(3);
        sender.onAck(ack(7, 10), 3);
        assertThat(sender.nextChunks(4, Long.MAX_VALUE, 1, 1)).isEmpty();
    }

    @Test
    void rewindsToARestartedReceiversOffsetAfterATimeout() {
        ChunkSender sender = new ChunkSender(snapshotMeta(7), randomBytes(100, 1), 10, RESEND_TIMEOUT);
        assertThat(sender.nextChunks(0, Long.MAX_VALUE, 1, 1)).hasSize(4);
        sender.onAck(ack(7, 40), 1);
        sender.onAck(ack(7, 0), 2);
        assertThat(sender.nextChunks(RESEND_TIMEOUT_NANOS + 2, Long.MAX_VALUE, 1, 1))
                .extracting(SnapshotChunk::offset)
                .containsExactly(0L, 10L, 20L, 30L);
    }

    @Test
    void respectsTheCallersByteBudget() {
        ChunkSender sender = new ChunkSender(snapshotMeta(7), randomBytes(100, 1), 10, RESEND_TIMEOUT);
        assertThat(sender.nextChunks(0, 15, 1, 1)).hasSize(2);
        assertThat(sender.nextChunks(0, 0, 1, 1)).isEmpty();
    }

    @Test
    void aSnapshotArrivesDespiteLossDuplicationAndReordering() {
        for (int size : new int[] {0, 1, 10, 16, 1000, 4097}) {
            long seed = TestSeed.get() + size;
            Random random = new Random(seed);
            Bytes content = randomBytes(size, seed);
            ChunkSender sender = new ChunkSender(snapshotMeta(7), content, 16, RESEND_TIMEOUT);
            ChunkReceiver receiver = new ChunkReceiver(1 << 20);
            Optional<ChunkReceiver.ReceivedSnapshot> received = Optional.empty();
            List<SnapshotChunk> inFlight = new ArrayList<>();
            for (long now = 0;
                    received.isEmpty() && now < 100_000 * RESEND_TIMEOUT_NANOS;
                    now += RESEND_TIMEOUT_NANOS / 3) {
                inFlight.addAll(sender.nextChunks(now, Long.MAX_VALUE, 1, 1));
                while (!inFlight.isEmpty() && received.isEmpty()) {
                    SnapshotChunk chunk = inFlight.remove(random.nextInt(inFlight.size()));
                    if (random.nextInt(4) == 0) {
                        continue;
                    }
                    if (random.nextInt(4) == 0) {
                        inFlight.add(chunk);
                    }
                    var progress = receiver.onChunk(chunk).orElseThrow();
                    received = progress.completedSnapshot();
                    if (random.nextInt(4) != 0) {
                        sender.onAck(ack(7, progress.nextOffset()), now);
                    }
                }
            }
            assertThat(received.map(ChunkReceiver.ReceivedSnapshot::content))
                    .as("seed %d", seed)
                    .contains(content);
        }
    }

    @Test
    void aLateChunkDoesNotRestartACompletedTransfer() {
        ChunkReceiver receiver = new ChunkReceiver(1 << 20);
        SnapshotChunk onlyChunk = new ChunkSender(snapshotMeta(7), randomBytes(5, 1), 16, RESEND_TIMEOUT)
                .nextChunks(0, 99, 1, 1)
                .get(0);
        assertThat(receiver.onChunk(onlyChunk).orElseThrow().completedSnapshot())
                .isPresent();
        var duplicateProgress = receiver.onChunk(onlyChunk).orElseThrow();
        assertThat(duplicateProgress.completedSnapshot()).isEmpty();
        assertThat(duplicateProgress.nextOffset()).isEqualTo(5);
    }

    @Test
    void theLastChunkIsResentUntilTheSnapshotIsInstalled() {
        ChunkSender sender = new ChunkSender(snapshotMeta(7), randomBytes(20, 1), 16, RESEND_TIMEOUT);
        assertThat(sender.nextChunks(0, 99, 1, 1)).hasSize(2);
        sender.onAck(ack(7, 20), 1);
        assertThat(sender.nextChunks(2, 99, 1, 1)).isEmpty();
        assertThat(sender.nextChunks(RESEND_TIMEOUT_NANOS + 2, 99, 1, 1))
                .extracting(SnapshotChunk::offset)
                .containsExactly(4L);
        sender.onAck(new SnapshotAck(1, 7, 20, true, 1), RESEND_TIMEOUT_NANOS + 3);
        assertThat(sender.isDone()).isTrue();
        assertThat(sender.nextChunks(9 * RESEND_TIMEOUT_NANOS, 99, 1, 1)).isEmpty();
    }

    @Test
    void bytesOfTwoSnapshotsAreNeverMixed() {
        ChunkReceiver receiver = new ChunkReceiver(1 << 20);
        SnapshotChunk olderChunk = new ChunkSender(snapshotMeta(7), randomBytes(32, 1), 16, RESEND_TIMEOUT)
                .nextChunks(0, 99, 1, 1)
                .get(0);
        List<SnapshotChunk> newerChunks =
                new ChunkSender(snapshotMeta(9), randomBytes(32, 2), 16, RESEND_TIMEOUT).nextChunks(0, 99, 1, 1);
        assertThat(receiver.onChunk(olderChunk).orElseThrow().nextOffset()).isEqualTo(16);
        assertThat(receiver.onChunk(newerChunks.get(1)).orElseThrow().nextOffset())
                .isZero();
        assertThat(receiver.onChunk(olderChunk)).isEmpty();
        assertThat(receiver.onChunk(newerChunks.get(0)).orElseThrow().completedSnapshot())
                .isPresent();
    }

    @Test
    void anOlderSnapshotFromALaterLeaderReplacesAnUnfinishedTransfer() {
        ChunkReceiver receiver = new ChunkReceiver(1 << 20);
        List<SnapshotChunk> newerChunks =
                new ChunkSender(snapshotMeta(9), randomBytes(32, 2), 16, RESEND_TIMEOUT).nextChunks(0, 99, 1, 1);
        List<SnapshotChunk> olderChunks =
                new ChunkSender(snapshotMeta(7), randomBytes(32, 1), 16, RESEND_TIMEOUT).nextChunks(0, 99, 2, 1);
        assertThat(receiver.onChunk(newerChunks.get(0))).isPresent();
        assertThat(receiver.onChunk(olderChunks.get(0)).orElseThrow().nextOffset())
                .isEqualTo(16);
        assertThat(receiver.onChunk(newerChunks.get(1))).isEmpty();
        assertThat(receiver.onChunk(olderChunks.get(1)).orElseThrow().completedSnapshot())
                .isPresent();
    }

    @Test
    void aChecksumMismatchRestartsTheTransfer() {
        ChunkReceiver receiver = new ChunkReceiver(1 << 20);
        SnapshotChunk validChunk = new ChunkSender(snapshotMeta(7), randomBytes(5, 1), 16, RESEND_TIMEOUT)
                .nextChunks(0, 99, 1, 1)
                .get(0);
        SnapshotChunk corruptChunk =
                new SnapshotChunk(1, validChunk.snapshot(), 5, validChunk.checksum(), 0, randomBytes(5, 2), 1);
        assertThat(receiver.onChunk(corruptChunk).orElseThrow().nextOffset()).isZero();
        assertThat(receiver.onChunk(validChunk).orElseThrow().completedSnapshot())
                .isPresent();
    }

    private static SnapshotAck ack(long snapshotIndex, long nextOffset) {
        return new SnapshotAck(1, snapshotIndex, nextOffset, false, 1);
    }

    private static SnapshotMeta snapshotMeta(long index) {
        return new SnapshotMeta(index, 1, 0, new Configuration(new RaftClusterId(new UUID(0, 1)), List.of()), 1);
    }

    private static Bytes randomBytes(int size, long seed) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }
}
