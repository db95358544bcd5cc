package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.recovery.plan.adjustment.ReadOnlyUndo;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PendingUndo;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Carries out a primary's {@link PendingUndo} once the servers answer again: restores its writes, or resumes the recovery. */
final class UndoRules {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** A server that resumes can answer a probe before it runs the statement that the recovery gave up on. */
    private static final Duration LATE_STATEMENT_PERIOD = Duration.ofSeconds(2);

    /** Limited, because each resumption runs hooks. */
    private static final int MAX_RESUMPTIONS = 3;

    private final ServerFacts facts;
    private final PendingUndo undo;
    private final InstanceKey primary;
    private final List<RecoveryRecord> attempts;
    private final ServerRepair removeTag;

    private UndoRules(ServerFacts facts, PendingUndo undo, InstanceKey primary) {
        this.facts = facts;
        this.undo = undo;
        this.primary = primary;
        this.attempts = facts.state().recoveries().endedAttemptsSince(primary, undo.recoveryId());
        this.removeTag = new ServerRepair.RemoveTag(facts.key(), PendingUndo.TAG);
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.tag(PendingUndo.TAG).flatMap(PendingUndo::parse).flatMap(undo -> {
            InstanceKey primary = facts.state()
                    .recoveries()
                    .byUidOrNumber(Long.toString(undo.recoveryId()))
                    .map(recovery -> recovery.failure().key())
                    .orElse(facts.key());
            return primary.equals(facts.key()) ? new UndoRules(facts, undo, primary).nextRepair() : Optional.empty();
        });
    }

    private Optional<ServerRepair> nextRepair() {
        if (Claims.recoveryOn(facts.state(), primary).isPresent()) {
            return Optional.empty();
        }
        if (attempts.isEmpty() || isSuperseded() || (isGivenUp() && !isTargetInDoubt())) {
            return Optional.of(removeTag);
        }
        return probedSinceLastAttempt(facts.key()).flatMap(this::nextRepair);
    }

    private boolean isSuperseded() {
        return facts.statuses().isFenced(primary)
                || attempts.stream().anyMatch(attempt -> attempt.successor().isPresent());
    }

    private boolean isGivenUp() {
        long takeovers = attempts.stream()
                .filter(attempt -> attempt.isPlanned() && !attempt.wasAbandoned())
                .count();
        return takeovers > MAX_RESUMPTIONS
                || !facts.now().isBefore(attempts.get(0).ended().orElseThrow().plus(PendingUndo.TIME_LIMIT));
    }

    /**
     * Whether the target of a takeover has not answered since. The tag then outlasts the undo, because it keeps
     * {@code RecoverNonWriteableMaster} from making a second server writable.
     */
    private boolean isTargetInDoubt() {
        return attempts.stream()
                .filter(RecoveryRecord::isPlanned)
                .flatMap(takeover -> candidateOf(takeover).stream())
                .filter(target -> facts.state().fleet().known().contains(target))
                .anyMatch(target -> probedSinceLastAttempt(target).isEmpty());
    }

    private Optional<ServerRepair> nextRepair(Instance server) {
        boolean hasPrimaryRestarted =
                Restarts.mayHaveStartedAfter(facts.latestValidObservation().orElseThrow(), undo.since());
        if (hasPrimaryRestarted && !isTargetInDoubt()) {
            return Optional.of(removeTag);
        }
        if (server.isReplica() || (!server.isReadOnly() && !facts.statuses().isFenced(facts.key()))) {
            return Optional.of(new ServerRepair.AfterGracePeriod(undo.toTag(), LATE_STATEMENT_PERIOD, removeTag));
        }
        if (hasPrimaryRestarted || isGivenUp() || facts.areRecoveriesDisabled() || !server.isReadOnly()) {
            return Optional.empty();
        }
        return restoreWrites();
    }

