package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.Observation;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the other nodes' probe results, with one request per node at a time. Thread-safe. */
final class ResultReader {

    static final String TOPIC = "results";

    private static final Logger LOG = LoggerFactory.getLogger(ResultReader.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final PeerChannel channel;
    private final Consumer<Observation> sink;
    private final Executor executor;
    private final InstantSource clock;
    private final Map<String, ResultFeed.Cursor> cursors = new ConcurrentHashMap<>();
    private final Set<String> nodesAwaitingReply = ConcurrentHashMap.newKeySet();
    private final Set<String> nodesWithUnreadableResults = ConcurrentHashMap.newKeySet();

    ResultReader(PeerChannel channel, Consumer<Observation> sink, Executor executor, InstantSource clock) {
        this.channel = channel;
        this.sink = sink;
        this.executor = executor;
        this.clock = clock;
    }

    void fetch(String node) {
        if (!nodesAwaitingReply.add(node)) {
            return;
        }
        Instant requestedAt = clock.instant();
        channel.ask(node, TOPIC, PeerCodec.encode(cursors.getOrDefault(node, ResultFeed.Cursor.START)), TIMEOUT)
                .thenApplyAsync(reply -> deliver(node, reply, requestedAt), executor)
                .whenComplete((hasMore, failure) -> {
                    nodesAwaitingReply.remove(node);
                    if (failure == null && hasMore) {
                        fetch(node);
                    }
                });
    }

    private boolean deliver(String node, byte[] reply, Instant requestedAt) {
        Instant receivedAt = clock.instant();
        try {
            ResultFeed.Batch batch = PeerCodec.decode(PeerCodec.decompress(reply), ResultFeed.Batch.class);
            cursors.put(node, batch.next());
            for (byte[] result : batch.results()) {
                sink.accept(
                        PeerCodec.decode(result, ResultFeed.Result.class).toObservation(node, requestedAt, receivedAt));
            }
            return batch.hasMore();
        } catch (UncheckedIOException e) {
            if (nodesWithUnreadableResults.add(node)) {
                LOG.warn(
                        "Cannot read the probe results of {}, so this node probes those servers itself. Run the same version on both nodes. {}",
                        node,
                        e.getMessage());
            }
            return false;
        }
    }
}
