package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.DestructiveStep;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.gtid.ForgetErrant;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.control.act.operations.plan.provision.ResumedCopy.RepeatCopy;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.PendingCopy;
import java.util.Optional;

/**
 * The destructive step of a plan, and the request that it belongs to.
 *
 * @param isReviewed whether the request is a dry run, or names the plan of one
 */
public record Erasure(Operation operation, DestructiveStep step, boolean isReviewed) {

    public Erasure(Operation operation, DestructiveStep step) {
        this(operation, step, /* isReviewed= */ false);
    }

    /** Empty if the plan deletes nothing. */
    public static Optional<Erasure> in(Operation operation, Plan plan) {
        return plan.steps().stream()
                .filter(DestructiveStep.class::isInstance)
                .map(step -> new Erasure(operation, (DestructiveStep) step))
                .reduce((first, second) -> {
                    throw new IllegalArgumentException("a plan may have only one destructive step");
                });
    }

    public Erasure reviewed() {
        return new Erasure(operation, step, /* isReviewed= */ true);
    }

    public InstanceKey server() {
        return step.key();
    }

    /** Present if data is replaced or rewound. Otherwise only binary logs are deleted. */
    public Optional<Provisioning> copy() {
        return step instanceof CloneStep.ReplaceData || isRewind()
                ? Optional.of((Provisioning) operation)
                : Optional.empty();
    }

    public Optional<InstanceKey> donor() {
        return step instanceof CloneStep.ReplaceData replace ? Optional.of(replace.donor()) : Optional.empty();
    }

    public boolean isRewind() {
        return step instanceof RewindStep;
    }

    /** Whether this is a copy that the policy allows only with the proof of a rewind. */
    public boolean replacesRewind() {
        return options().filter(CopyOptions::replacesRewind).isPresent();
    }

    public boolean isOrReplacesRewind() {
        return isRewind() || replacesRewind();
    }

    public boolean usesHooks() {
        return step instanceof CloneStep.RunCopyHooks;
    }

    /** A purge keeps the data, the GTID set and the newest binary logs, so the server stays in use. */
    public boolean isPurge() {
        return step instanceof BinlogStep.PurgeBinaryLogs;
    }

    /** The record of the interrupted copy that this one starts again. */
    public Optional<PendingCopy> earlierAttempt() {
        return operation instanceof RepeatCopy repeat ? Optional.of(repeat.copy()) : Optional.empty();
    }

    /** Whether the cluster's policy starts a new copy, which no operator has seen. */
    public boolean needsProofOfFailure() {
        return options().filter(CopyOptions::isAutomatic).isPresent()
                && earlierAttempt().isEmpty();
    }

    /** Whether the request is only for a server without databases. */
    public boolean needsEmptyServer() {
        return options().filter(options -> !options.mayErase()).isPresent();
    }

    /** Whether the erasure is refused without a complete export. A purge keeps the rows and their GTIDs. */
    public boolean needsExport() {
        return operation instanceof ForgetErrant reset
                ? !reset.isExportOptional()
                : options().filter(options -> !options.isExportOptional()).isPresent();
    }

    private Optional<CopyOptions> options() {
        return copy().map(Provisioning::options);
    }
}
