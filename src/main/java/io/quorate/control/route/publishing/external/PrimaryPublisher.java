package io.quorate.control.route.publishing.external;

import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.Publisher;
import io.quorate.adapters.kv.StoreHealth;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.MapDifference;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.PublishingStatus;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.route.publishing.HostNames;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the primaries from the replicated key-value store to the external stores. Runs on the leader. Each change is
 * published immediately. Everything is published again when a node becomes the leader, and once a minute, which
 * restores deleted keys.
 *
 * <p>A node that loses leadership drops its pending writes. Each write carries a version stamp, so a write that still
 * arrives late is older than the stored value and is rejected.
 */
public final class PrimaryPublisher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PrimaryPublisher.class);
    private static final Duration REPUBLISH_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CHANGE_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LARGE_OUTAGE_CHECK_DELAY = Duration.ofSeconds(5);
    private static final Duration INITIAL_DELAY = Duration.ofSeconds(15);
    private static final Duration LEADERSHIP_POLL_INTERVAL = Duration.ofMillis(50);
    private static final int STORE_ID_BYTES = 4;

    private final ReplicatedLog log;
    private final InstantSource clock;
    private final StoredPrimaries primaries;
    private final Publisher publisher;
    private final StoredPrimaryUpdater storedPrimaryUpdater;
    private final ScheduledExecutorService timer = PeriodicTask.newDaemonScheduler("kv-primaries");

    private final List<ReplicatedLog.Subscription> subscriptions = new ArrayList<>();

    /**
     * Whether a check of all clusters is already queued. One check covers any number of changes, so no second check is
     * queued.
     */
    private final AtomicBoolean isCheckQueued = new AtomicBoolean();

    /** Guarded by this. */
    private long lastSeenRevision;

    /** Guarded by this. */
    private ClusterRegistry lastSeenClusters = ClusterRegistry.EMPTY;

    private PrimaryPublisher(
            ReplicatedLog log,
            StoredPrimaries primaries,
            Publisher publisher,
            StoredPrimaryUpdater storedPrimaryUpdater,
            InstantSource clock) {
        this.log = log;
        this.clock = clock;
        this.primaries = primaries;
        this.publisher = publisher;
        this.storedPrimaryUpdater = storedPrimaryUpdater;
    }

    /**
     * Starts publishing.
     *
     * @throws IllegalArgumentException with a message for the operator if a store's address or files cannot be used
     */
    public static PrimaryPublisher start(
            Configuration configuration,
            ReplicatedLog log,
            ReadModel readModel,
            HostNames hostNames,
            InstantSource clock) {
        String prefix = configuration.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX);
        boolean isObserveOnly = configuration.get(RecoveryKeys.OBSERVE_ONLY);
        Publisher publisher = Publisher.start(
                isObserveOnly ? List.of() : KeyValueSettingsMapper.stores(configuration),
                new PublicationRecorder(log, prefix, clock),
                clock);
        PrimaryPublisher primaryPublisher = new PrimaryPublisher(
                log,
                new StoredPrimaries(prefix),
                publisher,
                new StoredPrimaryUpdater(log, readModel, hostNames, prefix),
                clock);
        if (!isObserveOnly) {
            primaryPublisher.subscribeAndSchedule();
        }
        return primaryPublisher;
    }

    private void subscribeAndSchedule() {
        subscriptions.add(log.onApplied(this::onApplied));
        subscriptions.add(log.onCurrentAndFutureLeadership(this::onLeadership));
        var _ = timer.scheduleWithFixedDelay(
                this::republish, INITIAL_DELAY.toMillis(), REPUBLISH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(
                this::updateChangedClustersIfLeader,
                CHANGE_CHECK_INTERVAL.toMillis(),
                CHANGE_CHECK_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Runs on a thread of the replicated log, for every change. Most changes write no key. */
    private void onApplied(ReplicatedState state) {
        if (hasNewPrimaries(state.clusters())
                && log.leadership().isLeader()
                && isCheckQueued.compareAndSet(false, true)) {
            // A check visits every cluster, so the failovers of a large outage share one.
            boolean isLargeOutage = state.recoveries().isLargeOutage(clock.instant());
            schedule(isLargeOutage ? LARGE_OUTAGE_CHECK_DELAY : Duration.ZERO, () -> {
                isCheckQueued.set(false);
                storedPrimaryUpdater.updateClusters();
            });
        }
        KeyValues store = state.keyValues();
        List<Publication> changedPublications;
        synchronized (this) {
            if (store.revision() == lastSeenRevision) {
                return;
            }
            changedPublications = primaries.changedSince(lastSeenRevision, store);
            lastSeenRevision = store.revision();
        }
        if (!changedPublications.isEmpty() && log.leadership().isLeader()) {
            publisher.publish(changedPublications);
            runAsync(() -> storedPrimaryUpdater.addMissingAddresses(changedPublications));
        }
    }

    /** Detects a change of primary, so that the cluster's key is updated immediately. */
    private synchronized boolean hasNewPrimaries(ClusterRegistry clusters) {
        ClusterRegistry previousClusters = lastSeenClusters;
        lastSeenClusters = clusters;
        Set<String> changedNames = new HashSet<>();
        MapDifference.collectChangedKeys(changedNames, previousClusters.byName(), clusters.byName());
        return changedNames.stream()
                .anyMatch(name -> previousClusters.byName().containsKey(name)
                        != clusters.byName().containsKey(name));
    }

    /** Runs on a thread of the replicated log. */
    private void onLeadership(Leadership leadership) {
        if (!leadership.isLeader()) {
            publisher.discardPending();
        } else {
            runAsync(() -> publishWhenLeadershipConfirmed(leadership.epoch()));
        }
    }

    private void runAsync(Runnable work) {
        schedule(Duration.ZERO, work);
    }

    private void schedule(Duration delay, Runnable work) {
        try {
            var _ = timer.schedule(() -> runLoggingFailure(work), delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the node is stopping; primaries are no longer published");
        }
    }

    private static void runLoggingFailure(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.warn("failed to check the published primaries: {}", e.toString());
        }
    }

    /**
     * A new leader publishes everything, in case the previous leader did not. It first waits until the other nodes
     * confirm its leadership.
     */
    private void publishWhenLeadershipConfirmed(long epoch) {
        Leadership leadership = log.leadership();
        if (leadership.isLeader()) {
            publishAll();
        } else if (leadership.epoch() == epoch && leadership.leader().isPresent()) {
            schedule(LEADERSHIP_POLL_INTERVAL, () -> publishWhenLeadershipConfirmed(epoch));
        }
    }

    private void publishAll() {
        ensureStoreId();
        publisher.publish(primaries.all(log.state().keyValues()));
    }

    /**
     * Creates the random ID of the replicated store (the "series ID") if there is none yet. The ID keeps this store's
     * version stamps from being compared with those of another store. Keys written earlier are published once the ID
     * exists.
     */
    private void ensureStoreId() {
        if (log.state().keyValues().get(StoredPrimaries.STORE_ID_KEY).isPresent()) {
            return;
        }
        byte[] bytes = new byte[STORE_ID_BYTES];
        new SecureRandom().nextBytes(bytes);
        TreeMap<String, String> entries = new TreeMap<>();
        entries.put(StoredPrimaries.STORE_ID_KEY, HexFormat.of().formatHex(bytes));
        log.propose(new WriteKeyValues(
                        List.of(Condition.absent(StoredPrimaries.STORE_ID_KEY)), entries, new TreeSet<>()))
                .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "failed to create the key-value store's series ID, so nothing is published yet: {}",
                                failure.getMessage());
                    }
                });
    }

    private void updateChangedClustersIfLeader() {
        if (log.leadership().isLeader()) {
            runLoggingFailure(storedPrimaryUpdater::updateChangedClusters);
        }
    }

    private void republish() {
        runLoggingFailure(() -> {
            if (log.leadership().isLeader()) {
                storedPrimaryUpdater.updateClusters();
                publishAll();
            }
        });
    }

    /** Wraps the hooks so that post-failover hooks wait briefly until the successor is published. */
    public RecoveryServices.Hooks wrap(RecoveryServices.Hooks hooks) {
        return publisher.hasNoStores() ? hooks : new PublishBeforeHooks(publisher, hooks);
    }

    /** One entry per external store. */
    public List<PublishingStatus> status() {
        return publisher.health().stream().map(PrimaryPublisher::status).toList();
    }

    private static PublishingStatus status(StoreHealth health) {
        return new PublishingStatus(
                health.store(), health.pending(), health.lastWritten(), health.failingSince(), health.error());
    }

    @Override
    public void close() {
        subscriptions.forEach(ReplicatedLog.Subscription::close);
        timer.shutdownNow();
        publisher.close();
    }
}
