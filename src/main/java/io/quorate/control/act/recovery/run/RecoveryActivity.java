package io.quorate.control.act.recovery.run;

import io.quorate.control.act.recovery.plan.converge.PromotionPoint;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * In-memory state that this node's recoveries share with the metrics and with the reconciler, the background task that
 * retries fencing and repointing. Thread-safe.
 */
public final class RecoveryActivity {

    private final Set<InstanceKey> movingReplicas = ConcurrentHashMap.newKeySet();
    private final Set<InstanceKey> reconnectingReplicas = ConcurrentHashMap.newKeySet();
    private final Set<InstanceKey> awaitedPrimaries = ConcurrentHashMap.newKeySet();
    private final Map<String, PromotionPoint> promotionPoints = new ConcurrentHashMap<>();
    private final FenceExecutor fences = new FenceExecutor();
    private final BiConsumer<String, Duration> phaseDurationListener;
    private volatile Function<InstanceKey, RecoveryProxies> proxyLookup = server -> RecoveryProxies.NONE;
    private volatile Reconnector reconnector = (replica, channel, onEnded) -> false;

    /** Starts a forced reconnect in the background, so that a changed setting takes effect. */
    @FunctionalInterface
    public interface Reconnector {
        /** Returns false if the replica must not be reconnected now. */
        boolean start(InstanceKey replica, ReplicationChannel channel, Consumer<ForcedReconnect> onEnded);
    }

    /** @param phaseDurationListener receives the duration of each phase of a failover; must not block */
    public RecoveryActivity(BiConsumer<String, Duration> phaseDurationListener) {
        this.phaseDurationListener = phaseDurationListener;
    }

    public FenceExecutor fences() {
        return fences;
    }

    /** Called once the node has proxies to control. */
    public void setProxyLookup(Function<InstanceKey, RecoveryProxies> lookup) {
        proxyLookup = lookup;
    }

    /** The proxies of the server's cluster, for use by one recovery. Does not block. */
    public RecoveryProxies proxiesOf(InstanceKey server) {
        return proxyLookup.apply(server);
    }

    /** Called once the node has a reconciler, which finishes interrupted reconnects. */
    public void setReconnector(Reconnector newReconnector) {
        reconnector = newReconnector;
    }

    public Reconnector reconnector() {
        return reconnector;
    }

    public void phaseEnded(String phase, Duration duration) {
        phaseDurationListener.accept(phase, duration);
    }

    /**
     * Marks a replica as being moved by a recovery, so that the reconciler does not change the replica at the same
     * time.
     */
    void beginMove(InstanceKey replica) {
        movingReplicas.add(replica);
    }

    void endMove(InstanceKey replica) {
        movingReplicas.remove(replica);
    }

    public boolean isMoving(InstanceKey replica) {
        return movingReplicas.contains(replica);
    }

    /** Call before checking that no recovery runs. A recovery that starts after that check then sees the mark. */
    public void beginReconnect(InstanceKey replica) {
        reconnectingReplicas.add(replica);
    }

    public void endReconnect(InstanceKey replica) {
        reconnectingReplicas.remove(replica);
    }

    /** Whether a forced reconnect may be about to start the replica's I/O thread. */
    public boolean isReconnecting(InstanceKey replica) {
        return reconnectingReplicas.contains(replica);
    }

    /** Runs a part of a takeover that changes no replica, and may have to wait long for a primary that has failed. */
    public <T> T whileAwaiting(InstanceKey primary, Supplier<T> part) {
        awaitedPrimaries.add(primary);
        try {
            return part.get();
        } finally {
            awaitedPrimaries.remove(primary);
        }
    }

    /** Whether the takeover of this primary lets replicas be reconnected now, to confirm its failure. */
    public boolean isAwaited(InstanceKey primary) {
        return awaitedPrimaries.contains(primary);
    }

    /**
     * The coordinates at which replicas without GTIDs can start on the new primary when they are repointed later. The
     * map is keyed by recovery UID, and callers may modify it.
     */
    public Map<String, PromotionPoint> promotionPoints() {
        return promotionPoints;
    }
}
