package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.model.Verdict;
import java.util.ArrayList;
import java.util.List;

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
    private final transient Verdict mayContinue;

    FailoverAborted(Undo undo, String reason) {
        this(undo, List.of(reason), Verdict.allowed());
    }

    FailoverAborted(Undo undo, Refusal refusal) {
        this(undo, reasonsFor(refusal), Verdict.allowed());
    }

    private FailoverAborted(Undo undo, List<String> reasons, Verdict mayContinue) {
        super(String.join("; ", reasons), null, false, false);
        this.undo = undo;
        this.reasons = reasons;
        this.mayContinue = mayContinue;
    }

    /**
     * For a failover that lost its leader lease or was cancelled. This node must not change servers any more, so
     * nothing is undone.
     */
    static FailoverAborted interrupted(String reason) {
        return new FailoverAborted(Undo.REPLICAS_ONLY, List.of("interrupted: " + reason), Verdict.refused(reason));
    }

    static void throwIfInterrupted(Verdict mayContinue) throws FailoverAborted {
        if (mayContinue instanceof Verdict.Objection objection) {
            throw interrupted(objection.reason());
        }
    }

    /** Continuing after the freeze would lose what the primary has committed since its return. */
    static FailoverAborted primaryIsBack(String evidence) {
        return new FailoverAborted(
                Undo.REPLICAS_ONLY,
                "the primary came back while the replicas' I/O threads were stopped: " + evidence
                        + "; restarting the I/O threads; no replica is promoted");
    }

    static void throwIfPrimaryIsBack(Verdict isStillDown) throws FailoverAborted {
        if (isStillDown instanceof Verdict.Objection evidence) {
            throw primaryIsBack(evidence.reason());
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

    /** Refuses after a lost lease or a cancellation. Allows the rollback if the failover itself decided to stop. */
    Verdict mayContinue() {
        return mayContinue;
    }
}
