package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Ends a {@link PrimaryFailover} without a new primary, and names what is safe to undo. */
final class FailoverAborted extends Exception {

    private static final long serialVersionUID = 1L;

    /** The replicas always return to the intent. */
    enum Undo {
        REPLICAS_ONLY,
        /** Writes are also re-enabled on a running primary that the failover set read-only; see {@link LivePrimary}. */
        RESTORE_WRITES;

        boolean restoresWrites() {
            return this == RESTORE_WRITES;
        }
    }

    private final Undo undo;
    private final transient List<String> reasons;
    private final transient Optional<String> interruption;

    FailoverAborted(Undo undo, String reason) {
        this(undo, List.of(reason), Optional.empty());
    }

    FailoverAborted(Undo undo, Refusal refusal) {
        this(undo, reasonsFor(refusal), Optional.empty());
    }

    private FailoverAborted(Undo undo, List<String> reasons, Optional<String> interruption) {
        super(String.join("; ", reasons), null, false, false);
        this.undo = undo;
        this.reasons = reasons;
        this.interruption = interruption;
    }

    /**
     * For a failover that lost its leader lease or was cancelled. This node must not change servers any more, so
     * nothing is undone.
     */
    static FailoverAborted interrupted(String reason) {
        return new FailoverAborted(Undo.REPLICAS_ONLY, List.of("interrupted: " + reason), Optional.of(reason));
    }

    static void throwIfInterrupted(Optional<String> reason) throws FailoverAborted {
        if (reason.isPresent()) {
            throw interrupted(reason.get());
        }
    }

    /** Continuing after the freeze would lose what the primary has committed since its return. */
    static FailoverAborted primaryIsBack(String evidence) {
        return new FailoverAborted(
                Undo.REPLICAS_ONLY,
                "the primary came back while the replicas' I/O threads were stopped: " + evidence
                        + "; restarting the I/O threads; no replica is promoted");
    }

    static void throwIfPrimaryIsBack(Optional<String> evidence) throws FailoverAborted {
        if (evidence.isPresent()) {
            throw primaryIsBack(evidence.get());
        }
    }

    /** The errors that a refusal adds to the recovery's result. */
    static List<String> reasonsFor(Refusal refusal) {
        List<String> reasons = new ArrayList<>(refusal.reasons());
        refusal.remedy().ifPresent(reasons::add);
        reasons.add("no replica is promoted");
        return reasons;
    }

    Undo undo() {
        return undo;
    }

    List<String> reasons() {
        return reasons;
    }

    /** Why the failover was interrupted (lost lease or cancellation); empty if the failover itself decided to stop. */
    Optional<String> interruption() {
        return interruption;
    }
}
