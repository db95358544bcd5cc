package io.quorate.supervision.health;

import io.quorate.model.nodes.HealthProblem;
import java.util.Optional;

/** One check of a node's abilities. */
@FunctionalInterface
public interface HealthCheck {

    /** Called once a second, by one thread. Must not block. */
    Optional<HealthProblem> tick();
}
