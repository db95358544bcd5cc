package io.quorate.health.readiness;

import io.quorate.control.act.recovery.plan.readiness.Defect;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.ServiceHealth;
import java.util.Optional;

/** Marks clusters as not ready while the leader has a health problem that prevents failovers. */
final class LeaderHealth {

    private LeaderHealth() {}

    static Optional<Defect> defect(ServiceHealth health) {
        return health.leader()
                .flatMap(leader -> leader.knownProblems().stream()
                        .filter(HealthProblem::preventsFailover)
                        .findFirst()
                        .map(problem -> new Defect(
                                "the leader " + leader.id() + " fails the health check " + problem.describe(),
                                "repair or restart the node " + leader.id())));
    }

    static Readiness applyTo(Optional<Defect> defect, Readiness readiness) {
        if (defect.isEmpty() || readiness.state() != Readiness.State.READY) {
            return readiness;
        }
        return new Readiness(
                readiness.topology(),
                readiness.alias(),
                Readiness.State.NOT_READY,
                readiness.primaryForecast(),
                readiness.sourceForecasts(),
                readiness.warnings(),
                readiness.risk(),
                readiness.maxLoss(),
                readiness.stallPolicy(),
                defect);
    }
}
