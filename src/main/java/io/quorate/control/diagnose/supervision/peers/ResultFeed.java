package io.quorate.control.diagnose.supervision.peers;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * This node's latest probe of each server, in the order in which the probes ended. Other nodes read it from a cursor.
 */
final class ResultFeed {

    /** The size limit of a batch. Raft's messages use the same connection, and would be delayed by a large batch. */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    private static final int MAX_BATCH_RESULTS = 128;

    /** Older results are not sent, because the receiving node has probed the server itself by then. */
    private static final Duration MAX_RESULT_AGE = Duration.ofSeconds(3);

    /**
     * A position in the feed.
     *
     * @param feed the feed's ID, which changes when the node restarts. For a cursor with another ID, reading starts
     *     again at the beginning
     */
    record Cursor(String feed, long sequence) {
        static final Cursor START = new Cursor("", 0);
    }

    /**
     * One probe. Its times are given as ages at the moment the batch was made, so that they do not depend on the
     * sender's clock.
     *
     * @param instance empty if the probe failed
     */
    record Result(
            InstanceKey server,
            Optional<Instance> instance,
            Optional<ProbeFailure> failure,
            Duration beganAgo,
            Duration endedAgo) {
        /**
         * Converts the result to an observation on this node's clock. The batch was made at some time between
         * {@code requestedAt} and {@code receivedAt}, so the start is dated as early and the end as late as possible.
         */
        Observation toObservation(String node, Instant requestedAt, Instant receivedAt) {
            Instant startedAt = requestedAt.minus(beganAgo);
            Instant endedAt = receivedAt.minus(endedAgo);
            Observation unprobed = Observation.unprobed(server);
            return instance.map(probedInstance -> unprobed.succeeded(probedInstance, startedAt, endedAt))
                    .orElseGet(() -> unprobed.failed(failure.orElseThrow(), startedAt, endedAt))
                    .observedBy(node);
        }
    }

    /** Encoded {@link Result}s, and where to continue. */
    record Batch(List<byte[]> results, Cursor next, boolean hasMore) {}

    private final String id = UUID.randomUUID().toString();
    private final NavigableMap<Long, Observation> bySequence = new TreeMap<>();
    private final Map<InstanceKey, Long> sequences = new HashMap<>();
    private long lastSequence;

    synchronized void add(Observation result) {
        remove(result.key());
        sequences.put(result.key(), ++lastSequence);
        bySequence.put(lastSequence, result);
    }

    synchronized void remove(InstanceKey server) {
        Optional.ofNullable(sequences.remove(server)).ifPresent(bySequence::remove);
    }

    Batch read(Cursor cursor, Instant now) {
        long position = cursor.feed().equals(id) ? cursor.sequence() : 0;
        List<byte[]> results = new ArrayList<>();
        int bytes = 0;
        while (bytes < MAX_BATCH_BYTES && results.size() < MAX_BATCH_RESULTS) {
            Map.Entry<Long, Observation> next = entryAfter(position).orElse(null);
            if (next == null) {
                return new Batch(results, new Cursor(id, position), false);
            }
            position = next.getKey();
            Optional<byte[]> encoded = encode(next.getValue(), now);
            encoded.ifPresent(results::add);
            bytes += encoded.map(result -> result.length).orElse(0);
        }
        return new Batch(results, new Cursor(id, position), true);
    }

    private synchronized Optional<Map.Entry<Long, Observation>> entryAfter(long position) {
        return Optional.ofNullable(bySequence.higherEntry(position));
    }

    private static Optional<byte[]> encode(Observation probe, Instant now) {
        Duration endedAgo = Duration.between(probe.lastChecked().orElseThrow(), now);
        if (endedAgo.abs().compareTo(MAX_RESULT_AGE) > 0) {
            return Optional.empty();
        }
        Duration beganAgo = Duration.between(probe.lastAttempted().orElseThrow(), now);
        Result result = new Result(
                probe.key(),
                probe.instance().filter(instance -> probe.isLastCheckValid()),
                probe.failure(),
                beganAgo.abs(),
                endedAgo.isNegative() ? Duration.ZERO : endedAgo);
        return Optional.of(PeerCodec.encode(result)).filter(bytes -> bytes.length <= MAX_BATCH_BYTES);
    }
}
