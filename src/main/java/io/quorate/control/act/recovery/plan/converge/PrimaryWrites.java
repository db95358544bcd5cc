package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.control.act.recovery.plan.converge.NextAction.Resume;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.intent.WritesIntent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides how a cluster gets a writable primary again, from its {@link WritesIntent} and fresh probes. The old primary is
 * reopened only with evidence that no candidate takes writes or has taken any. Changes nothing itself.
 */
public final class PrimaryWrites {

    private final WritesIntent intent;
    private final InstanceKey primary;
    private final PlanContext planContext;

    public PrimaryWrites(WritesIntent intent, PlanContext planContext) {
        this.intent = intent;
        this.primary = intent.primary();
        this.planContext = planContext;
    }

    /** Locks the candidates too, so that no other operation makes one of them writable meanwhile. */
    public static OperationScope scope(WritesIntent intent, Topology knownTopology) {
        return OperationScope.changing(Stream.concat(Stream.of(intent.primary()), intent.possibleWriters().stream())
                        .toList())
                .alsoProbing(knownTopology.members().stream()
                        .filter(Member::isLastCheckValid)
                        .map(Member::key)
                        .toList());
    }

    /** Answers with {@link Run}, {@link Resume} or {@link Wait}. */
    public NextAction next() {
        NextAction reopening = planReopening()
                .fold(ready -> new Run(ready.plan(), /* isLast= */ true), refusal -> new Wait(refusal.reason()));
        List<RecoveryRecord> promotions = intent.promotions();
        if (promotions.isEmpty() || intent.possibleWriters().size() != 1) {
            return reopening;
        }
        Instance candidate = planContext
                .requireReachable(intent.possibleWriters().get(0))
                .value()
                .orElse(null);
        if (candidate == null) {
            return reopening;
        }
        // A takeover's read-only target may be ahead only because the restart has lost transactions.
        boolean mayReplaceRestarted =
                !candidate.isReadOnly() || promotions.stream().noneMatch(RecoveryRecord::isPlanned);
        Instance oldPrimary = unchangedPrimary()
                .value()
                .or(() -> unusedSinceRestart().filter(server -> mayReplaceRestarted))
                .orElse(null);
        if (oldPrimary == null) {
            return reopening;
        }
        if (promotions.stream().allMatch(RecoveryRecord::isPlanned)) {
            return afterTakeover(promotions.get(0), oldPrimary, candidate, reopening);
        }
        if (reopening instanceof Run || promotions.stream().anyMatch(RecoveryRecord::isPlanned)) {
            return reopening;
        }
        return afterFailover(promotions.get(promotions.size() - 1), oldPrimary, candidate);
    }

    /** A takeover has also moved replicas and scheduled events, so even its rollback is a resumed takeover. */
    private NextAction afterTakeover(
            RecoveryRecord takeover, Instance oldPrimary, Instance target, NextAction reopening) {
        boolean hasRestarted = hasRestarted(target.key());
        boolean hasRestartedAhead = hasRestarted && takesNoWrites(target) && !hasAllOf(oldPrimary, target);
        if (target.isReadOnly() && !hasRestartedAhead) {
            if (!target.upstream().equals(Optional.of(primary))) {
                return new Wait(target.key() + " no longer replicates from " + primary);
            }
            return reopening instanceof Run ? new Resume(takeover) : reopening;
        }
        if (!hasAllOf(target, oldPrimary)) {
            return new Wait(describeLack(target, oldPrimary));
        }
        if (!isOnlyOtherRoot(target) || !target.upstream().orElse(primary).equals(primary)) {
            return new Wait("the roles of the servers have changed since the takeover");
        }
        if (hasRestarted && !hasRestartedAhead) {
            return new Wait(target.key() + " has restarted");
        }
        return new Resume(takeover);
    }

    /** A failover is completed if its candidate has taken writes. The resumed failover judges a restart of the candidate. */
    private NextAction afterFailover(RecoveryRecord failover, Instance oldPrimary, Instance candidate) {
        if (!takesNoWrites(oldPrimary)) {
            return new Wait(describeWrites(oldPrimary));
        }
        if (candidate.isReplica() || !isOnlyOtherRoot(candidate)) {
            return new Wait("the roles of the servers have changed since the failover");
        }
        if (!takesNoWrites(candidate)) {
            return new Wait(describeWrites(candidate));
        }
        if (!hasAllOf(candidate, oldPrimary) && !lacksOnlyUnacknowledged(candidate, oldPrimary)) {
            return new Wait(describeLack(candidate, oldPrimary));
        }
        if (hasAll(oldPrimary, candidate.executedGtids())) {
            return new Wait(candidate.key() + " has taken no writes");
        }
        return new Resume(failover);
    }

