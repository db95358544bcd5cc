package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.util.Optional;

/**
 * Sets {@code super_read_only} on a server whose rewind has been interrupted while it undid rows. The undo clears that variable,
 * and a node that dies meanwhile cannot set it again.
 */
final class InterruptedRewindRule {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private InterruptedRewindRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        InstanceKey key = facts.key();
        return facts.record()
                .get(PendingCopy.class)
                .filter(copy ->
                        copy.isRewind() && copy.phase() == PendingCopy.Phase.REWINDING && !facts.isInMaintenance())
                .flatMap(copy -> facts.reachableInstance(key))
                .filter(server -> !server.version().isMariaDb() && server.isReadOnly() && !server.isSuperReadOnly())
                .map(server -> new ServerRepair.RunOperation(
                        new Repair(key),
                        "interrupted rewind",
                        RETRY_DELAY,
                        new ServerRepair.LogMessages(
                                key + " has super_read_only again after an interrupted rewind",
                                /* logsSuccessAsWarning= */ false,
                                "super_read_only was not set on " + key,
                                "Failed to set super_read_only on " + key + "; retrying"),
                        Optional.empty()));
    }

    private record Repair(InstanceKey key) implements SingleServerOperation {
        @Override
        public String name() {
            return "read-only";
        }

        @Override
        public String describe() {
            return "set super_read_only on " + key;
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return planContext
                    .requireReachable(key)
                    .plan(server -> SingleServerPlans.ready(
                            "Protect " + key,
                            key,
                            new Step.SetReadOnly(key, true, /* superReadOnly= */ true, Step.STATEMENT_TIMEOUT)));
        }
    }
}
