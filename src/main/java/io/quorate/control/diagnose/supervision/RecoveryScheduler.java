package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.gate.RecoveryKindRule;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.supervision.peers.ClusterVotes;
import io.quorate.control.observe.readmodel.BlockedRecovery;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.nodes.Tally;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to pass one cluster's diagnoses to the {@link RecoveryRunner}. Each new failure is "announced", that
 * is, recorded and passed to the detection hooks. If the {@link RecoveryGate} allows it, a recovery starts as well.
 * Not thread-safe: use it only on the thread of the cluster's supervisor.
 */
final class RecoveryScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryScheduler.class);

    /** The least time between the end of a recovery and the next automatic recovery of the same server. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How long a failover expects cancelled work to take to end, and then its servers to be probed. */
    private static final Duration MAX_HANDOVER_TIME = Duration.ofSeconds(2);

    /** Longer than a probe of a hung server takes by default. A server that a filter ignores is never probed. */
    private static final Duration MAX_WAIT_FOR_FIRST_PROBES = Duration.ofSeconds(20);

    private final SupervisionServices services;
    private final RecoveryRunner runner;
    private final ClusterVotes votes;
    private final Consumer<String> onEnded;
    private final Runnable requestReview;
    private final RecentRearrangement recentRearrangement = new RecentRearrangement();

    /**
     * The failed server of each recovery that this scheduler started, by uid, until {@link #onRecoveryEnded} is called.
     */
    private final Map<String, InstanceKey> startedRecoveries = new HashMap<>();

    private final Map<InstanceKey, Instant> earliestRetryAt = new HashMap<>();
    private final Map<InstanceKey, String> blockReasons = new HashMap<>();

    /** The servers for which the last diagnoses call for a recovery. */
    private Set<InstanceKey> recoverableServers = Set.of();

    /** When the failover of each server first cancelled other work. */
    private final Map<InstanceKey, Instant> preemptingSince = new HashMap<>();

    /**
     * Some failures are recovered by changing server settings. This map holds, for each such failed server, when the
     * planner first found that no setting needs to change.
     */
    private final Map<InstanceKey, Instant> noSettingToChangeSince = new HashMap<>();

    /**
     * @param onEnded receives the UID of each ended recovery, on any thread; must arrange for {@link #onRecoveryEnded}
     *     to be called on the supervisor's thread
     * @param requestReview called on any thread when a delayed recovery may start
     */
    RecoveryScheduler(
            SupervisionServices services, ClusterVotes votes, Consumer<String> onEnded, Runnable requestReview) {
        this.requestReview = requestReview;
        this.services = services;
        this.runner = services.runner();
        this.votes = votes;
        this.onEnded = onEnded;
    }

    /** Why each failed server is not recovered although its diagnosis allows a recovery. */
    Map<InstanceKey, String> blockReasons() {
        return Map.copyOf(blockReasons);
    }

    boolean isIdle() {
        return startedRecoveries.isEmpty();
    }

    /** Whether a recovery is called for that is neither running nor queued. */
    boolean hasRecoveryToStart() {
        return recoverableServers.stream()
                .anyMatch(key ->
                        !startedRecoveries.containsValue(key) && !runner.pacer().isWaiting(key));
    }

    boolean hasQueuedRecovery() {
        return recoverableServers.stream().anyMatch(runner.pacer()::isWaiting);
    }

    /** In a large outage, a vote would be outdated by the time of the recovery's turn, so the recovery queues first. */
    void queueBeforeVote(List<Diagnosis> diagnoses, Topology topology, Instant now) {
        if (diagnoses.isEmpty()
                || !isIdle()
                || !isLeader()
                || !services.readModel().isLargeOutage(now)) {
            return;
        }
        for (Diagnosis diagnosis : diagnoses) {
            InstanceKey key = diagnosis.key();
            RecoveryKind kind = diagnosis.actionability().recovery().orElse(null);
            if (kind != null
                    && diagnosis.isActionable()
                    && votes.requiresVote(diagnosis)
                    && votes.tallyOf(key).isEmpty()
                    && !runner.pacer().isWaiting(key)
                    && !runner.pacer().hasTurn(key)
                    && evaluateGate(summary(diagnosis, topology), kind, topology, gateState(), now)
                            .isAllowed()) {
                runner.pacer().enqueue(key, requestReview);
            }
        }
    }

    /**
     * The failures on which the nodes vote now. They vote on a queued recovery again when it is its turn. In a large
     * outage, a vote opens only once a recovery needs it.
     */
    List<Diagnosis> selectForVote(List<Diagnosis> diagnoses, Instant now) {
        if (diagnoses.isEmpty()) {
            return diagnoses;
        }
        boolean isLargeOutage = services.readModel().isLargeOutage(now);
        return diagnoses.stream()
                .filter(diagnosis -> !runner.pacer().isWaiting(diagnosis.key()))
                .filter(diagnosis -> !isLargeOutage
                        || diagnosis.actionability().recovery().isPresent()
                        || votes.tallyOf(diagnosis.key()).isPresent()
                        || !history().claiming(diagnosis.key()).isEmpty())
                .toList();
    }

    // ---- automatic recoveries

    /**
     * Starts the announcements and recoveries that the diagnoses call for, and clears the block reasons of failures
     * that are over. Must be given all diagnoses of the cluster.
     */
    void scheduleRecoveries(List<Diagnosis> diagnoses, Topology topology, Instant now) {
        recentRearrangement.update(topology, now);
        if (diagnoses.isEmpty()) {
            recoverableServers = Set.of();
            blockReasons.clear();
            preemptingSince.clear();
            noSettingToChangeSince.clear();
            return;
        }
        recoverableServers = diagnoses.stream()
                .filter(d -> d.actionability().recovery().isPresent())
                .map(Diagnosis::key)
                .collect(Collectors.toSet());
        boolean isLeader = isLeader();
        blockReasons.keySet().removeIf(key -> !isLeader || !recoverableServers.contains(key));
        noSettingToChangeSince.keySet().retainAll(recoverableServers);
        preemptingSince.keySet().retainAll(recoverableServers);
        diagnoses.forEach(diagnosis -> scheduleRecoveries(diagnosis, topology, now));
    }

    private void scheduleRecoveries(Diagnosis diagnosis, Topology topology, Instant now) {
        InstanceKey key = diagnosis.key();
        Optional<RecoveryKind> requestedKind = diagnosis.actionability().recovery();
        boolean mayStart = isLeader()
                && diagnosis.shouldRecordDetection()
                && !runner.pacer().isWaiting(key)
                && !isShownBelowOldPrimary(key, topology)
                && !runner.isBusy(key, requestedKind)
                && !hasRecoveryJustEnded(key, now);
        if (!mayStart
                || isViewPartial(key, now)
                || (requestedKind.isPresent() && requestProbesIfStale(key, topology, now))) {
            return;
        }
        FailureSummary failure = votes.addTo(summary(diagnosis, topology));
        if (requestedKind.isPresent()
                && votes.requiresVote(diagnosis)
                && !isConfirmedByVote(failure, requestedKind.get(), topology, now)) {
            return;
        }
        if (requestedKind
                .filter(kind -> shouldWaitForFreshProbes(failure, kind, topology, now))
                .isPresent()) {
            return;
        }
        boolean isAllowed = requestedKind
                .map(kind -> passesGate(failure, kind, topology, now))
                .orElse(false);
        // If the recovery is switched off, the failure is only announced, as if no recovery existed for it.
        Optional<RecoveryKind> kind = requestedKind
                .map(k -> startRule(k, failure, topology, now))
                .filter(rule -> rule.mayStart().isAllowed() && !rule.isObserveOnly())
                .map(RecoveryKindRule::kind);
        boolean isAnnounced =
                history().activeDetection(key, kind.isPresent(), now).isPresent();
        // An announcement alone would be followed by the retry delay, so it waits for the cancelled work to end.
        boolean isAboutToStart = now.minus(MAX_HANDOVER_TIME).isBefore(preemptingSince.getOrDefault(key, Instant.MIN));
        if (isAllowed && !runner.pacer().tryStart(key, requestReview)) {
            votes.close(key);
        } else if (isAllowed || !(isAnnounced || isAboutToStart)) {
            start(RecoveryRequest.automatic(runner.newUid(), failure, kind, topologyFor(kind, key, topology)));
        }
    }

    /**
     * Whether the retry delay after the server's last recovery is still running. Also true if the runner has finished a
     * recovery whose call to {@link #onRecoveryEnded} is still queued.
     */
    private boolean hasRecoveryJustEnded(InstanceKey key, Instant now) {
        return now.isBefore(earliestRetryAt.getOrDefault(key, Instant.MIN))
                || (startedRecoveries.containsValue(key) && !runner.isBusy(key, Optional.empty()));
    }

    /**
     * Whether the topology still shows a promoted server below the primary that it replaces or has replaced. The
     * diagnosis is then outdated, and the server's next probe corrects it.
     */
    private boolean isShownBelowOldPrimary(InstanceKey key, Topology topology) {
        RecoveryHistory history = history();
        return topology.member(key)
                .map(Member::observation)
                .filter(observation -> observation.upstream().isPresent())
                .filter(observation -> Promotions.isBeingPromoted(key, history.claiming(key))
                        || Promotions.replacedPrimaryOf(observation, history.involving(key))
                                .isPresent())
                .isPresent();
    }

    /** A node that has just started places a server in its cluster only once the first probe has ended. */
    private boolean isViewPartial(InstanceKey server, Instant now) {
        if (now.isAfter(services.startedAt().plus(MAX_WAIT_FOR_FIRST_PROBES))) {
            return false;
        }
        FleetView view = services.readModel().view();
        return view.state().clusters().findByNameOrMember(server.toString()).stream()
                .flatMap(cluster -> cluster.members().stream())
                .anyMatch(member -> view.state().fleet().lastKnown().containsKey(member)
                        && view.member(member).flatMap(Member::instance).isEmpty());
    }

    /** Requests probes of servers whose source may be outdated. Returns whether the recovery must wait for them. */
    private boolean requestProbesIfStale(InstanceKey failedServer, Topology topology, Instant now) {
        Set<InstanceKey> staleServers = new TreeSet<>(recentRearrangement.serversToProbe(
                failedServer,
                topology,
                services.readModel().view(),
                services.policy(topology.name()).analysis().pollPeriod(),
                now));
        recentTakeovers(failedServer, now)
                .forEach(takeover -> takeover.result().stream()
                        .flatMap(result -> result.participants().stream())
                        .flatMap(server -> topology.member(server).stream())
                        .filter(member -> RecentRearrangement.isStale(
                                member, takeover.ended().orElseThrow()))
                        .forEach(member -> staleServers.add(member.key())));
        if (!staleServers.isEmpty()) {
            services.probers().probeNow(staleServers);
        }
        return !staleServers.isEmpty();
    }

    /** The takeovers of the server that are running or have just ended. */
    private Stream<RecoveryRecord> recentTakeovers(InstanceKey server, Instant now) {
        return history().involving(server).stream()
                .filter(recovery -> recovery.isPlanned()
                        && now.minus(MAX_HANDOVER_TIME)
                                .isBefore(recovery.ended().orElse(now)));
    }

    /**
     * Whether the nodes' vote confirms the failure. If the vote stays undecided for too long, the failure is announced
     * without a recovery, so that the detection hooks alert an operator.
     */
    private boolean isConfirmedByVote(FailureSummary failure, RecoveryKind kind, Topology topology, Instant now) {
        Tally tally = votes.tallyOf(failure.key()).orElse(null);
        if (tally == null) {
            return false;
        }
        if (tally.isOverdue() || tally.verdict() == Tally.Verdict.REFUTED) {
            reportBlockReason(failure, kind, tally.describe(), now);
            runner.pacer().giveUpTurn(failure.key());
        }
        if (tally.isOverdue()
                && history()
                        .activeDetection(failure.key(), /* actionable= */ false, now)
                        .isEmpty()) {
            start(RecoveryRequest.automatic(runner.newUid(), failure, Optional.empty(), topology));
        }
        return tally.verdict() == Tally.Verdict.CONFIRMED;
    }

    /**
     * Whether to wait before reporting that a recovery found no server setting to change. A primary and its replicas
     * are probed at different times, so their states can briefly contradict each other. Once all have been probed
     * again, either a setting needs to change or the failure is gone.
     */
    private boolean shouldWaitForFreshProbes(
            FailureSummary failure, RecoveryKind kind, Topology topology, Instant now) {
        ClusterPolicy policy = services.policy(topology.name());
        boolean hasNoSettingToChange =
                RecoveryKindRule.of(kind, policy.recovery()).mayStart().isAllowed()
                        && !startRule(kind, failure, topology, now).mayStart().isAllowed();
        if (!hasNoSettingToChange) {
            noSettingToChangeSince.remove(failure.key());
            return false;
        }
        Instant since = noSettingToChangeSince.computeIfAbsent(failure.key(), key -> now);
        return now.isBefore(since.plus(policy.analysis().pollPeriod().multipliedBy(2)));
    }

    private boolean passesGate(FailureSummary failure, RecoveryKind kind, Topology topology, Instant now) {
        RecoveryGate.GateState gateState = gateState();
        Verdict decision = evaluateGate(failure, kind, topology, gateState, now);
        decision.objection().ifPresent(blockReason -> reportBlockReason(failure, kind, blockReason, now));
        if (decision.isAllowed()) {
            blockReasons.remove(failure.key());
        } else if (!kind.replacesPrimary()) {
            history()
                    .blockerOf(kind, failure.key(), failure.clusterName(), now)
                    .flatMap(blocker -> BlockPeriods.earlyEnd(blocker, failure, topology, now))
                    .ifPresent(services.recovery().log()::propose);
        } else if (evaluateGate(failure, kind, topology, gateState.relevantTo(kind), now)
                .isAllowed()) {
            runner.preempt(failure.key(), failure.clusterName(), kind);
            preemptingSince.putIfAbsent(failure.key(), now);
        }
        return decision.isAllowed();
    }

    private RecoveryGate.GateState gateState() {
        return new RecoveryGate.GateState(
                history().areRecoveriesDisabled(),
                history().recoveries(),
                history().serverStatuses().byKey(),
                services.recovery().log().state()::intentOf);
    }

    private Verdict evaluateGate(
            FailureSummary failure,
            RecoveryKind kind,
            Topology topology,
            RecoveryGate.GateState gateState,
            Instant now) {
        return RecoveryGate.evaluate(
                failure, startRule(kind, failure, topology, now), topology, gateState, /* isForced= */ false, now);
    }

    private RecoveryKindRule startRule(RecoveryKind kind, FailureSummary failure, Topology topology, Instant now) {
        return Adjustment.startRule(
                kind, failure, topology, services.policy(topology.name()).recovery(), now);
    }

    /** Logs and publishes the reason why a recovery is blocked, but only when that reason changes. */
    private void reportBlockReason(FailureSummary failure, RecoveryKind kind, String blockReason, Instant now) {
        if (blockReason.equals(blockReasons.put(failure.key(), blockReason))) {
            return;
        }
        LOG.warn("{} of {} is not recovered: {}", failure.analysis(), failure.key(), blockReason);
        long blockingRecoveryId = history()
                .blockerOf(kind, failure.key(), failure.clusterName(), now)
                .map(RecoveryRecord::id)
                .orElse(0L);
        services.views()
                .recoveryBlocked(new BlockedRecovery(
                        failure.key(),
                        failure.clusterName(),
                        failure.analysis(),
                        now,
                        blockingRecoveryId,
                        blockReason));
    }

    // ---- all recoveries

    CompletionStage<RecoveryOutcome> start(RecoveryRequest request) {
        CompletionStage<RecoveryOutcome> completion = runner.start(request);
        startedRecoveries.put(request.uid(), request.failure().key());
        completion.thenAccept(outcome -> {
            LOG.debug("Recovery ended: {}", outcome);
            onEnded.accept(request.uid());
        });
        return completion;
    }

    void onRecoveryEnded(String uid, Instant now) {
        InstanceKey failedServer = startedRecoveries.remove(uid);
        // A request that lost the race for the cluster to a takeover has tried nothing, and must now pre-empt the
        // takeover.
        if (failedServer != null
                && (history().recovery(uid).isPresent()
                        || recentTakeovers(failedServer, now).findAny().isEmpty())) {
            earliestRetryAt.put(failedServer, now.plus(RETRY_DELAY));
        }
    }

    /** The recovery of a Group Replication member needs the other members, which may be in another topology by now. */
    Topology topologyFor(Optional<RecoveryKind> kind, InstanceKey failedServer, Topology topology) {
        return kind.equals(Optional.of(RecoveryKind.GROUP_MEMBER))
                ? GroupMembers.addTo(
                        topology, failedServer, services.readModel().view())
                : topology;
    }

    FailureSummary summary(Diagnosis diagnosis, Topology topology) {
        Optional<ClusterView> view = services.readModel().view().cluster(topology.name());
        return diagnosis.summary(
                topology.name(),
                view.map(ClusterView::alias).orElse(topology.name()),
                view.map(ClusterView::domain).orElse(""),
                "");
    }

    private boolean isLeader() {
        return services.recovery().log().leadership().isLeader();
    }

    private RecoveryHistory history() {
        return services.recovery().log().state().recoveries();
    }
}
