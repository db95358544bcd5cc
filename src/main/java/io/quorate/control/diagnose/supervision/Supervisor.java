package io.quorate.control.diagnose.supervision;

import io.quorate.base.concurrent.Mailbox;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.control.diagnose.analysis.WaitingReplicas;
import io.quorate.control.diagnose.supervision.peers.ClusterVotes;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Holds the topology of one replication cluster. Each observation leads to a review, which analyses and publishes the
 * topology and then starts the probes and recoveries that the diagnoses call for. Reviews also run on a timer, because
 * time alone can change a diagnosis. The state is accessed only by tasks that run in the mailbox.
 */
final class Supervisor implements SupervisedCluster {

    /**
     * The priority of a requested review. At either priority, the review runs after the changes that are already
     * queued, so that one review covers all of them.
     */
    private enum Urgency {
        NORMAL,
        DEFERRED
    }

    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private static final Duration CHANGELOG_EXPIRY_INTERVAL = Duration.ofMinutes(1);

    private static final String REVIEW_TIMER = "review";
    private static final String TICK_TIMER = "tick";
    private static final String BATCH_TIMER = "batch";
    private static final Duration MAX_BATCH_DELAY = Duration.ofMillis(100);
    private static final String POSTPONED_REVIEW_TIMER = "postponed review";
    private static final Duration LARGE_OUTAGE_REVIEW_DELAY = Duration.ofSeconds(1);

    private final String name;
    private final SupervisionServices services;
    private final Mailbox mailbox;
    private final Runnable onRecoveryInterrupted;
    private final EmergencyProber emergencyProber;
    private final RecoveryScheduler scheduler;
    private final RequestedRecoveries requests;
    private final ClusterVotes votes;
    private final ReviewTiming timing;
    private final Map<InstanceKey, Observation> observations = new TreeMap<>();
    private final Set<Urgency> queuedReviews = EnumSet.noneOf(Urgency.class);

    /** The servers whose latest observation is not in {@link #topology} yet. */
    private final Set<InstanceKey> batchedServers = new HashSet<>();

    private AnalysisMemory memory;
    private AnalysisChangelog changelog = AnalysisChangelog.EMPTY;
    private Topology topology;

    private boolean isTickSlow;
    private boolean isReviewPostponed;

    private Supervisor(String name, SupervisionServices services, Mailbox mailbox, Runnable onRecoveryInterrupted) {
        this.name = name;
        this.services = services;
        this.mailbox = mailbox;
        this.onRecoveryInterrupted = onRecoveryInterrupted;
        this.memory = AnalysisMemory.startingAt(services.startedAt());
        this.topology = Topology.of(name, List.of(), key -> Annotations.NONE);
        this.emergencyProber = new EmergencyProber(
                services.recovery(),
                services.reconnects(),
                services.readModel(),
                services::isFleetLarge,
                services.probers()::probeNow,
                reconnect -> mailbox.execute(() -> onReconnected(reconnect)));
        Runnable reviewSoon = () -> mailbox.execute(this::reviewIfNeeded);
        this.votes = new ClusterVotes(services.agreement(), reviewSoon);
        this.scheduler =
                new RecoveryScheduler(services, votes, uid -> mailbox.execute(() -> onRecoveryEnded(uid)), reviewSoon);
        this.requests = new RequestedRecoveries(services, scheduler, mailbox, this::currentTopology, this::diagnose);
        this.timing = new ReviewTiming(services, scheduler, emergencyProber);
    }

    /**
     * Starts the supervisor of an empty cluster.
     *
     * @param onRecoveryInterrupted called when a recovery has exited without recording a result
     */
    static Supervisor start(
            String name, SupervisionServices services, Mailbox mailbox, Runnable onRecoveryInterrupted) {
        Supervisor supervisor = new Supervisor(name, services, mailbox, onRecoveryInterrupted);
        mailbox.execute(() -> supervisor.scheduleTick(/* isSlow= */ false));
        mailbox.repeat(CHANGELOG_EXPIRY_INTERVAL, supervisor::expireChangelog);
        return supervisor;
    }

    // ---- inputs

    @Override
    public void observe(Observation observation, Optional<Consumer<Observation>> onPublished) {
        mailbox.execute(() -> {
            if (onPublished.isEmpty() && tryDeferInLargeOutage(observation)) {
                return;
            }
            if (batchedServers.contains(observation.key())) {
                rebuildTopology();
            }
            observations.put(observation.key(), observation);
            if (onPublished.isEmpty() && canWaitForSiblings(observation)) {
                addToBatch(observation.key());
                return;
            }
            rebuildTopology();
            if (onPublished.isPresent()) {
                review();
                onPublished.get().accept(observation);
            }
        });
    }

