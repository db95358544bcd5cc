package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.FleetState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes changes to the set of known servers, based on what probes report. Only the leader proposes, and each server
 * is in at most one proposal at a time. Not thread-safe.
 */
final class DiscoveryProposer {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryProposer.class);

    /**
     * How long rediscovery is blocked for a server that was excluded because of its replication user.
     */
    private static final Duration REDISCOVERY_BLOCK_PERIOD = Duration.ofHours(1);

    private static final int MAX_PROPOSALS_IN_FLIGHT = 2;
    private static final int MAX_BATCH_SIZE = 1_000;

    private final ReplicatedLog log;
    private final Supplier<DiscoverySettings> settings;
    private final InstantSource clock;
    private final Executor mailbox;
    private final Set<InstanceKey> pendingServers = new HashSet<>();
    private final Set<InstanceKey> loggedExclusions = new HashSet<>();
    private final Set<InstanceKey> queuedServers = new LinkedHashSet<>();
    private int proposalsInFlight;

    /** @param mailbox runs tasks on the thread that uses this object */
    DiscoveryProposer(ReplicatedLog log, Supplier<DiscoverySettings> settings, InstantSource clock, Executor mailbox) {
        this.log = log;
        this.settings = settings;
        this.clock = clock;
        this.mailbox = mailbox;
    }

    /** Proposes the related servers found by the probe, unless they are already known or were recently forgotten. */
    void proposeRelated(Instance instance, Set<InstanceKey> monitoredServers) {
        if (!log.leadership().isLeader()) {
            return;
        }
        FleetState fleet = log.state().fleet();
        for (InstanceKey key : RelatedServers.of(instance, settings.get())) {
            if (!monitoredServers.contains(key)
                    && !fleet.known().contains(key)
                    && !fleet.isForgottenAt(key, clock.instant())
                    && pendingServers.add(key)) {
                queuedServers.add(key);
            }
        }
        proposeQueued();
    }

    /**
     * Proposes the queued servers as one batch. While the maximum number of proposals is in flight, servers stay in the
     * queue, so that a large fleet is discovered in few commits.
     */
    private void proposeQueued() {
        if (queuedServers.isEmpty() || proposalsInFlight >= MAX_PROPOSALS_IN_FLIGHT) {
            return;
        }
        Set<InstanceKey> batch = queuedServers.stream().limit(MAX_BATCH_SIZE).collect(Collectors.toSet());
        queuedServers.removeAll(batch);
        pendingServers.removeAll(batch);
        batch.removeIf(key -> log.state().fleet().isForgottenAt(key, clock.instant()));
        if (!batch.isEmpty() && log.leadership().isLeader()) {
            pendingServers.addAll(batch);
            propose(new FleetChange.Discover(new TreeSet<>(batch)), batch);
        }
    }

    /** The known servers that may be probed. An ignore filter may have been added after a server was discovered. */
    Set<InstanceKey> withoutIgnored(Set<InstanceKey> knownServers) {
        return knownServers.stream().filter(key -> !settings.get().ignores(key)).collect(Collectors.toSet());
    }

    /** Replaces the name under which a server was found with the name that the server reports. */
    void rename(InstanceKey discoveredKey, InstanceKey reportedKey) {
        if (log.leadership().isLeader() && pendingServers.add(discoveredKey)) {
            if (!settings.get().ignores(reportedKey)) {
                log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(reportedKey))));
            }
            propose(new FleetChange.Forget(List.of(discoveredKey), clock.instant()), Set.of(discoveredKey));
        }
    }

    /** Whether the server's replication user matches an ignore filter. The user is known only after a probe. */
    boolean hasIgnoredReplicationUser(Observation observation) {
        return observation
                .channel()
                .map(channel -> settings.get().ignoresUser(channel.user()))
                .orElse(false);
    }

    /** Forgets a server that {@link #hasIgnoredReplicationUser} excludes. */
    void forgetExcluded(InstanceKey key) {
        if (log.leadership().isLeader() && pendingServers.add(key)) {
            if (settings.get().logsIgnoredServers() && loggedExclusions.add(key)) {
                LOG.info(
                        "{} is not monitored: its replication user matches DiscoveryIgnoreReplicationUsernameFilters",
                        key);
            }
            propose(new FleetChange.Forget(List.of(key), clock.instant().plus(REDISCOVERY_BLOCK_PERIOD)), Set.of(key));
        }
    }

    private void propose(FleetChange change, Set<InstanceKey> keys) {
        proposalsInFlight++;
        log.propose(change).whenComplete((outcome, failure) -> mailbox.execute(() -> onProposalCompleted(keys)));
    }

    private void onProposalCompleted(Set<InstanceKey> keys) {
        pendingServers.removeAll(keys);
        proposalsInFlight--;
        proposeQueued();
    }
}
