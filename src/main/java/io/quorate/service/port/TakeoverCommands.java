package io.quorate.service.port;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.Preview;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.readmodel.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The port for replacing a primary that was not diagnosed as dead. Implementations must not block. */
public interface TakeoverCommands {

    /** For a node that monitors no servers; refuses every takeover. */
    TakeoverCommands NONE = new TakeoverCommands() {
        @Override
        public CompletionStage<TakeoverOutcome> takeOver(PlannedRequest plannedRequest) {
            return refused();
        }

        @Override
        public CompletionStage<TakeoverOutcome> force(ForcedRequest forcedRequest) {
            return refused();
        }

        private CompletionStage<TakeoverOutcome> refused() {
            return CompletableFuture.completedFuture(new Refused(List.of(
                    Refusal.of(RefusalCode.UNKNOWN_SERVER, "this node runs as 'quorate kv' and monitors no servers"))));
        }
    };

    /**
     * A graceful takeover.
     *
     * @param designated the replica to promote; if empty, the primary's only replica is promoted, or Quorate chooses
     *     a replica (see {@code mayChooseSuccessor})
     * @param mayChooseSuccessor whether the successor may be chosen automatically among several replicas
     * @param startsReplicationOnOldPrimary whether to start replication on the old primary afterwards
     * @param planId the plan ID from a dry run; the takeover runs only if the plan is unchanged
     */
    record PlannedRequest(
            ClusterView cluster,
            Optional<InstanceKey> designated,
            boolean mayChooseSuccessor,
            boolean startsReplicationOnOldPrimary,
            boolean isDryRun,
            Optional<String> planId) {}

    /**
     * A failover that treats the primary as dead.
     *
     * @param command the command name that hooks receive: {@code force-master-failover} or
     *     {@code force-master-takeover}. A dry run may also use {@code recover}
     * @param planId the plan ID from a dry run; the failover runs only if the plan is unchanged
     */
    record ForcedRequest(
            ClusterView cluster,
            Optional<InstanceKey> designated,
            String command,
            boolean isDryRun,
            Optional<String> planId) {}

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

    /** Completes when the takeover has ended. */
    CompletionStage<TakeoverOutcome> takeOver(PlannedRequest plannedRequest);

    /** Completes when the failover has ended. */
    CompletionStage<TakeoverOutcome> force(ForcedRequest forcedRequest);
}
