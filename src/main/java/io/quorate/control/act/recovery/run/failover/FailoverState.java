package io.quorate.control.act.recovery.run.failover;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.FencingSteps;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.AcknowledgerStore;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a {@link PrimaryFailover} has learned and changed so far. Only the failover's thread changes it. */
final class FailoverState {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;

    final Progress progress = new Progress();

    final AcknowledgerStore acknowledgers;
    final RequiredTransactions required;

    /** The planner's input: the diagnosed topology, and what the failover has learned since. */
    PrimaryFailure failure;

    /** The steps that stop the replicas' I/O threads. */
    Freeze freeze = Freeze.NONE;

    /** What each replica has received, and which replicas are unreachable or ruled out. */
    Measurement measurement = Measurement.of(Map.of());

    /** The replicas that cannot apply or stop at the moment, for example during a backup. */
    final Map<InstanceKey, Blockage> blockedReplicas = new TreeMap<>();

    /**
     * Whether an interrupted recovery may have promoted a candidate that this recovery has abandoned.
     * Such a promotion cannot be undone.
     */
    boolean hasAbandonedPromotion;

    /** The candidates that were abandoned and may have had their replication reset. */
    final Set<InstanceKey> lostCandidates = new TreeSet<>();

    /** The candidates that were abandoned and may have been made writable. */
    final Set<InstanceKey> fencedCandidates = new TreeSet<>();

    /** The stopped replicas that an operator has started since the freeze read them. */
    final Set<InstanceKey> startedByHand = new TreeSet<>();

    /** The replicas that were missing from a freeze, and have been added to a later one. */
    final Set<InstanceKey> returnedReplicas = new TreeSet<>();

    /** Whether the old primary came back after a candidate was reset, and may have been set read-only. */
    boolean hasPrimaryReturnedLate;

    /** When the old primary was last found writable. Only this tells Quorate's {@code read_only} from that of a restart. */
    Optional<Instant> primaryWritableAt = Optional.empty();

    FailoverState(RecoveryContext context) {
        this.context = context;

        this.acknowledgers = new AcknowledgerStore(context);
        this.failure = diagnosedFailure(context, acknowledgers);
        this.required = new RequiredTransactions(context.intent(), failure);
    }

    private static PrimaryFailure diagnosedFailure(RecoveryContext context, AcknowledgerStore acknowledgers) {
        RecoveryRequest request = context.request();
        InstanceKey failed = request.failure().key();
        RecoveryHistory history = context.state().recoveries();
        PrimaryFailure failure = new PrimaryFailure(
                        acknowledgers.withCommittedRecord(request.topology(), failed),
                        failed,
                        request.designatedSuccessor())
                .withStoppedByRecovery(stoppedByQuorate(context))
                .withRequired(context.intent().earlier().required())
                .withRecentTakeovers(
                        history.recoveries(), history.serverStatuses().byKey());
        return request.kind().equals(Optional.of(RecoveryKind.CO_PRIMARY))
                ? failure.asCoPrimaryFailure(context.policy(), history.recoveries())
                : failure;
    }

    /** The replicas that Quorate itself stopped, in an earlier recovery or an unfinished forced reconnect. */
    private static List<InstanceKey> stoppedByQuorate(RecoveryContext context) {
        RecoveryRequest request = context.request();
        List<InstanceKey> stoppedReplicas = new ArrayList<>(
                request.inheritedIntent().map(RecoveryIntent::stoppedReplicas).orElse(List.of()));
        context.intent().earlier().servers().forEach((key, entry) -> {
            // Any other move than that of a failover's candidate may have discarded relay logs.
            boolean isUnmoved = request.topology()
                    .sourceOf(key)
                    .map(Member::key)
                    .equals(Optional.of(request.failure().key()));
            if (entry.threads().io() && (isUnmoved || (entry.isOfFailover() && entry.isRollback()))) {
                stoppedReplicas.add(key);
            }
        });
        ReplicatedState state = context.state();
        for (Member replica : request.topology().members()) {

            boolean isApplying = replica.channel()
                    .filter(channel -> channel.sqlThread().isRunning())
                    .isPresent();
            if (isApplying && state.recordOf(replica.key()).has(ReconnectIntent.class)) {
                stoppedReplicas.add(replica.key());
            }
        }
        return stoppedReplicas;
    }

    /** Replaces the replicas' positions and blockages with those that were read while a catch-up was stalled. */
    void replaceMeasurement(Measurement latestMeasurement) {
        measurement = latestMeasurement;
        blockedReplicas.clear();
        latestMeasurement
                .positions()
                .forEach((key, position) -> position.blockage().ifPresent(cause -> blockedReplicas.put(key, cause)));
    }

    /** Adds the replicas of the freeze that are still unchanged to the intent, and proposes it. */
    void proposeStop(Freeze planned) {
        addToIntent(planned);
        context.intent().proposeStop(planned.stoppedReplicas());
    }

    /** Adopts a freeze that has grown since its first replicas were stopped, and waits until the intent has them all. */
    void growFreeze(PrimaryFailure updated, Freeze grown) throws FailoverAborted {
        failure = updated;
        freeze = grown;
        addToIntent(grown);
        context.intent().proposeMoreStops(grown.stoppedReplicas());
        FailoverAborted.throwIfInterrupted(context.intent().awaitCommit());
    }

    private void addToIntent(Freeze planned) {
        planned.threads()
                .forEach((key, threads) -> failure.topology()
                        .instance(key)
                        // The diagnosis may predate a move of the replica.
                        .map(replica -> replica.withChannels(
                                failure.latestPosition(replica).channels()))
                        .ifPresent(replica -> context.intent().add(replica, threads)));
    }

    /**
     * Proposes that a stopped replica keeps running if an operator has started it, and returns whether that is so. The planned
     * steps have stopped the SQL thread again, so only the I/O thread shows the start.
     */
    boolean adoptStartByHand(InstanceKey replica) {
        boolean isStarted = context.intent()
                .current()
                .server(replica)
                .filter(entry -> !entry.threads().io())
                .flatMap(entry -> context.probes().probe(replica, PROBE_TIMEOUT).filter(entry::isNeverStartedOn))
                .flatMap(Instance::channel)
                .filter(channel -> channel.ioThread() != ThreadState.STOPPED)
                .isPresent();
        if (isStarted) {
            startedByHand.add(replica);
            context.intent().update(replica, entry -> entry.withThreads(ServerIntent.Threads.BOTH));
            context.intent().proposeAdditions();
        }
        return isStarted;
    }

    FencingSteps fencing() {
        return new FencingSteps(context.policy(), failure);
    }

    /**
     * Makes the successor the primary of the intent and of the cluster's records, which fences the old primary.
     *
     * @param held the successor's transactions; empty to keep the required GTIDs
     */
    void publish(InstanceKey successor, Optional<GtidSet> held) {
        // A publication names the last candidate of this attempt, which may be another server.
        boolean isPublished =
                held.isEmpty() && context.intent().current().primary().equals(successor);
        context.propose(new PromotionChanges(context.request(), context.policy())
                .forFailover(successor, held, context.services()).stream()
                        .filter(change -> !(isPublished && change instanceof RecoveryChange.PublishSuccessor))
                        .toList());
        context.intent().promote(successor);
    }

    /** Adds the reason to the recovery's errors and to its timeline. */
    void recordError(String reason) {
        progress.addError(reason);
        context.record(reason);
    }
}
