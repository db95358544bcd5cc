package io.quorate.consensus.log;

import io.quorate.consensus.log.ChangeRejected.Reason;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.FleetState;
import io.quorate.consensus.statemachine.Footprint;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerMetadata;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Checks client writes against the {@link StoreQuota} before they are proposed. Applying an entry never consults the
 * quota. Nodes with different heaps or versions therefore cannot diverge, and a store that is above its quota still
 * opens.
 *
 * <p>Writes that are pending on this node are counted. Writes that are pending on other nodes are not, so the quota
 * can be exceeded, but only by the bytes that the other nodes may have pending. Thread-safe.
 */
final class QuotaGuard {

    /** The quota that an admitted write reserves until it completes. */
    record Reservation(long size, long keyGrowth, long metadataGrowth) {}

    /** The parts of the state that count as metadata. */
    private record Metadata(
            FleetState fleet, ServerMetadata servers, Registrations registrations, ClusterRegistry clusters) {
        static Metadata of(ReplicatedState state) {
            return new Metadata(state.fleet(), state.metadata(), state.registrations(), state.clusters());
        }
    }

    /**
     * How often to measure the metadata again. Until the next measurement, the estimate misses writes from other nodes
     * and from this node's internal work.
     */
    private static final long REMEASURE_NANOS = Duration.ofMillis(250).toNanos();

    private final Supplier<ReplicatedState> state;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicLong pendingKeyBytes = new AtomicLong();
    private final AtomicLong pendingMetadataBytes = new AtomicLong();

    /**
     * The metadata size at the last measurement, plus the size of all writes admitted since. With this estimate, most
     * writes need not measure the whole metadata.
     */
    private long metadataEstimate;

    private Metadata measured = Metadata.of(ReplicatedState.EMPTY);
    private long measuredBytes = metadataBytes(ReplicatedState.EMPTY);
    private long measuredAtNanos = System.nanoTime() - REMEASURE_NANOS;

    QuotaGuard(Supplier<ReplicatedState> state) {
        this.state = state;
    }

    /**
     * @throws ChangeRejected if the write would exceed the quota
     * @throws LogUnavailable if too many writes are pending
     */
    synchronized Reservation reserve(Change change, int encodedBytes, StoreQuota quota) {
        long keyGrowth = 0;
        long metadataGrowth = 0;
        if (change instanceof KeyValueChange write) {
            keyGrowth = admitKeys(write, quota);
        } else {
            metadataGrowth = admitMetadata(change, quota);
        }
        long size = Math.max(encodedBytes, keyGrowth + metadataGrowth);
        // Changes other than key-value writes get twice the limit, so that an operator's commands still succeed when
        // key-value writes have reached their limit.
        long limit = quota.pendingBytes() * (change instanceof KeyValueChange ? 1 : 2);
        if (pendingBytes.get() >= limit) {
            throw new LogUnavailable("more than " + limit + " bytes of writes are waiting on this node; retry shortly");
        }
        pendingBytes.addAndGet(size);
        pendingKeyBytes.addAndGet(keyGrowth);
        pendingMetadataBytes.addAndGet(metadataGrowth);
        return new Reservation(size, keyGrowth, metadataGrowth);
    }

    /** Releases a reservation. Takes no lock, because the log's own threads call this method and must not block. */
    void release(Reservation reservation) {
        pendingBytes.addAndGet(-reservation.size());
        pendingKeyBytes.addAndGet(-reservation.keyGrowth());
        pendingMetadataBytes.addAndGet(-reservation.metadataGrowth());
    }

    private long admitKeys(KeyValueChange write, StoreQuota quota) {
        // Read the reservations before the state, so that a write that completes in between is counted twice rather
        // than missed.
        long reservedBytes = pendingKeyBytes.get();
        KeyValues store = state.get().keyValues();
        return admit("keys", store.bytes() + reservedBytes, store.byteGrowth(write.puts()), quota.keyValueBytes());
    }

    private long admitMetadata(Change change, StoreQuota quota) {
        long reservedBytes = pendingMetadataBytes.get();
        ReplicatedState currentState = state.get();
        if (change instanceof FleetChange.Forget forget
                && currentState.fleet().known().containsAll(forget.keys())) {
            // Forgetting known servers is always allowed, although it leaves temporary tombstones that are larger than
            // the entries that it removes.
            return 0;
        }
        // Overestimate the growth, because the state may hold a string twice: as a map key and inside the value.
        long growth = 4 * Footprint.of(change);
        if (System.nanoTime() - measuredAtNanos >= REMEASURE_NANOS
                || metadataEstimate + growth > quota.metadataBytes()) {
            Metadata current = Metadata.of(currentState);
            measuredBytes += Footprint.growth(measured, current);
            measured = current;
            measuredAtNanos = System.nanoTime();
            metadataEstimate = measuredBytes + reservedBytes;
            growth = admit(
                    "metadata (tags, downtimes, aliases, policies, pools, attributes)",
                    metadataEstimate,
                    Footprint.growth(
                            current, Metadata.of(change.applyTo(currentState).state())),
                    quota.metadataBytes());
        }
        metadataEstimate += growth;
        return growth;
    }

    static long metadataBytes(ReplicatedState state) {
        return Footprint.of(Metadata.of(state));
    }

    private static long admit(String part, long usedBytes, long growth, long limit) {
        if (growth > 0 && usedBytes + growth > limit) {
            throw new ChangeRejected(
                    Reason.STORE_FULL,
                    "the store is full: the limit for " + part + " is " + limit + " bytes, " + usedBytes
                            + " are in use and this write needs " + growth + " more; delete entries, or raise "
                            + StoreQuota.CONFIG_KEY + " and the heap on every node");
        }
        return Math.max(0, growth);
    }
}
