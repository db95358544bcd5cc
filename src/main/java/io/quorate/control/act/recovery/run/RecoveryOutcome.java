package io.quorate.control.act.recovery.run;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.RecoveryRecord;
import java.util.List;

/** The outcome of a {@link RecoveryRequest}, or of an operator's takeover command. */
public sealed interface RecoveryOutcome {

    /** The recovery's UID; empty if none was assigned. */
    String uid();

    /** No recovery was registered. The failure may still have been recorded, and its detection hooks may have run. */
    record NotAttempted(String uid, String reason, RefusalCode code) implements RecoveryOutcome {

        public NotAttempted(String uid, String reason) {
            this(uid, reason, RefusalCode.WRONG_STATE);
        }
    }

    /** The recovery has ended, successfully or not, and its result is recorded. */
    record Completed(String uid, RecoveryRecord.Result result) implements RecoveryOutcome {}

    /** This node lost its lease during the recovery. The next leader resumes the recovery. */
    record Interrupted(String uid, String reason) implements RecoveryOutcome {}

    /** A takeover command was refused for all these reasons, and changed nothing. */
    record Refused(List<Refusal> refusals) implements RecoveryOutcome {

        public Refused {
            refusals = List.copyOf(refusals);
        }

        public static Refused of(Refusal obstacle) {
            return new Refused(List.of(obstacle));
        }

        @Override
        public String uid() {
            return "";
        }
    }

    /** The plan produced by a dry run of a takeover command. Nothing was changed. */
    record Previewed(Preview preview) implements RecoveryOutcome {

        @Override
        public String uid() {
            return "";
        }
    }
}
