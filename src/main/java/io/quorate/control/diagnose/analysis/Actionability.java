package io.quorate.control.diagnose.analysis;

import io.quorate.model.RecoveryKind;
import java.time.Instant;
import java.util.Optional;

/**
 * The action that a diagnosis justifies, with the reason.
 *
 * @param recovery present exactly when the kind is {@link Kind#ACTIONABLE}
 * @param reason one sentence for operators
 * @param reviewAt when to analyze again, because the evidence may then be sufficient; empty if only a new observation
 *     can change the result
 */
public record Actionability(Kind kind, Optional<RecoveryKind> recovery, String reason, Optional<Instant> reviewAt) {

    public enum Kind {
        /** A recovery may start, if the operator's switches and filters allow it. */
        ACTIONABLE,
        /** The failure is recorded and the detection hooks run, but no recovery starts. */
        DETECTION_ONLY,
        /** No action, at least not yet. */
        NONE
    }

    static Actionability actionable(RecoveryKind recovery, String reason) {
        return new Actionability(Kind.ACTIONABLE, Optional.of(recovery), reason, Optional.empty());
    }

    static Actionability detectionOnly(String reason) {
        return new Actionability(Kind.DETECTION_ONLY, Optional.empty(), reason, Optional.empty());
    }

    static Actionability none(String reason) {
        return new Actionability(Kind.NONE, Optional.empty(), reason, Optional.empty());
    }

    static Actionability notYet(String reason, Instant reviewAt) {
        return new Actionability(Kind.NONE, Optional.empty(), reason, Optional.of(reviewAt));
    }
}
