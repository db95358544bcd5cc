package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRecords;
import io.quorate.model.CommitSyncing;
import io.quorate.model.InstanceKey;
import io.quorate.model.RelaxedSyncing;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lets a candidate apply a long backlog without syncing each commit, for as long as another replica holds the same transactions
 * and answers. The candidate's data is durable again before its ordinary catch-up begins.
 */
record FastCatchUp(RecoveryContext context, FailoverState state, ChosenCandidate candidate) {

    /** Uptimes are imprecise, so a server that has just started would seem to have restarted afterwards. */
    private static final Duration MIN_UPTIME = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    /** Returns false if another candidate must be chosen. Also ends a relaxation that an interrupted attempt has begun. */
    boolean run(FailedPrimary oldPrimary) throws FailoverAborted {
        RelaxedSyncing record =
                context.records().of(key()).get(RelaxedSyncing.class).orElse(null);
        if (record != null) {
            return restore(record);
        }
        CommitSyncing original = syncingToRelax().orElse(null);
        InstanceKey holder = original == null ? null : holder().orElse(null);
        if (original == null || holder == null) {
            return true;
        }
        record = new RelaxedSyncing(original, context.tasks().instant());
        commit(Optional.of(record));
        PlanReport report = context.run(setSyncing(CommitSyncing.RELAXED));
        FailoverAborted.throwIfInterrupted(report.mayContinue());
        if (report.ranToCompletion()) {
            try (FailedPrimary.ReturnPoll poll = oldPrimary.pollForReturn()) {
                awaitBacklog(holder, poll);
            }
        } else if (report.failures().stream()
                .flatMap(steps -> steps.failure().stream())
                .noneMatch(step -> step.outcome().isEffectUnknown())) {
            commit(Optional.empty());
            return true;
        }
        return restore(record);
    }

    private InstanceKey key() {
        return candidate.key();
    }

    /** Empty unless the candidate's syncs are worth saving. */
    private Optional<CommitSyncing> syncingToRelax() {
        ReplicaPosition position = state.measurement.positions().get(key());
        if (!context.policy().promotion().relaxesSyncing()
                || position == null
                || position.blockage().isPresent()
                || !position.hasLongBacklog()) {
            return Optional.empty();
        }
        return state.failure
                .topology()
                .member(key())
                .flatMap(member -> member.instance())
                .filter(server -> !server.impairments().lacksSyncingPrivilege())
                .filter(server -> server.uptime().compareTo(MIN_UPTIME) >= 0)
                .flatMap(server -> CommitSyncing.of(server.settings()))
                .filter(CommitSyncing::waitsForDisk);
    }

    /** Another replica with everything that the candidate has received. */
    private Optional<InstanceKey> holder() {
        Topology topology = state.failure.topology();
        Optional<GtidSet> needed =
                Optional.ofNullable(state.measurement.positions().get(key())).flatMap(FastCatchUp::received);
        return state.measurement.positions().values().stream()
                .filter(other -> !other.key().equals(key())
                        && !state.measurement.failures().containsKey(other.key()))
                .filter(other -> topology.member(other.key())
                        .filter(member -> ReplicationGaps.of(member, topology).isEmpty())
                        .isPresent())
                .filter(other -> received(other)
                        .flatMap(held -> needed.map(held::contains))
                        .orElse(false))
                .map(ReplicaPosition::key)
                .sorted()
                .findFirst();
    }

    /** Empty without GTIDs, or unless the replica will apply all that it has received. */
    private static Optional<GtidSet> received(ReplicaPosition replica) {
        List<ReplicationChannel> channels = replica.channels();
        return channels.stream()
                .filter(channel -> channels.size() == 1
                        && channel.usesGtid()
                        && !channel.isFiltered()
                        && channel.sqlThread().isRunning())
                .findFirst()
                .flatMap(channel -> replica.executed()
                        .map(executed ->
                                channel.retrievedGtids().map(executed::union).orElse(executed)));
    }

    /** Ends early if anything is amiss, and leaves the judgement to the ordinary catch-up. */
    private void awaitBacklog(InstanceKey holder, FailedPrimary.ReturnPoll poll) {
        try (ServerGateway server = context.gateways().withTimeout(key(), READ_TIMEOUT);
                ServerGateway other = context.gateways().withTimeout(holder, READ_TIMEOUT)) {
            Deadline nextCheck = context.tasks().deadline(CHECK_INTERVAL);
            Optional<GtidSet> lastExecuted = Optional.empty();
            do {
                ReplicationStatus status = server.readStatus();
                if (status.channels().stream().allMatch(ReplicationChannel::isSqlThreadUpToDate)) {
                    return;
                }
                if (nextCheck.isExpired()) {
                    if (status.executed().equals(lastExecuted) || !stillHolds(other, status)) {
                        return;
                    }
                    lastExecuted = status.executed();
                    nextCheck = context.tasks().deadline(CHECK_INTERVAL);
                }
            } while (poll.mayWait().isAllowed() && !context.mustStop() && context.sleepUnlessPreempted(POLL_INTERVAL));
        } catch (ServerException e) {
            context.record("the catch-up of " + key() + " continues with syncing: " + e.getMessage());
        }
    }

    private boolean stillHolds(ServerGateway holder, ReplicationStatus ofCandidate) throws ServerException {
        ReplicationStatus status = holder.readStatus();
        return received(new ReplicaPosition(holder.key(), status.channels(), status.executed()))
                .flatMap(held -> received(new ReplicaPosition(key(), ofCandidate.channels(), ofCandidate.executed()))
                        .map(held::contains))
                .orElse(false);
    }

    /** After a failure, the tag stays for the reconciler. */
    private boolean restore(RelaxedSyncing record) throws FailoverAborted {
        CandidateSteps steps = new CandidateSteps(context, state);
        if (!steps.run(candidate, setSyncing(record.original()))) {
            return false;
        }
        boolean isDurable = context.probes()
                .refresh(state.failure.topology(), List.of(key()), READ_TIMEOUT.multipliedBy(3))
                .member(key())
                .filter(server -> server.isLastCheckValid() && !record.isInterruptedByRestart(server.observation()))
                .isPresent();
        if (!isDurable) {
            String reason = "it may have restarted while it did not sync its commits";
            steps.recordNotPromoted(key() + ": " + reason);
            state.measurement = state.measurement.withFailure(key(), reason);
            return false;
        }
        commit(Optional.empty());
        return true;
    }

    private Plan setSyncing(CommitSyncing syncing) {
        return Plan.of(
                "Change the syncing of " + key(),
                ServerSteps.of(key(), ServerSteps.FailurePolicy.ABORT, new SettingStep.SetSyncing(key(), syncing)));
    }

    /** @param record empty to remove the entry */
    private void commit(Optional<RelaxedSyncing> record) throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(context.guard().check());
        RecoveryRecords records = context.records();
        FailoverAborted.throwIfInterrupted(context.tasks()
                .await(record.map(entry -> records.put(key(), entry))
                        .orElseGet(() -> records.remove(key(), RelaxedSyncing.class))));
    }
}