    private Optional<ServerRepair> restoreWrites() {
        ReadOnlyUndo planner =
                ReadOnlyUndo.of(primary, undo, attempts, facts.statuses().findByPrimary(primary));
        if (!isAvailable(primary) || !planner.candidates().stream().allMatch(this::isAvailable)) {
            return Optional.empty();
        }
        Topology servers =
                Compatibility.merge(ClusterScope.clustersOf(planner.namedServers(), facts.clusters()::topologyOf));
        PlanContext planContext =
                new PlanContext(servers, facts.policy(servers).otherFailures().operationPolicy(), facts.now());
        List<RecoveryRecord> promotions = attempts.stream()
                .filter(attempt -> candidateOf(attempt).isPresent())
                .toList();
        if (!promotions.isEmpty()
                && promotions.stream().allMatch(RecoveryRecord::isPlanned)
                && planner.candidates().size() == 1) {
            // Unlike a failover, a takeover has also moved replicas and scheduled events, and its target may be in use.
            return planner.checkResumption(planner.candidates().get(0), planContext)
                            .isEmpty()
                    ? Optional.of(new ServerRepair.ResumeRecovery(promotions.get(0), RETRY_DELAY))
                    : Optional.empty();
        }
        return planner.plan(planContext)
                .fold(
                        ready -> Optional.of(run(new RestoreWrites(planner), "Made " + primary + " writable again")),
                        refusal -> completeFailover(planner, promotions, planContext));
    }

    /** A candidate that has taken writes rules out the undo. The fence shows that no operator has decided about it. */
    private Optional<ServerRepair> completeFailover(
            ReadOnlyUndo planner, List<RecoveryRecord> promotions, PlanContext planContext) {
        boolean mayComplete = !promotions.isEmpty()
                && promotions.stream().noneMatch(RecoveryRecord::isPlanned)
                && attempts.stream().filter(attempt -> !attempt.wasAbandoned()).count() <= MAX_RESUMPTIONS
                && planner.candidates().size() == 1
                && facts.statuses().isFenced(planner.candidates().get(0))
                && planner.checkCompletion(planner.candidates().get(0), planContext)
                        .isEmpty();
        return mayComplete
                ? Optional.of(new ServerRepair.ResumeRecovery(promotions.get(promotions.size() - 1), RETRY_DELAY))
                : Optional.empty();
    }

    private ServerRepair run(Operation operation, String result) {
        String message = result + " after a failed promotion in recovery " + undo.recoveryId();
        return new ServerRepair.RunOperation(
                operation,
                PendingUndo.TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        message,
                        /* logsSuccessAsWarning= */ true,
                        "Cannot " + operation.describe() + " yet",
                        "Failed to " + operation.describe() + "; retrying"),
                Optional.of(new ServerRepair.FinishUndo(facts.key(), message)));
    }

    private boolean isAvailable(InstanceKey server) {
        return probedSinceLastAttempt(server).isPresent()
                && facts.clusters().topologyOf(server).isPresent()
                && !ServerFacts.isInMaintenance(facts.state(), server, facts.now())
                && !facts.hasDowntimeSince(server, undo.since());
    }

    private Optional<Instance> probedSinceLastAttempt(InstanceKey server) {
        return facts.probedSince(
                server, attempts.get(attempts.size() - 1).ended().orElseThrow());
    }

    private static Optional<InstanceKey> candidateOf(RecoveryRecord attempt) {
        return attempt.intent().flatMap(RecoveryRecord.RecoveryIntent::successor);
    }

    private record RestoreWrites(ReadOnlyUndo planner) implements Operation {

        @Override
        public String name() {
            return new SwitchReadOnly(planner.primary(), /* readOnly= */ false).name();
        }

        @Override
        public String describe() {
            return "make " + planner.primary() + " writable again";
        }

        @Override
        public List<InstanceKey> namedServers() {
            return planner.namedServers();
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return planner.scope(knownTopology);
        }

        @Override
        public Optional<WriteRequirements> writeRequirements(Topology probedTopology) {
            return Optional.of(planner.requirements(probedTopology));
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return planner.plan(planContext);
        }
    }
}
