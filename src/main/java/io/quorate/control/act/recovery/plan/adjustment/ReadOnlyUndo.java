package io.quorate.control.act.recovery.plan.adjustment;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.PendingUndo;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Restarts;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a primary writable again that a failover or takeover has set read-only without replacing it. Requires evidence
 * that no candidate takes writes or has taken any.
 *
 * @param candidates the servers that may have been made writable
 * @param formerReplicas an operator may have promoted one of these, which is then no longer in the primary's topology
 * @param mayWriteWithSource whether a candidate may have become writable before its source was removed, as in a takeover
 */
public record ReadOnlyUndo(
        InstanceKey primary,
        PendingUndo undo,
        List<InstanceKey> candidates,
        List<InstanceKey> formerReplicas,
        boolean mayWriteWithSource) {

    /**
     * @param attempts the ended failovers and takeovers of the primary since it was set read-only
     * @param statuses the server statuses that name the primary. An intent names only the last candidate, and the
     *     earlier ones are fenced if they may be writable
     */
    public static ReadOnlyUndo of(
            InstanceKey primary, PendingUndo undo, List<RecoveryRecord> attempts, Stream<ServerStatus> statuses) {
        Stream<InstanceKey> lastCandidates =
                attempts.stream().flatMap(attempt -> attempt.intent().flatMap(RecoveryIntent::successor).stream());
        Stream<InstanceKey> fencedCandidates = statuses.filter(status ->
                        status.role() == ServerStatus.Role.CANDIDATE && status.recoveryId() >= undo.recoveryId())
                .map(ServerStatus::key);
        return new ReadOnlyUndo(
                primary,
                undo,
                Stream.concat(lastCandidates, fencedCandidates).distinct().toList(),
                attempts.stream()
                        .flatMap(attempt -> attempt.failure().replicas().stream())
                        .distinct()
                        .toList(),
                attempts.stream().anyMatch(attempt -> attempt.kind() != RecoveryKind.PRIMARY));
    }

    public ReadOnlyUndo withFurtherCandidates(Collection<InstanceKey> servers) {
        return new ReadOnlyUndo(
                primary,
                undo,
                Stream.concat(candidates.stream(), servers.stream()).distinct().toList(),
                formerReplicas,
                mayWriteWithSource);
    }

    /** Tells the operator what Quorate is waiting for. */
    public static String describeWait(InstanceKey primary) {
        return "Quorate keeps checking for " + PendingUndo.TIME_LIMIT.toMinutes() + " minutes, and restores writes once"
                + " the servers' answers show that to be safe. To choose the primary yourself, run set-read-only on "
                + primary + " to end these checks, compare the servers, and run set-writeable on one of them";
    }

    public List<InstanceKey> namedServers() {
        return Stream.of(List.of(primary), candidates, formerReplicas)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Locks the candidates too, so that no other operation makes one of them writable meanwhile. */
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(
                        Stream.concat(Stream.of(primary), candidates.stream()).toList())
                .alsoProbing(knownTopology.members().stream()
                        .filter(Member::isLastCheckValid)
                        .map(Member::key)
                        .toList());
    }

    public WriteRequirements requirements(Topology probedTopology) {
        return WriteRequirements.asProbed(probedTopology, primary)
                .notRestartedSince(undo.since())
                .withOtherWriters(candidates, WriteRequirements.Proof.READ_ONLY);
    }

    public PlanningResult plan(PlanContext planContext) {
        return requireUnchangedPrimary(planContext)
                .check(server -> Stream.concat(candidates.stream(), otherRoots(planContext))
                        .flatMap(key -> checkUnused(key, server, planContext).stream())
                        .findFirst())
                .plan(server -> new WritabilityAdjustment(primary, undo.needsSemiSync())
                        .plan(planContext)
                        .fold(this::withSemiSync, refusal -> refusal));
    }

    /**
     * Why a takeover that has ended may be neither completed nor rolled back now. It may be completed if its target is
     * writable or has restarted with transactions of its own, the target has all the primary's transactions, and no third server has left the topology.
     */
    public Optional<Refusal> checkResumption(InstanceKey target, PlanContext planContext) {
        Checked<Instance> checkedTarget = planContext.requireReachable(target);
        boolean hasRestartedAhead = checkedTarget
                .value()
                .filter(server -> checkNotRestarted(target, planContext).isPresent()
                        && checkTakesNoWrites(server).isEmpty())
                .flatMap(server -> planContext
                        .requireReachable(primary)
                        .value()
                        .filter(old -> checkHasAllOf(old, server).isPresent()))
                .isPresent();
        if (!hasRestartedAhead
                && checkedTarget.value().filter(server -> !server.isReadOnly()).isEmpty()) {
            return checkedTarget
                    .check(server -> refuseUnless(
                            server.upstream().equals(Optional.of(primary)),
                            target + " no longer replicates from " + primary))
                    .plan(server -> plan(planContext))
                    .fold(ready -> Optional.empty(), Optional::of);
        }
        Instance newPrimary = checkedTarget.value().orElseThrow();
        return requireUnchangedPrimary(planContext)
                .check(server -> checkHasAllOf(newPrimary, server))
                .check(server -> refuseUnless(
                        otherRoots(planContext).allMatch(target::equals)
                                && newPrimary.upstream().orElse(primary).equals(primary),
                        "the roles of the servers have changed since the takeover"))
                .check(server -> hasRestartedAhead ? Optional.empty() : checkNotRestarted(target, planContext))
                .refusal();
    }

    /**
     * Why a failover that has ended may not be completed now. It may be if its candidate has all of the primary's transactions
     * and further ones, neither server takes writes, and no third server has left the topology. The resumed failover
     * judges a restart of the candidate.
     */
    public Optional<Refusal> checkCompletion(InstanceKey candidate, PlanContext planContext) {
        return requireUnchangedPrimary(planContext)
                .check(ReadOnlyUndo::checkTakesNoWrites)
                .check(server -> planContext
                        .requireReachable(candidate)
                        .check(successor -> refuseUnless(
                                !successor.isReplica()
                                        && otherRoots(planContext).allMatch(candidate::equals),
                                "the roles of the servers have changed since the failover"))
                        .check(ReadOnlyUndo::checkTakesNoWrites)
                        .check(successor -> checkHasAllOf(successor, server))
                        .check(successor -> refuseUnless(
                                !hasAll(server, successor.gtid().executed()), candidate + " has taken no writes"))
                        .refusal())
                .refusal();
    }

    private static Optional<Refusal> checkTakesNoWrites(Instance server) {
        // A commit that waits for semi-sync is not among the executed GTIDs yet.
        return refuseUnless(server.isReadOnly(), server.key() + " is writable")
                .or(() -> refuseUnless(
                        server.semiSync().waitingCommits() == 0, server.key() + " has unfinished commits"));
    }

    /** A former replica that has no source may have been promoted by an operator, even if it is read-only now. */
    private Stream<InstanceKey> otherRoots(PlanContext planContext) {
        return planContext.topology().roots().stream()
                .filter(root ->
                        root.instance().filter(server -> !server.isReplica()).isPresent())
                .map(Member::key)
                .filter(key -> !key.equals(primary));
    }

    private Checked<Instance> requireUnchangedPrimary(PlanContext planContext) {
        return planContext
                .requireReachable(primary)
                .check(server -> refuseUnless(!server.isReplica(), primary + " is a replica"))
                .check(server -> checkNotRestarted(primary, planContext));
    }

    private Optional<Refusal> checkNotRestarted(InstanceKey key, PlanContext planContext) {
        return refuseUnless(
                !Restarts.mayHaveStartedAfter(
                        planContext.member(key).orElseThrow().observation(), undo.since()),
                key + " has restarted");
    }

    /** The candidate's replicas may hold commits that the candidate has lost in a restart. */
    private Optional<Refusal> checkUnused(InstanceKey candidate, Instance primary, PlanContext planContext) {
        return planContext
                .requireReachable(candidate)
                .check(ReadOnlyUndo::checkTakesNoWrites)
                .check(server -> isUnpromotedReplica(server) ? Optional.empty() : checkHasAllOf(primary, server))
                .check(server -> isUnpromotedReplica(server)
                        ? Optional.empty()
                        : planContext.replicasOf(candidate).stream()
                                .flatMap(
                                        replica -> replica.instance().flatMap(LostTransactions::receivedGtids).stream())
                                .map(received -> UnreplicatedTransactions.writtenBy(
                                        received, server.serverUuid(), server.serverId()))
                                .flatMap(written -> refuseUnless(
                                        written.isEmpty() || hasAll(primary, Optional.of(written)),
                                        "a replica has transactions of " + candidate + " that " + primary.key()
                                                + " lacks")
                                        .stream())
                                .findFirst())
                .refusal();
    }

    /** A failover removes its candidate's source first, so any extra transactions of this server are older errant ones. */
    private boolean isUnpromotedReplica(Instance candidate) {
        return !mayWriteWithSource
                && candidate
                        .channel()
                        .filter(channel -> channel.source().equals(primary))
                        .isPresent();
    }

    private static Optional<Refusal> checkHasAllOf(Instance server, Instance other) {
        return refuseUnless(
                (other.version().isMariaDb() || other.gtid().supportsOracleGtid())
                        && hasAll(server, other.gtid().executed()),
                other.key() + " may have transactions that " + server.key() + " lacks");
    }

    private static boolean hasAll(Instance server, Optional<GtidSet> transactions) {
        return server.gtid()
                .executed()
                .flatMap(executed -> transactions.map(wanted -> UnreplicatedTransactions.of(wanted, executed)))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    private PlanningResult withSemiSync(PlanningResult.Ready ready) {
        if (!undo.needsSemiSync()) {
            return ready;
        }
        Step enable = new Step.SetSemiSync(primary, Step.SetSemiSync.Side.SOURCE, true);
        Stage stage = Stage.of(
                "Restore semi-sync on " + primary, ServerSteps.of(primary, ServerSteps.FailurePolicy.ABORT, enable));
        return new PlanningResult.Ready(Plan.of(stage).then(ready.plan()), ready.prediction());
    }

    private static Optional<Refusal> refuseUnless(boolean condition, String reason) {
        return condition ? Optional.empty() : Optional.of(Refusal.of(RefusalCode.WRONG_STATE, reason));
    }
}
