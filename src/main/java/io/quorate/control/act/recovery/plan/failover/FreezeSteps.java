package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.ClusterScope;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds the steps that stop the replicas' I/O threads and read their positions. */
final class FreezeSteps {

    /**
     * The wait for a lagging replica. It is just long enough to find out whether the relay log holds nothing but an
     * incomplete transaction.
     */
    private static final Duration BRIEF_APPLY_TIMEOUT = Duration.ofSeconds(1);

    private final Duration applyTimeout;
    private final boolean waitsForAllReplicas;
    private final boolean managesAcknowledgers;

    /**
     * Creates a builder for the steps.
     *
     * @param applyTimeout how long a replica may take to apply its relay logs
     * @param waitsForAllReplicas whether to wait for every replica, or only for those that do not report the GTIDs they
     *     received
     * @param managesAcknowledgers whether Quorate decides which replicas use semi-sync
     */
    FreezeSteps(Duration applyTimeout, boolean waitsForAllReplicas, boolean managesAcknowledgers) {
        this.managesAcknowledgers = managesAcknowledgers;
        this.applyTimeout = applyTimeout;
        this.waitsForAllReplicas = waitsForAllReplicas;
    }

    Freeze freeze(CandidateSet candidateSet) {
        List<ServerSteps> nonBlockingSteps = new ArrayList<>();
        List<ServerSteps> blockingSteps = new ArrayList<>();
        SortedMap<InstanceKey, ServerIntent.Threads> threads = new TreeMap<>();
        for (Candidate candidate : candidateSet.candidates()) {
            nonBlockingSteps.add(freezeSteps(candidate, /* isNonBlocking= */ true));
            blockingSteps.add(freezeSteps(candidate, /* isNonBlocking= */ false));
            threads.put(
                    candidate.key(),
                    new ServerIntent.Threads(
                            !candidate.wasStoppedByOperator(),
                            candidate.channel().sqlThread().isRunning()));
        }
        String purpose = "Stop the replicas' I/O threads and read their positions";
        return new Freeze(
                Plan.of(new Stage(purpose, nonBlockingSteps)), Plan.of(new Stage(purpose, blockingSteps)), threads);
    }

    /**
     * The steps for one replica.
     *
     * @param isNonBlocking whether to continue if the I/O thread does not stop quickly
     */
    private ServerSteps freezeSteps(Candidate candidate, boolean isNonBlocking) {
        String channel = candidate.channel().name();
        List<Step> steps = new ArrayList<>();
        // The blocking steps follow a first freeze, whose pending STOP REPLICA would hold up another START.
        if (isNonBlocking && keepsRelayLogsByStarting(candidate)) {
            steps.add(new Step.StartReplication(candidate.key(), channel, Step.Threads.SQL));
        }
        // Stopping a stopped replica would undo the start that an operator may have sent since the last reading.
        if (!candidate.wasStoppedByOperator()) {
            steps.add(
                    isNonBlocking
                            ? Step.StopReplication.withShortTimeout(candidate.key(), channel, Step.Threads.IO)
                            : new Step.StopReplication(candidate.key(), channel, Step.Threads.IO));
        }
        if (managesAcknowledgers
                && candidate.instance().semiSync().replicaEnabled()
                && !ClusterScope.isMultiSource(candidate.instance())) {
            // An operator may start the replica before it has been repointed. It must not acknowledge a commit then.
            steps.add(new Step.SetSemiSync(candidate.key(), Step.SetSemiSync.Side.REPLICA, false));
        }
        Step readPositionsStep = new Step.ReadPositions(candidate.key());
        if (awaitsRelayLogs(candidate)) {
            Duration timeout = waitsForAllReplicas || canApplyInTime(candidate) ? applyTimeout : BRIEF_APPLY_TIMEOUT;
            steps.add(new Step.AwaitRelayLogsApplied(candidate.key(), channel, timeout));
        }
        steps.add(readPositionsStep);
        // Read the position even if the replica fails to stop or to finish applying, because it may hold transactions
        // that no other replica has.
        return new ServerSteps(candidate.key(), ServerSteps.FailurePolicy.MARK_LOST, steps, List.of(readPositionsStep));
    }

    private boolean awaitsRelayLogs(Candidate candidate) {
        return (candidate.channel().sqlThread().isRunning() || keepsRelayLogsByStarting(candidate))
                && !candidate.isDelayed()
                && (waitsForAllReplicas || !reportsRetrievedGtids(candidate));
    }

    private static boolean reportsRetrievedGtids(Candidate candidate) {
        return candidate.executed().isPresent()
                && candidate.channel().retrievedGtids().isPresent();
    }

    /**
     * The position that the steps for this replica are expected to read.
     *
     * @param expectsProgress whether to assume that a small backlog is applied while the steps wait for it. That is always
     *     assumed if the steps start the SQL thread, because no probe can show it before
     */
    ReplicaPosition expectedPosition(Candidate candidate, ReplicaPosition latest, boolean expectsProgress) {
        ReplicationChannel channel = keepsRelayLogsByStarting(candidate)
                ? candidate
                        .channel()
                        .withSourceAndThreads(
                                candidate.channel().source(),
                                candidate.channel().ioThread(),
                                ThreadState.RUNNING)
                : candidate.channel();
        Optional<GtidSet> applied = candidate
                .executed()
                .filter(executed -> (expectsProgress || keepsRelayLogsByStarting(candidate))
                        && awaitsRelayLogs(candidate)
                        && latest.blockage().isEmpty())
                .flatMap(executed -> channel.retrievedGtids()
                        .filter(retrieved -> retrieved.countNotIn(executed) < CandidateOrder.LARGE_BACKLOG)
                        .map(executed::union));
        return new ReplicaPosition(
                latest.key(),
                latest.channels().stream()
                        .map(other -> other.name().equals(channel.name()) ? channel : other)
                        .toList(),
                applied.or(latest::executed),
                latest.blockage());
    }

    /** Starting the SQL thread would discard the relay logs if the I/O thread has stopped too. */
    private static boolean keepsRelayLogsByStarting(Candidate candidate) {
        return wouldLoseRelayLogs(candidate) && candidate.channel().isOnlySqlThreadStopped();
    }

    /**
     * Whether the replica's lag is small enough to wait until it has applied its relay logs. The wait is useful
     * because, without GTIDs, only applying the relay logs shows whether their last transaction is incomplete.
     */
    private boolean canApplyInTime(Candidate candidate) {
        return candidate.member().lag().fold(lag -> lag.compareTo(applyTimeout) <= 0, () -> true);
    }

    /**
     * Whether the SQL thread must be started before the I/O thread is stopped. MariaDB discards its relay logs when
     * replication starts after both threads were stopped.
     */
    private static boolean wouldLoseRelayLogs(Candidate candidate) {
        return candidate.instance().version().isMariaDb()
                && !candidate.wasStoppedByOperator()
                && !candidate.channel().sqlThread().isRunning()
                && !candidate.channel().sqlError().isPresent();
    }
}
