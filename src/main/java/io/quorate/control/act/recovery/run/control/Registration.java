package io.quorate.control.act.recovery.run.control;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterDetection;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.consensus.statemachine.RecoveryChange.ReplaceRecovery;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.FailoverAllowance;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryOutcome.NotAttempted;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.DetectionRecord;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Commits a failure and the start of its recovery to the Raft log, which admits one recovery per cluster at a time. The
 * methods block, and throw if the commit fails.
 */
final class Registration {

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final RecoveryServices services;
    private final FailureSummary failure;

    Registration(RecoveryContext context) {
        this.context = context;
        this.request = context.request();
        this.services = context.services();
        this.failure = request.failure();
    }

    /**
     * Records the detection of the failure. Returns whether the failure is new, in which case the detection hooks must
     * run.
     */
    boolean recordDetection() {
        boolean isNew = services.commit(new RegisterDetection(
                        failure,
                        request.kind().isPresent(),
                        services.node(),
                        context.startedAt(),
                        context.policy().scope().detectionBlockPeriod()))
                .isDone();
        if (isNew) {
            context.record("detected " + failure.analysis() + " of " + failure.key() + ": " + failure.description());
            failure.evidence().forEach(context::record);
        }
        return isNew;
    }

    boolean isAllowed(RecoveryKind kind) {
        return Check.firstFailed(checks(kind)).isEmpty();
    }

    /**
     * Registers the recovery. Returns the refusal, or empty if the recovery is now running. A resumed recovery replaces
     * its predecessor atomically, unless that has ended.
     */
    Optional<NotAttempted> register() {
        if (request.kind().isEmpty()) {
            return Optional.of(new NotAttempted(
                    request.uid(),
                    context.policy().scope().isObserveOnly()
                            ? RecoveryGate.OBSERVE_ONLY.message()
                            : "there is no recovery procedure for " + failure.analysis()));
        }
        List<Check> checks =
                request.isTakeover() ? List.of() : checks(request.kind().get());
        Optional<String> objection =
                Check.firstFailed(checks).map(request.isForced() ? Check::describeWithRemedy : Check::message);
        if (objection.isPresent()) {
            return Optional.of(new NotAttempted(request.uid(), objection.get()));
        }
        Instant now = services.now();
        if (!request.isForced() && !request.isTakeover()) {
            endAllowedBlocks(request.kind().get(), now);
        }
        RegisterRecovery registration = new RegisterRecovery(
                request.uid(),
                request.kind().get(),
                failure,
                services.node(),
                context.lease().epoch(),
                request.isTakeover() ? 0 : detectionId(),
                request.isForced() || request.isTakeover(),
                now,
                context.policy().scope().recoveryBlockPeriod());
        Change change = request.predecessor()
                .filter(RecoveryRecord::isRunning)
                .<Change>map(interrupted -> new ReplaceRecovery(Abandonment.of(interrupted, now), registration))
                .orElse(registration);
        RefusalCode code = request.isTakeover() ? RefusalCode.RECOVERY_RUNNING : RefusalCode.WRONG_STATE;
        return services.commit(change)
                .fold(
                        id -> {
                            recordStart(id, checks);
                            return Optional.empty();
                        },
                        reason -> Optional.of(new NotAttempted(request.uid(), reason, code)));
    }

    /** The replicated state knows no policy, and would refuse the recovery for a block that the gate has let pass. */
    private void endAllowedBlocks(RecoveryKind kind, Instant now) {
        RecoveryHistory history = services.state().recoveries();
        FailoverAllowance allowance = new FailoverAllowance(
                context.policy().durability().failoversPerHour(),
                request.topology(),
                history.recoveries(),
                history.serverStatuses().all(),
                now);
        for (RecoveryRecord earlier : history.recoveries()) {
            if (earlier.isActiveAt(now)
                    && earlier.blocks(kind, failure.key(), failure.clusterName())
                    && allowance.endsBlockOf(earlier, failure.key())) {
                services.commit(new Acknowledge(
                        new Acknowledge.Scope(Acknowledge.Scope.Kind.UID, earlier.uid()),
                        "quorate",
                        "the cluster was whole and lossless again",
                        now));
            }
        }
    }

    private void recordStart(long id, List<Check> checks) {
        String noun = request.isTakeover() ? "takeover" : "recovery";
        context.record(noun + " " + id + " started on " + services.node()
                + (request.isTakeover() ? ": " + failure.description() : "")
                + request.predecessor()
                        .map(previousRecovery -> ", resuming " + noun + " " + previousRecovery.id()
                                + ", interrupted on " + previousRecovery.node())
                        .orElse(""));
        if (!request.isForced() && !request.isTakeover()) {
            context.record("checks passed: "
                    + checks.stream()
                            .filter(check -> !check.controllingSetting().isEmpty())
                            .map(Check::message)
                            .collect(Collectors.joining("; ")));
        }
    }

    /**
     * Runs the checks that decide whether the recovery may start. A resumed recovery ignores the interrupted recovery
     * (its predecessor) and the server statuses, because both would block it.
     */
    private List<Check> checks(RecoveryKind kind) {
        RecoveryHistory history = services.state().recoveries();
        Instant now = services.now();
        Optional<String> predecessor = request.predecessor().map(RecoveryRecord::uid);
        RecoveryGate.GateState state = new RecoveryGate.GateState(
                history.areRecoveriesDisabled(),
                history.recoveries().stream()
                        .filter(other -> !predecessor.equals(Optional.of(other.uid())))
                        .toList(),
                predecessor.isPresent() ? Map.of() : history.serverStatuses().byKey(),
                services.state()::intentOf);
        return RecoveryGate.checks(
                        failure,
                        Adjustment.startRule(kind, failure, request.topology(), context.policy(), now),
                        request.topology(),
                        state,
                        request.isForced(),
                        now)
                .stream()
                .filter(check -> !(check.gate() == Gate.DOWNTIME && isDowntimedByPredecessor(now)))
                .toList();
    }

    /** A failover begins that downtime with its first promotion, and may have had to choose another candidate since. */
    private boolean isDowntimedByPredecessor(Instant now) {
        return request.predecessor().isPresent()
                && request.topology().downtimeAt(now).isEmpty()
                && request.topology()
                        .member(failure.key())
                        .flatMap(server -> server.annotations().ownDowntimeAt(now))
                        .filter(Downtime::isLostInRecovery)
                        .isPresent();
    }

    /** The ID of the server's latest detection, or 0 if that detection has been purged. */
    private long detectionId() {
        return services.state().recoveries().detections().stream()
                .filter(detection -> detection.failure().key().equals(failure.key()))
                .mapToLong(DetectionRecord::id)
                .max()
                .orElse(0);
    }
}