    /** The plan that makes the old primary writable. */
    public PlanningResult planReopening() {
        Checked<Instance> checked = unchangedPrimary();
        for (InstanceKey other :
                Stream.concat(intent.possibleWriters().stream(), otherRoots()).toList()) {
            checked = checked.then(oldPrimary ->
                    planContext.requireReachable(other).then(server -> requireUnused(server, oldPrimary)));
        }
        return checked.plan(oldPrimary -> new WritabilityAdjustment(primary, needsSemiSync())
                .plan(planContext)
                .fold(this::withSemiSync, refusal -> refusal));
    }

    private Checked<Instance> unchangedPrimary() {
        return planContext.requireReachable(primary).then(server -> {
            if (server.isReplica()) {
                return refused(primary + " is a replica");
            }
            if (hasRestarted(primary)) {
                return refused(primary + " has restarted");
            }
            Member member = planContext.member(primary).orElseThrow();
            boolean hasReusedGtidsSince = member.record().has(ReusedGtids.class)
                    && intent.attempts().stream()
                            .limit(1)
                            .anyMatch(first -> Restarts.mayHaveStartedAfter(member.observation(), first.startedAt()));
            return hasReusedGtidsSince ? refused(primary + " has reused GTIDs") : Checked.of(server);
        });
    }

    /** A restarted primary that has written nothing since has reused no GTID, so it can still be compared with a candidate. */
    private Optional<Instance> unusedSinceRestart() {
        return planContext
                .requireReachable(primary)
                .value()
                .filter(server ->
                        !server.isReplica() && server.gtid().binlogStart().isPresent())
                .filter(server ->
                        !planContext.member(primary).orElseThrow().record().has(ReusedGtids.class))
                .filter(server -> server.executedGtids()
                        .filter(executed -> LostTransactions.missingAtStart(server, executed)
                                .isEmpty())
                        .isPresent());
    }

    /** Returns the old primary if the other server holds no write that reopening would give up. */
    private Checked<Instance> requireUnused(Instance other, Instance oldPrimary) {
        if (!takesNoWrites(other)) {
            return refused(describeWrites(other));
        }
        if (isUnpromotedReplica(other)) {
            return Checked.of(oldPrimary);
        }
        if (!hasAllOf(oldPrimary, other)
                && !hasOnlyOlderErrantGtids(other, oldPrimary)
                && !(isOvertakenCandidate(other, oldPrimary) && lacksOnlyUnacknowledged(oldPrimary, other))) {
            return refused(describeLack(oldPrimary, other));
        }
        Member member = planContext.member(primary).orElseThrow();
        Observation observation = member.observation();
        if (!intent.mayWriteWithSource()
                && !(LostTransactions.hasIntactRestart(member)
                        && intent.possibleWriters().equals(List.of(other.key())))
                && intent.attempts().stream()
                        .limit(1)
                        .anyMatch(first -> LostTransactions.lacksSinceRestart(observation, first.startedAt(), other))) {
            return refused(primary + " has restarted without transactions that " + other.key() + " holds");
        }
        // Its replicas may hold commits that it has lost in a restart.
        boolean hasReplicatedWrites = planContext.replicasOf(other.key()).stream()
                .filter(replica -> !wasLeftBehindEarlier(replica))
                .flatMap(replica -> replica.instance().flatMap(LostTransactions::receivedGtids).stream())
                .map(received -> UnreplicatedTransactions.writtenBy(received, other.serverUuid(), other.serverId()))
                .anyMatch(written -> !written.isEmpty() && !hasAll(oldPrimary, Optional.of(written)));
        return hasReplicatedWrites && !lacksOnlyUnacknowledged(oldPrimary, other)
                ? refused("a replica has transactions of " + other.key() + " that " + primary + " lacks")
                : Checked.of(oldPrimary);
    }

    /** Such a replica has been stopped since an earlier failover, so its transactions are older than this promotion. */
    private boolean wasLeftBehindEarlier(Member replica) {
        Instant since = intent.attempts().stream()
                .map(RecoveryRecord::startedAt)
                .findFirst()
                .orElse(Instant.MIN);
        Optional<Downtime> lost =
                replica.annotations().ownDowntimeAt(planContext.now()).filter(Downtime::isLostInRecovery);
        return lost.filter(downtime -> downtime.begins().isBefore(since)).isPresent()
                && replica.channel()
                        .filter(channel -> channel.ioThread() == ThreadState.STOPPED)
                        .isPresent();
    }

