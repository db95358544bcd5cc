package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RelaxedSyncing;
import java.time.Duration;
import java.util.Optional;

/** Ends the {@link RelaxedSyncing} that a failover has left behind. */
final class SyncingRule {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private SyncingRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        InstanceKey key = facts.key();
        RelaxedSyncing record = facts.record().get(RelaxedSyncing.class).orElse(null);
        Observation observation = facts.latestValidObservation().orElse(null);
        if (record == null
                || observation == null
                || Claims.recoveryOn(facts.state(), key).isPresent()) {
            return Optional.empty();
        }
        ServerRepair removeTag = facts.removal(RelaxedSyncing.class);
        if (record.isInterruptedByRestart(observation)) {
            // The restart has restored the settings. An entry that lists a gap would be removed once that gap is
            // filled.
            boolean isMarked = facts.record()
                    .get(IncompleteData.class)
                    .filter(entry -> entry.cause() != IncompleteData.Cause.GAP
                            || entry.missing().isEmpty())
                    .isPresent();
            return Optional.of(
                    isMarked
                            ? removeTag
                            : new ServerRepair.Commit(RecordChange.put(
                                    key, facts.record(), IncompleteData.of(IncompleteData.Cause.UNSYNCED))));
        }
        return Optional.of(new ServerRepair.RunOperation(
                new Restore(key, record),
                RelaxedSyncing.TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        key + " syncs its commits again",
                        /* logsSuccessAsWarning= */ false,
                        "Cannot restore the syncing of " + key + " yet",
                        "Failed to restore the syncing of " + key + "; retrying"),
                Optional.of(removeTag)));
    }

    private record Restore(InstanceKey key, RelaxedSyncing record) implements SingleServerOperation {

        @Override
        public String name() {
            return "restore-syncing";
        }

        @Override
        public String describe() {
            return "let " + key + " sync its commits again";
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return planContext
                    .requireReachable(key)
                    .plan(server -> record.isInterruptedByRestart(
                                    planContext.member(key).orElseThrow().observation())
                            ? PlanningResult.Refusal.of(RefusalCode.TOPOLOGY_CHANGED, key + " has restarted")
                            : SingleServerPlans.ready(
                                    "Restore the syncing of " + key,
                                    key,
                                    new SettingStep.SetSyncing(key, record.original())));
        }
    }
}
