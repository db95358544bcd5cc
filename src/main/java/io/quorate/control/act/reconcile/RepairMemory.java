package io.quorate.control.act.reconcile;

import java.util.Optional;

/**
 * What this node remembers about one server between repairs. Losing this state is safe: at worst a message or an
 * attempt is repeated. The fields need no lock, because each is used by only one repair at a time.
 */
final class RepairMemory {

    /** Whether the recovery's timeline already says that the fence cannot be enforced. */
    boolean isFenceFailureRecorded;

    final RejoinAction.Attempts rejoins = new RejoinAction.Attempts();

    Optional<ConvergenceAction> convergence = Optional.empty();
}
