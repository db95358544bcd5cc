package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.util.Optional;

/** Sets {@code super_read_only} again after work that has cleared it was interrupted. */
final class SuperReadOnlyRule {

    /** Gives a step that is still running time to set the variable itself. */
    private static final Duration RESTORE_DELAY = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private SuperReadOnlyRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        InstanceKey key = facts.key();
        Optional<PendingCopy.Phase> phase =
                facts.record().get(PendingCopy.class).map(PendingCopy::phase);
        boolean isRecorded = facts.record().has(ClearedSuperReadOnly.class);
        // The last release stores no entry when it rewinds a server.
        if (!isRecorded && !phase.equals(Optional.of(PendingCopy.Phase.REWINDING))) {
            return Optional.empty();
        }
        // A clone goes on after its leader's crash, and would fail with the variable set.
        boolean mayBeCloning = phase.filter(
                        now -> now == PendingCopy.Phase.CLONING || now == PendingCopy.Phase.RESTARTING)
                .isPresent();
        if (mayBeCloning
                || facts.isInMaintenance()
                || Claims.recoveryOn(facts.state(), key).isPresent()) {
            return Optional.empty();
        }
        if (!isRecorded) {
            return facts.reachableInstance(key)
                    .filter(server -> !server.version().isMariaDb() && isCleared(server))
                    .map(_ -> restore(key));
        }
        return facts.probedSince(
                        key, facts.firstSeenAt(ClearedSuperReadOnly.class).plus(RESTORE_DELAY))
                .map(server -> isCleared(server) ? restore(key) : facts.removal(ClearedSuperReadOnly.class));
    }

    private static boolean isCleared(Instance server) {
        return server.isReadOnly() && !server.isSuperReadOnly();
    }

    private static ServerRepair restore(InstanceKey key) {
        return new ServerRepair.RunOperation(
                new Restore(key),
                ClearedSuperReadOnly.TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        key + " has super_read_only again",
                        /* logsSuccessAsWarning= */ false,
                        "super_read_only was not set on " + key,
                        "Failed to set super_read_only on " + key + "; retrying"),
                Optional.empty());
    }

    private record Restore(InstanceKey key) implements SingleServerOperation {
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
                    .plan(_ ->
                            SingleServerPlans.ready("Protect " + key, key, new SettingStep.RestoreSuperReadOnly(key)));
        }
    }
}
