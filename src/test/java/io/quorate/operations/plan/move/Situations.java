package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Situation;
import io.quorate.recovery.plan.FailoverRanking;

/** Planning in a drawn topology. */
final class Situations {

    private Situations() {}

    static InstanceKey key(String name) {
        return Topologies.key(name);
    }

    static Situation of(String drawing) {
        return new Situation(
                Topologies.parse(drawing),
                OperationPolicy.DEFAULTS.rankingBy(FailoverRanking.of(OperationPolicy.DEFAULTS)),
                Topologies.NOW);
    }

    static Planned plan(Operation operation, String drawing) {
        return operation.plan(of(drawing));
    }

    /** The plan as a dry run prints it. */
    static String planned(Operation operation, String drawing) {
        return ready(operation, drawing).plan().toString();
    }

    static Planned.Ready ready(Operation operation, String drawing) {
        return plan(operation, drawing).fold(ready -> ready, refusal -> {
            throw new AssertionError("refused: " + refusal.sentence());
        });
    }

    /** Code and reason of a refusal. */
    static String refusal(Operation operation, String drawing) {
        return plan(operation, drawing)
                .fold(
                        ready -> {
                            throw new AssertionError("planned:\n" + ready.plan());
                        },
                        refusal -> refusal.code().word() + ": " + refusal.reason());
    }
}
