package io.quorate.control.diagnose.supervision.health;

import io.quorate.model.nodes.HealthProblem;
import java.util.Optional;

/** One health check of this node. */
@FunctionalInterface
public interface HealthCheck {

    /** Called once a second, by one thread. Must not block. */
    Optional<HealthProblem> tick();
}