    /** Returns whether the observation was stored for a later review. A new server or a new failure never is. */
    private boolean tryDeferInLargeOutage(Observation observation) {
        InstanceKey key = observation.key();
        Observation previous = observations.get(key);
        boolean repeatsFailure = ReviewTiming.repeatsFailure(observation, previous);
        if (!(repeatsFailure && timing.isWaitingInLargeOutage(topology, now()))) {
            boolean isNewFailure = observation.failure().isPresent() && !repeatsFailure;
            if (previous == null || isNewFailure || !tryPostponeReview()) {
                return false;
            }
            if (batchedServers.contains(key)) {
                // The analysis memory must see the previous observation before it is replaced.
                updateTopology();
            }
        }
        observations.put(key, observation);
        batchedServers.add(key);
        return true;
    }

    private boolean canWaitForSiblings(Observation observation) {
        return queuedReviews.isEmpty() && timing.canWaitForSiblings(observation, topology, batchedServers.size());
    }

    private void addToBatch(InstanceKey replica) {
        if (batchedServers.isEmpty()) {
            mailbox.schedule(BATCH_TIMER, MAX_BATCH_DELAY, this::flushBatch);
        }
        batchedServers.add(replica);
    }

    private void flushBatch() {
        if (isTopologyOutdated()) {
            rebuildTopology();
        }
    }

    private boolean isTopologyOutdated() {
        return isReviewPostponed || !batchedServers.isEmpty();
    }

    /** Returns whether a later review will pick up the caller's change. */
    private boolean tryPostponeReview() {
        if (!timing.canPostponeReview(now())) {
            return false;
        }
        if (!isReviewPostponed) {
            isReviewPostponed = true;
            mailbox.schedule(POSTPONED_REVIEW_TIMER, LARGE_OUTAGE_REVIEW_DELAY, () -> {
                flushBatch();
                isReviewPostponed = false;
            });
        }
        return true;
    }

    private void rebuildTopologyUnlessPostponed() {
        if (!tryPostponeReview()) {
            rebuildTopology();
        }
    }

    @Override
    public void observeWrite(WriteCheckResult result) {
        mailbox.execute(() -> {
            AnalysisMemory previousMemory = memory;
            memory = memory.updatedWith(result);
            if (memory != previousMemory) {
                review();
            }
        });
    }

    @Override
    public void remove(InstanceKey server) {
        mailbox.execute(() -> {
            observations.remove(server);
            rebuildTopologyUnlessPostponed();
        });
    }

    @Override
    public void metadataChanged() {
        mailbox.execute(this::rebuildTopologyUnlessPostponed);
    }

    @Override
    public void recover(RecoverCommand command) {
        mailbox.execute(() -> requests.recover(command));
    }

    @Override
    public void resume(RecoveryRecord interruptedRecovery) {
        mailbox.execute(() -> requests.resume(interruptedRecovery));
    }

    @Override
    public void ifIdle(Runnable action) {
        mailbox.execute(() -> {
            if (observations.isEmpty()
                    && !isReviewPostponed
                    && scheduler.isIdle()
                    && emergencyProber.isIdle()
                    && requests.isIdle()) {
                action.run();
            }
        });
    }

    @Override
    public void stop() {
        mailbox.stop();
    }

    private void onReconnected(ForcedReconnect reconnect) {
        emergencyProber.onReconnectEnded(reconnect);
        memory = memory.updatedWith(reconnect);
    }

    // ---- timers

    private void scheduleTick(boolean isSlow) {
        isTickSlow = isSlow;
        mailbox.schedule(TICK_TIMER, isSlow ? ReviewTiming.SLOW_TICK_INTERVAL : TICK_INTERVAL, () -> {
            scheduleTick(services.isFleetLarge() && timing.isSteady(topology));
            tick();
        });
    }

    private void tick() {
        Instant now = now();
        if (!timing.isWaitingInLargeOutage(topology, now) && !timing.isHealthyInLargeOutage(topology, now)) {
            reviewIfNeeded();
        }
    }

    private void reviewIfNeeded() {
        if (observations.isEmpty()) {
            return;
        }
        Instant now = now();
        AnalysisSettings settings = services.policy(name).analysis();
        if (!memory.hasFailingWriteProbes() && timing.canSkipReview(topology, settings, now)) {
            // Tests and simulations run with assertions.
            assert !queuedReviews.isEmpty()
                            || ReviewTiming.hasNoProblem(Analyzer.analyze(topology, settings, memory, now))
                    : "a skipped review would have found a problem in " + name;
        } else {
            requestReview();
        }
    }

