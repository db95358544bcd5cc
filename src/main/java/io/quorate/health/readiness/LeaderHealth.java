package io.quorate.health.readiness;

import io.quorate.control.act.recovery.plan.readiness.Defect;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.Optional;

/** Marks clusters as not ready while the leader could not run a failover, or a node could not start again. */
final class LeaderHealth {

    private LeaderHealth() {}

    static Optional<Defect> defect(ServiceHealth health) {
        return health.leader()
                .flatMap(leader -> leader.knownProblems().stream()
                        .filter(HealthProblem::preventsFailover)
                        .findFirst()
                        .map(problem -> new Defect(
                                "the leader " + leader.id() + " fails the health check " + problem.describe(),
                                "repair or restart the node " + leader.id())))
                .or(() -> health.members().stream()
                        .filter(MemberHealth::isActive)
                        .flatMap(node -> node.knownProblems().stream()
                                .filter(LeaderHealth::preventsRestart)
                                .map(problem -> new Defect(
                                        "the node " + node.id() + " would not work after a restart: "
                                                + problem.describe(),
                                        "correct the files of " + node.id() + " before it restarts")))
                        .findFirst());
    }

    private static boolean preventsRestart(HealthProblem problem) {
        return problem.code() == HealthProblem.Code.RELOAD_FAILED
                || problem.code() == HealthProblem.Code.CERTIFICATE_EXPIRED;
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
