package io.quorate.service.port;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The port for replacing a primary that was not diagnosed as dead. Implementations must not block. */
public interface TakeoverCommands {

    /** For a node that monitors no servers; refuses every takeover. */
    TakeoverCommands NONE = command -> CompletableFuture.completedFuture(new Refused(
            List.of(Refusal.of(RefusalCode.UNKNOWN_SERVER, "this node runs as 'quorate kv' and monitors no servers"))));

    sealed interface TakeoverOutcome {}

    /** The takeover was refused for these reasons, and nothing was changed. */
    record Refused(List<Refusal> refusals) implements TakeoverOutcome {

        /** All reasons in one string. */
        public String message() {
            return String.join(" | ", refusals.stream().map(Refusal::message).toList());
        }
    }

    /** The plan of a dry run. Nothing was changed. */
    record Previewed(Preview preview) implements TakeoverOutcome {}

    /** The takeover has ended. Its steps are recorded in the recovery with this UID. */
    record Ended(String uid, RecoveryRecord.Result result) implements TakeoverOutcome {}

    /**
     * This node had to stop the takeover, for example because it lost leadership. The next leader handles the
     * unfinished takeover.
     */
    record Interrupted(String uid, String reason) implements TakeoverOutcome {}

    /** Completes when the takeover or forced failover has ended. */
    CompletionStage<TakeoverOutcome> run(TakeoverCommand command);
}