    private void expireChangelog() {
        changelog = changelog.expire(topology, services.changelogRetention().get(), now());
    }

    // ---- reviews

    private void rebuildTopology() {
        updateTopology();
        if (!observations.isEmpty()) {
            requestReview();
        }
    }

    private void updateTopology() {
        batchedServers.clear();
        ReplicatedState state = services.recovery().log().state();
        topology = topology.with(
                PseudoGtidClusters.contains(state, name)
                        ? PseudoGtidClusters.withPseudoGtid(observations.values())
                        : observations.values(),
                state.annotationsIn(name));
        if (observations.isEmpty()) {
            services.views().removeCluster(name);
            votes.update(topology, List.of());
            memory = AnalysisMemory.startingAt(services.startedAt());
            return;
        }
        memory = memory.updatedWith(
                topology,
                ClusterContexts.of(
                        topology,
                        state,
                        key -> services.readModel().lookupView().member(key)));
    }

    /**
     * Queues a review. A cluster in which no server answers is reviewed at a low priority: in a large outage, hundreds
     * of such clusters request several reviews a second, and must not delay a cluster that can be recovered.
     */
    private void requestReview() {
        Urgency urgency = ReviewTiming.hasNoReplySinceSourceTimedOut(observations.values(), topology)
                ? Urgency.DEFERRED
                : Urgency.NORMAL;
        if (!queuedReviews.add(urgency)) {
            return;
        }
        Runnable task = () -> {
            queuedReviews.remove(urgency);
            if (!observations.isEmpty()) {
                review();
            }
        };
        if (urgency == Urgency.DEFERRED) {
            services.background().execute(() -> mailbox.execute(task));
        } else {
            mailbox.execute(task);
        }
    }

    private void review() {
        if (isTopologyOutdated()) {
            updateTopology();
        }
        isReviewPostponed = false;
        Instant now = now();
        AnalysisSettings settings = services.policy(name).analysis();
        List<Diagnosis> diagnoses = Analyzer.analyze(topology, settings, memory, now);
        timing.recordReview(diagnoses, settings, now);
        if (isTickSlow && !timing.isSteady(topology)) {
            scheduleTick(/* isSlow= */ false);
        }
        scheduler.queueBeforeVote(diagnoses, topology, now);
        votes.update(topology, scheduler.selectForVote(diagnoses, now));
        changelog = changelog.updatedWith(topology, diagnoses, now);
        Map<InstanceKey, String> blockReasons = scheduler.blockReasons();
        services.views().publish(topology, diagnoses, changelog, blockReasons);
        for (ForcedReconnect reconnect : emergencyProber.runEmergencyActions(
                diagnoses, WaitingReplicas.of(topology, memory, now), topology, now)) {
            memory = memory.updatedWith(reconnect);
        }
        scheduler.scheduleRecoveries(diagnoses, topology, now);
        if (!scheduler.blockReasons().equals(blockReasons)) {
            services.views().publish(topology, diagnoses, changelog, scheduler.blockReasons());
        }
        timing.nextReviewAt().ifPresent(at -> mailbox.schedule(REVIEW_TIMER, timeUntil(at, now), this::tick));
    }

    private static Duration timeUntil(Instant at, Instant now) {
        Duration wait = Duration.between(now, at);
        return wait.isNegative() ? Duration.ZERO : wait;
    }

    // ---- recoveries

    private Topology currentTopology() {
        flushBatch();
        return topology;
    }

    private Diagnosis diagnose(Member member) {
        return Analyzer.diagnoseServer(member, topology, services.policy(name).analysis(), memory, now());
    }

    private void onRecoveryEnded(String uid) {
        scheduler.onRecoveryEnded(uid, now());
        ReplicatedState state = services.recovery().log().state();
        Optional<RecoveryRecord> recovery = state.recoveries().recovery(uid);
        boolean isInterrupted = recovery.filter(RecoveryRecord::isRunning).isPresent();
        if (isInterrupted) {
            onRecoveryInterrupted.run();
        }
        // Probe all servers, so that the recovery's changes are visible at once, whichever cluster the servers belong
        // to now. In a large outage, the probes that ChangedServers requests for a recorded result must be enough.
        if (recovery.isEmpty() || isInterrupted || !state.recoveries().isLargeOutage(now())) {
            services.probers()
                    .probeNow(topology.members().stream().map(Member::key).collect(Collectors.toSet()));
        }
        review();
    }

    private Instant now() {
        return services.recovery().clock().instant();
    }
}
