package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * This node's knowledge of one server: the last successful probe and the outcome of later attempts.
 *
 * @param instance the last successful probe; empty for a server known only by name, such as a seed or an unreachable
 *     source
 * @param lastAttempted the start of the latest probe, which may still be running
 * @param lastChecked the end of the latest probe, successful or not
 * @param lastSeen the <em>start</em> of the last successful probe, so its data is at least this recent
 * @param partialSuccess whether the latest probe at least connected and read the server's variables
 * @param failure why the latest probe failed; empty if it succeeded
 * @param failingSince the start of the current series of consecutive failed probes and pings
 * @param failedAttempts the number of those failures; 0 after a successful probe
 * @param latency the duration of the last successful probe
 * @param observer the node that made the latest probe; empty for this node
 * @param multiSource present if the server replicates from several clusters; {@code instance} then holds only the part
 *     that belongs to one cluster
 */
public record Observation(
        InstanceKey key,
        Optional<Instance> instance,
        Optional<Instant> lastAttempted,
        Optional<Instant> lastChecked,
        Optional<Instant> lastSeen,
        boolean partialSuccess,
        Optional<ProbeFailure> failure,
        Optional<Instant> failingSince,
        int failedAttempts,
        Duration latency,
        Optional<String> observer,
        Optional<MultiSource> multiSource,
        Continuity continuity) {

    /**
     * The data that a cluster's view of a multi-source replica leaves out; see {@link ClusterScope}.
     *
     * @param fullInstance the probe with all channels and all GTIDs
     * @param isHomeCluster whether this is the replica's default cluster, which a lookup by server key returns
     */
    public record MultiSource(Instance fullInstance, boolean isHomeCluster) {}

    /** Creates an observation that this node made. */
    public Observation(
            InstanceKey key,
            Optional<Instance> instance,
            Optional<Instant> lastAttempted,
            Optional<Instant> lastChecked,
            Optional<Instant> lastSeen,
            boolean partialSuccess,
            Optional<ProbeFailure> failure,
            Optional<Instant> failingSince,
            int failedAttempts,
            Duration latency) {
        this(
                key,
                instance,
                lastAttempted,
                lastChecked,
                lastSeen,
                partialSuccess,
                failure,
                failingSince,
                failedAttempts,
                latency,
                Optional.empty(),
                Optional.empty(),
                Continuity.NONE);
    }

    /** The same result, attributed to another node. */
    public Observation observedBy(String node) {
        return edited(draft -> {
            draft.observer = Optional.of(node);
            draft.continuity = Continuity.NONE;
        });
    }

    /** Returns the observation of a server that is known only by name and was never probed. */
    public static Observation unprobed(InstanceKey key) {
        return new Observation(
                key,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                0,
                Duration.ZERO);
    }

    /** Returns the observation after a successful probe. */
    public Observation succeeded(Instance newInstance, Instant startedAt, Instant endedAt) {
        Optional<Instant> start = Optional.of(startedAt);
        return new Observation(
                key,
                Optional.of(newInstance),
                start,
                Optional.of(endedAt),
                start,
                true,
                Optional.empty(),
                Optional.empty(),
                0,
                Duration.between(startedAt, endedAt),
                Optional.empty(),
                Optional.empty(),
                Continuity.afterSuccess(this, newInstance, startedAt));
    }

    /** Returns the observation after a failed probe or ping. */
    public Observation failed(ProbeFailure cause, Instant startedAt, Instant endedAt) {
        return failed(cause, startedAt, endedAt, Instant.MIN);
    }

    /** @param lastPingAt the start of the last ping that the server answered */
    public Observation failed(ProbeFailure cause, Instant startedAt, Instant endedAt, Instant lastPingAt) {
        return new Observation(
                key,
                instance,
                Optional.of(startedAt),
                Optional.of(endedAt),
                lastSeen,
                cause.isPartial(),
                Optional.of(cause),
                failingSince.isPresent() ? failingSince : Optional.of(startedAt),
                failedAttempts + 1,
                latency,
                Optional.empty(),
                multiSource,
                Continuity.afterFailure(this, cause, startedAt, endedAt, lastPingAt));
    }

    public Observation withInstance(Instance newInstance) {
        return edited(draft -> draft.instance = Optional.of(newInstance));
    }

    /**
     * Returns a copy for one of a multi-source replica's clusters, with {@code view} as its instance. The complete
     * probe remains available as {@code fullInstance()}.
     */
    public Observation withClusterView(Instance view, boolean isHomeCluster) {
        return edited(draft -> {
            draft.instance = Optional.of(view);
            draft.multiSource = fullInstance().map(fullInstance -> new MultiSource(fullInstance, isHomeCluster));
        });
    }

    /** The last successful probe with all channels and all GTIDs. */
    public Optional<Instance> fullInstance() {
        return multiSource.isPresent() ? multiSource.map(MultiSource::fullInstance) : instance;
    }

    /**
     * Whether this is the server's home cluster. False only for a multi-source replica in its additional clusters;
     * lists of all servers skip those entries, so that the replica is counted once.
     */
    public boolean isHomeCluster() {
        return multiSource.map(MultiSource::isHomeCluster).orElse(true);
    }

    /** The channels of a multi-source replica that belong to other clusters. */
    public List<ReplicationChannel> otherChannels() {
        Optional<String> channelNameInCluster =
                instance.flatMap(Instance::channel).map(ReplicationChannel::name);
        return multiSource.stream()
                .flatMap(multiSourceData ->
                        ClusterScope.channelsWithSource(
                                multiSourceData.fullInstance().channels())
                                .stream())
                .filter(channel -> !channelNameInCluster.equals(Optional.of(channel.name())))
                .toList();
    }

    public Observation withKey(InstanceKey newKey) {
        return edited(draft -> draft.key = newKey);
    }

    /** Records the start of a probe. */
    public Observation withProbeStarted(Instant startedAt) {
        return edited(draft -> draft.lastAttempted = Optional.of(startedAt));
    }

    /** Whether a probe has started since the latest one ended. */
    public boolean isProbeRunning() {
        return lastAttempted.orElse(Instant.MIN).isAfter(lastChecked.orElse(Instant.MIN));
    }

    /** The replication channel at the last successful probe. */
    public Optional<ReplicationChannel> channel() {
        return instance().flatMap(Instance::channel);
    }

    /** Whether the latest completed probe succeeded. */
    public boolean isLastCheckValid() {
        return instance.isPresent() && lastChecked.isPresent() && failure.isEmpty();
    }

    /** Whether the latest probe ended no more than the given duration ago. */
    public boolean isCheckedWithin(Duration maxAge, Instant now) {
        return lastChecked
                .map(checkedAt -> Duration.between(checkedAt, now).compareTo(maxAge) <= 0)
                .orElse(false);
    }

    /** {@link Instance#upstream()} of the last successful probe. */
    public Optional<InstanceKey> upstream() {
        return instance.isPresent() ? instance.get().upstream() : Optional.empty();
    }

    private Observation edited(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new Observation(
                draft.key,
                draft.instance,
                draft.lastAttempted,
                draft.lastChecked,
                draft.lastSeen,
                draft.partialSuccess,
                draft.failure,
                draft.failingSince,
                draft.failedAttempts,
                draft.latency,
                draft.observer,
                draft.multiSource,
                draft.continuity);
    }

    private final class Draft {
        InstanceKey key = Observation.this.key;
        Optional<Instance> instance = Observation.this.instance;
        Optional<Instant> lastAttempted = Observation.this.lastAttempted;
        Optional<Instant> lastChecked = Observation.this.lastChecked;
        Optional<Instant> lastSeen = Observation.this.lastSeen;
        boolean partialSuccess = Observation.this.partialSuccess;
        Optional<ProbeFailure> failure = Observation.this.failure;
        Optional<Instant> failingSince = Observation.this.failingSince;
        int failedAttempts = Observation.this.failedAttempts;
        Duration latency = Observation.this.latency;
        Optional<String> observer = Observation.this.observer;
        Optional<MultiSource> multiSource = Observation.this.multiSource;
        Continuity continuity = Observation.this.continuity;
    }
}