    /** A candidate that has all the old primary's acknowledged commits is promoted instead, as its failover had decided. */
    private boolean isOvertakenCandidate(Instance server, Instance oldPrimary) {
        return intent.possibleWriters().contains(server.key())
                && !hasAllOf(server, oldPrimary)
                && !lacksOnlyUnacknowledged(server, oldPrimary);
    }

    /** A takeover's target can take writes while the old primary's replicas still acknowledge. */
    private boolean lacksOnlyUnacknowledged(Instance survivor, Instance other) {
        // The entry of a primary that has restarted writable is younger than its failover.
        Instant since = intent.attempts().stream()
                .map(RecoveryRecord::startedAt)
                .filter(intent.writes().since()::isAfter)
                .findFirst()
                .orElse(intent.writes().since());
        return !intent.mayWriteWithSource()
                && (other.version().isMariaDb() || other.gtid().supportsOracleGtid())
                && new UnacknowledgedCommits(planContext, since).isSafeToLeave(other, survivor);
    }

    /** A takeover's target can take writes that look errant. */
    private boolean hasOnlyOlderErrantGtids(Instance candidate, Instance oldPrimary) {
        GtidSet errant = intent.olderErrantGtids().get(candidate.key());
        GtidSet executed = candidate.executedGtids().orElse(null);
        return errant != null
                && executed != null
                && !intent.mayWriteWithSource()
                && (candidate.version().isMariaDb() || candidate.gtid().supportsOracleGtid())
                && oldPrimary
                        .executedGtids()
                        .filter(ofPrimary -> UnreplicatedTransactions.of(executed, ofPrimary.union(errant))
                                .isEmpty())
                        .isPresent();
    }

    /** A failover removes its candidate's source first, so any extra transactions of this server are older errant ones. */
    private boolean isUnpromotedReplica(Instance candidate) {
        return !intent.mayWriteWithSource()
                && candidate
                        .channel()
                        .filter(channel -> channel.source().equals(primary))
                        .isPresent();
    }

    /** A former replica that has no source may have been promoted by an operator, even if it is read-only now. */
    private Stream<InstanceKey> otherRoots() {
        return planContext.topology().roots().stream()
                .filter(root ->
                        root.instance().filter(server -> !server.isReplica()).isPresent())
                .map(Member::key)
                .filter(key -> !key.equals(primary));
    }

    private boolean isOnlyOtherRoot(Instance candidate) {
        return otherRoots().allMatch(candidate.key()::equals);
    }

    private boolean hasRestarted(InstanceKey key) {
        return Restarts.mayHaveStartedAfter(
                planContext.member(key).orElseThrow().observation(),
                intent.writes().since());
    }

    /** A commit that waits for semi-sync is not among the executed GTIDs yet. */
    private static boolean takesNoWrites(Instance server) {
        return server.isReadOnly() && server.semiSync().waitingCommits() == 0;
    }

    private static String describeWrites(Instance server) {
        return server.key() + (server.isReadOnly() ? " has unfinished commits" : " is writable");
    }

    /** False without GTIDs. */
    private static boolean hasAllOf(Instance server, Instance other) {
        return (other.version().isMariaDb() || other.gtid().supportsOracleGtid())
                && hasAll(server, other.executedGtids());
    }

    private static String describeLack(Instance server, Instance other) {
        return other.key() + " may have transactions that " + server.key() + " lacks";
    }

    private static boolean hasAll(Instance server, Optional<GtidSet> transactions) {
        return server.executedGtids()
                .flatMap(executed -> transactions.map(wanted -> UnreplicatedTransactions.of(wanted, executed)))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    /** A failover that has promoted its candidate disables the old primary's semi-sync, and may be interrupted before it records that. */
    private boolean needsSemiSync() {
        return intent.writes().needsSemiSync()
                || (intent.promotions().stream().anyMatch(promotion -> !promotion.isPlanned())
                        && planContext
                                .member(primary)
                                .filter(member ->
                                        !SemiSyncCluster.semiSync(member).sourceEnabled())
                                .flatMap(Acknowledgers::of)
                                .filter(Acknowledgers::isGuaranteed)
                                .isPresent());
    }

    private PlanningResult withSemiSync(PlanningResult.Ready ready) {
        if (!needsSemiSync()) {
            return ready;
        }
        Step enable = new Step.SetSemiSync(primary, Step.SetSemiSync.Side.SOURCE, true);
        Stage stage = Stage.of(
                "Restore semi-sync on " + primary, ServerSteps.of(primary, ServerSteps.FailurePolicy.ABORT, enable));
        return new PlanningResult.Ready(Plan.of(stage).then(ready.plan()), ready.prediction());
    }

    private static Checked<Instance> refused(String reason) {
        return Checked.refused(RefusalCode.WRONG_STATE, reason);
    }
}
