package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.List;

/**
 * Steps that run in order on one server. The first failure ends the sequence.
 *
 * @param failurePolicy how a failure affects the rest of the plan
 * @param rollback the steps that restore the server after a failure. Each is attempted even if the previous one failed.
 *     None run if this node may no longer change the server.
 */
public record ServerSteps(InstanceKey key, FailurePolicy failurePolicy, List<Step> steps, List<Step> rollback) {

    /** How a failed step affects the rest of the plan. */
    public enum FailurePolicy {
        /** No further stage starts. The other servers of the current stage finish their steps. */
        ABORT,
        /** The server is reported as a lost replica, which could not be moved, and the plan continues. */
        MARK_LOST,
        /** The failure is reported, and the plan continues. */
        REPORT_ONLY
    }

    public ServerSteps {
        steps = List.copyOf(steps);
        rollback = List.copyOf(rollback);
        steps.forEach(step -> requireSameServer(key, step));
        rollback.forEach(step -> requireSameServer(key, step));
    }

    /** Creates steps without a rollback. */
    public ServerSteps(InstanceKey key, FailurePolicy failurePolicy, List<Step> steps) {
        this(key, failurePolicy, steps, List.of());
    }

    private static void requireSameServer(InstanceKey key, Step step) {
        if (!step.key().equals(key)) {
            throw new IllegalArgumentException("the steps for " + key + " include a step for " + step.key());
        }
    }

    public static ServerSteps of(InstanceKey key, FailurePolicy failurePolicy, Step... steps) {
        return new ServerSteps(key, failurePolicy, List.of(steps));
    }
}
