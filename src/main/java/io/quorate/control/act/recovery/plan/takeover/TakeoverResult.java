package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import java.util.List;
import java.util.function.Function;

/** A takeover plan, or all obstacles to the takeover. */
public sealed interface TakeoverResult permits TakeoverPlan, TakeoverResult.Obstacles {

    <T> T fold(Function<TakeoverPlan, T> plan, Function<Obstacles, T> obstacles);

    /** The takeover is refused, and no server was changed. */
    record Obstacles(List<Refusal> refusals) implements TakeoverResult {

        public Obstacles {
            refusals = List.copyOf(refusals);
        }

        @Override
        public <T> T fold(Function<TakeoverPlan, T> plan, Function<Obstacles, T> obstacles) {
            return obstacles.apply(this);
        }
    }
}
