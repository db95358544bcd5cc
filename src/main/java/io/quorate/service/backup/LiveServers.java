package io.quorate.service.backup;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The live state of the servers during one restore. Each server is probed at most once. Blocks, and is not thread-safe.
 */
final class LiveServers {

    /** The limit on concurrent probes, which share their threads with recoveries. */
    private static final int MAX_PROBES = 16;

    private final Function<InstanceKey, CompletionStage<Optional<Instance>>> probe;
    private final Map<InstanceKey, CompletableFuture<Optional<Instance>>> results = new HashMap<>();
    private final Semaphore slots = new Semaphore(MAX_PROBES);

    LiveServers(Function<InstanceKey, CompletionStage<Optional<Instance>>> probe) {
        this.probe = probe;
    }

    /** Starts probes in parallel. */
    void prefetch(Stream<InstanceKey> keys) {
        keys.forEach(key -> results.computeIfAbsent(key, this::startProbe));
    }

    /** Empty if the server is unreachable. */
    Optional<Instance> get(InstanceKey key) {
        return results.computeIfAbsent(key, this::startProbe).join();
    }

    private CompletableFuture<Optional<Instance>> startProbe(InstanceKey key) {
        slots.acquireUninterruptibly();
        return probe.apply(key)
                .whenComplete((result, failure) -> slots.release())
                .toCompletableFuture();
    }

    /** Whether the server accepts writes, does not replicate, and has a replica. */
    boolean isPrimary(InstanceKey key) {
        return get(key).filter(server -> !server.isReadOnly()
                        && !server.isReplicating()
                        && !server.replicas().isEmpty())
                .isPresent();
    }

    /** Whether the server accepts writes or replicates. */
    boolean isInService(InstanceKey key) {
        return get(key).filter(server -> !server.isReadOnly() || server.isReplicating())
                .isPresent();
    }
}
