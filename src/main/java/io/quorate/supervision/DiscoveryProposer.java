package io.quorate.supervision;

import io.quorate.log.ReplicatedLog;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.statemachine.FleetChange;
import io.quorate.statemachine.ReplicatedState;
import java.time.Duration;
import java.time.Instant;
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
 * Proposes changes to the set of known servers, based on what probes report. Only the leader proposes, and each server is
 * in at most one open proposal. Not thread-safe.
 */
final class DiscoveryProposer {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryProposer.class);

    /**
     * How long a server that was excluded by its replication user is kept from being rediscovered through its source.
     */
    private static final Duration DISMISSED_FOR = Duration.ofHours(1);

    private static final int MAX_OPEN = 2;
    private static final int MAX_BATCH = 1_000;

    private final ReplicatedLog log;
    private final Supplier<DiscoverySettings> settings;
    private final InstantSource clock;
    private final Executor mailbox;
    private final Set<InstanceKey> proposed = new HashSet<>();
    private final Set<InstanceKey> logged = new HashSet<>();
    private final Set<InstanceKey> unsent = new LinkedHashSet<>();
    private int openProposals;

    /** @param mailbox runs tasks on the thread that uses this object */
    DiscoveryProposer(ReplicatedLog log, Supplier<DiscoverySettings> settings, InstantSource clock, Executor mailbox) {
        this.log = log;
        this.settings = settings;
        this.clock = clock;
        this.mailbox = mailbox;
    }

    /** Proposes the related servers found by the probe, unless they are already known or were recently forgotten. */
    void proposeRelated(Instance instance, Set<InstanceKey> watched) {
        if (!log.leadership().isLeader()) {
            return;
        }
        Instant now = clock.instant();
        ReplicatedState state = log.state();
        Set<InstanceKey> found = RelatedServers.of(instance, settings.get());
        found.removeIf(key -> watched.contains(key)
                || state.fleet().known().contains(key)
                || state.fleet().isForgottenAt(key, now)
                || !proposed.add(key));
        unsent.addAll(found);
        proposeUnsent();
    }

    /**
     * Proposes the collected servers as one batch. While {@code MAX_OPEN_PROPOSALS} proposals are open, further servers are only
     * collected, so that a large fleet is discovered in few commits.
     */
    private void proposeUnsent() {
        if (unsent.isEmpty() || openProposals >= MAX_OPEN) {
            return;
        }
        Set<InstanceKey> batch = unsent.stream().limit(MAX_BATCH).collect(Collectors.toSet());
        unsent.removeAll(batch);
        proposed.removeAll(batch);
        batch.removeIf(key -> log.state().fleet().isForgottenAt(key, clock.instant()));
        if (!batch.isEmpty() && log.leadership().isLeader()) {
            proposed.addAll(batch);
            propose(new FleetChange.Discover(new TreeSet<>(batch)), batch);
        }
    }

    /** The known servers that may be probed. An ignore filter may have been added after a server was discovered. */
    Set<InstanceKey> admitted(Set<InstanceKey> known) {
        return known.stream().filter(key -> !settings.get().ignores(key)).collect(Collectors.toSet());
    }

    /** Replaces the name under which a server was found with the name that the server reports. */
    void rename(InstanceKey alias, InstanceKey own) {
        if (log.leadership().isLeader() && proposed.add(alias)) {
            if (!settings.get().ignores(own)) {
                log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(own))));
            }
            propose(new FleetChange.Forget(List.of(alias), clock.instant()), Set.of(alias));
        }
    }

    /** Whether the server is excluded by its replication user, which only a probe of the server reveals. */
    boolean isExcludedByUser(Observation observation) {
        return observation
                .instance()
                .flatMap(Instance::channel)
                .map(channel -> settings.get().ignoresUser(channel.user()))
                .orElse(false);
    }

    /** Forgets a server that {@link #isExcludedByUser} excludes. */
    void forgetExcluded(InstanceKey key) {
        if (log.leadership().isLeader() && proposed.add(key)) {
            if (settings.get().logsSkipped() && logged.add(key)) {
                LOG.info(
                        "{} is not monitored: its replication user matches DiscoveryIgnoreReplicationUsernameFilters",
                        key);
            }
            propose(new FleetChange.Forget(List.of(key), clock.instant().plus(DISMISSED_FOR)), Set.of(key));
        }
    }

    private void propose(FleetChange change, Set<InstanceKey> keys) {
        openProposals++;
        log.propose(change).whenComplete((outcome, failure) -> mailbox.execute(() -> ended(keys)));
    }

    private void ended(Set<InstanceKey> keys) {
        proposed.removeAll(keys);
        openProposals--;
        proposeUnsent();
    }
}
