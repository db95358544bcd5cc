package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.converge.NextAction.Done;
import io.quorate.control.act.recovery.plan.converge.NextAction.NeedsOperator;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.ThreadState;
import io.quorate.model.intent.ServerIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts the threads that a replica should run, with whichever source it has. */
record ThreadStart(ConvergenceInput input) {

    NextAction next() {
        ReplicationChannel channel = input.channel();
        ServerIntent.Threads wanted = wantedThreads(channel.source());
        boolean isBack = isPreviousSource(channel.source());
        boolean startsIo = wanted.io() && channel.ioThread() == ThreadState.STOPPED;
        boolean startsSql = wanted.sql() && channel.sqlThread() == ThreadState.STOPPED;
        if (!startsIo
                && !startsSql
                && channel.isDenied()
                && wanted.equals(ServerIntent.Threads.BOTH)
                && channel.source().equals(input.wantedSource())) {
            // The check tries the configured account.
            return Run.of(List.of(awaitReplicating(channel.name())), /* isLast= */ true);
        }
        if (!startsIo && !startsSql) {
            return isBack || !wanted.io() || channel.ioThread().isRunning()
                    ? new Done()
                    : new Wait("it is not connected to " + channel.source() + " yet");
        }
        if (channel.sqlError().isPresent() && !(isBack && startsIo)) {
            return new NeedsOperator("its SQL thread stopped with error " + channel.sqlError());
        }
        if (!isBack
                && input.wasStarted()
                && channel.ioError().isPresent()
                && !channel.ioError().isLostConnection()) {
            return new NeedsOperator("its I/O thread stopped with error " + channel.ioError());
        }
        if (channel.ioThread() == ThreadState.STOPPED
                && channel.wouldPurgeRelayLogs()
                && !input.mayDiscardRelayLogs()) {
            return new Wait("starting it would discard relay logs that may hold the only copy of a commit");
        }
        return after(List.of(), channel.name(), channel.source());
    }

    /** Keeps a replica running that cannot be moved, and otherwise returns the reason why it cannot. */
    NextAction before(NextAction obstacle) {
        return next() instanceof Run start ? new Run(start.plan(), /* isLast= */ false) : obstacle;
    }

    /** The given steps, followed by the start of the threads. */
    Run after(List<Step> earlierSteps, String channel, InstanceKey source) {
        InstanceKey key = input.key();
        ServerIntent.Threads wanted = wantedThreads(source);
        List<Step> steps = new ArrayList<>(earlierSteps);
        if (!steps.isEmpty() && steps.get(0) instanceof Step.StopReplication && isStoppedByOperator()) {
            // If the operator starts the replica just now, the next step then fails instead of undoing the start.
            steps.remove(0);
        }
        boolean isBack = isPreviousSource(source);
        if (wanted.io() && steps.stream().noneMatch(Step.SetSemiSync.class::isInstance) && needsSemiSyncBack(source)) {
            steps.add(new Step.SetSemiSync(key, Step.SetSemiSync.Side.REPLICA, true));
        }
        boolean hasShortTimeout = isBack
                ? wanted.sql() && mayHangOnFailedPrimary()
                : wanted.sql() || !input.entry().keepsSqlThreadStopped();
        if (wanted.io() && hasShortTimeout) {
            steps.add(Step.StartReplication.withShortNetTimeout(key, channel));
        } else if (wanted.io()) {
            steps.add(new Step.StartReplication(key, channel, wanted.sql() ? Step.Threads.BOTH : Step.Threads.IO));
        } else if (wanted.sql()) {
            steps.add(new Step.StartReplication(key, channel, Step.Threads.SQL));
        }
        // The source to which a failover returns may be down, and a recovery must not wait for it.
        if (input.isInRecovery()
                && wanted.equals(ServerIntent.Threads.BOTH)
                && !(isBack && input.entry().kind() != RecoveryKind.TAKEOVER)
                && input.others().probe(source).isPresent()) {
            steps.add(awaitReplicating(channel));
        }
        return Run.of(steps, isBack || input.isInRecovery());
    }

    /** MariaDB cannot stop an I/O thread that is connecting, and the next failover would wait for it. */
    private boolean mayHangOnFailedPrimary() {
        return input.entry().isOfFailover() && input.server().version().isMariaDb();
    }

    /** A failover disables semi-sync on each replica that it stops. */
    private boolean needsSemiSyncBack(InstanceKey source) {
        SemiSync semiSync = input.server().semiSync();
        return input.entry().isOfFailover()
                && input.entry().isRollback()
                && source.equals(input.wantedSource())
                && input.policy().durability().isManaged()
                && semiSync.isAvailable()
                && !semiSync.replicaEnabled()
                && input.isRecordedAcknowledger();
    }

    private Step awaitReplicating(String channel) {
        return new Step.AwaitReplicating(
                input.key(),
                channel,
                input.policy().otherFailures().operationPolicy().replicaTimeout());
    }

    /** A failover starts both threads of a repointed replica, unless an operator had stopped its I/O thread. */
    private ServerIntent.Threads wantedThreads(InstanceKey source) {
        ServerIntent entry = input.entry();
        if (entry.isStartedByHand(input.server())) {
            return ServerIntent.Threads.BOTH;
        }
        if (!entry.isOfFailover()) {
            return entry.threads();
        }
        // The failover has started its candidate's SQL thread, so a start by hand would have left no trace.
        if (isPreviousSource(source)
                && !(entry.role() == ServerIntent.Role.CANDIDATE
                        && entry.threads().io())) {
            return entry.threads();
        }
        return entry.threads().io() ? ServerIntent.Threads.BOTH : ServerIntent.Threads.NONE;
    }

    private boolean isStoppedByOperator() {
        return input.entry().isStoppedReplica()
                && input.server()
                        .channel()
                        .map(ServerIntent.Threads::startedIn)
                        .equals(Optional.of(ServerIntent.Threads.NONE));
    }

    private boolean isPreviousSource(InstanceKey source) {
        return input.entry().previousSource().equals(Optional.of(source));
    }
}
