package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A server in its {@link Topology}, with its observation and annotations.
 *
 * @param depth the number of replication hops from the root. Of two co-primaries, the one that the cluster is named
 *     after has depth 0 and the other has depth 1.
 * @param isCoPrimary whether the server and its source replicate from each other
 */
public record Member(Observation observation, Annotations annotations, int depth, boolean isCoPrimary) {

    public ServerRecord record() {
        return annotations.record();
    }

    public InstanceKey key() {
        return observation.key();
    }

    /** The last successful probe; empty for a server that is known only by name. */
    public Optional<Instance> instance() {
        return observation.instance();
    }

    /** The replication channel at the last successful probe. */
    public Optional<ReplicationChannel> channel() {
        return instance().flatMap(Instance::channel);
    }

    public boolean isLastCheckValid() {
        return observation.isLastCheckValid();
    }

    /** Whether both replication threads were running at the last successful probe. */
    public boolean isReplicating() {
        return instance().map(Instance::isReplicating).orElse(false);
    }

    /** Whether the server answers, and accepts writes although it is an ordinary replica. */
    public boolean isWritableReplica() {
        return isLastCheckValid()
                && depth > 0
                && !isCoPrimary
                && instance()
                        .filter(server -> !server.isReadOnly() && server.group().isEmpty() && !server.isBinlogServer())
                        .isPresent();
    }

    /** Whether the server had a source at the last successful probe. */
    public boolean isReplica() {
        return instance().map(Instance::isReplica).orElse(false);
    }

    /** Whether the server or its cluster is in downtime. */
    public boolean isDowntimedAt(Instant now) {
        return downtimeAt(now).isPresent();
    }

    /** The server's own active downtime, or else its cluster's. */
    public Optional<Downtime> downtimeAt(Instant now) {
        return annotations.downtimeAt(now, key());
    }

    /**
     * Whether an operator or a recovery has put this server itself in downtime. A downtime of its cluster does not
     * count.
     */
    public boolean hasOwnDowntimeAt(Instant now) {
        return annotations.ownDowntimeAt(now).isPresent();
    }

    /**
     * The registered rule, or else the result of {@code DetectPromotionRuleQuery}, or else
     * {@link PromotionRule#NEUTRAL}.
     */
    public PromotionRule promotionRule() {
        return annotations
                .registeredRule()
                .or(() -> instance().flatMap(Instance::promotionRule))
                .orElse(PromotionRule.NEUTRAL);
    }

    public ServerLocation location() {
        return instance().map(Instance::location).orElse(ServerLocation.UNKNOWN);
    }

    public ReplicationLag lag() {
        return instance().map(Instance::lag).orElse(ReplicationLag.UNKNOWN);
    }

    /** Whether the lag is known and differs from the configured delay by at most the limit. */
    public boolean isLagWithin(Duration limit) {
        Duration delay = instance().map(Instance::configuredDelay).orElse(Duration.ZERO);
        return lag().fold(lag -> lag.minus(delay).abs().compareTo(limit) <= 0, () -> false);
    }
}
