package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.Drawback;
import io.quorate.model.health.Condition;
import java.util.List;
import java.util.Optional;

/**
 * A reason against promoting a replica.
 *
 * @param condition empty if the objection comes from a policy, or from a comparison with other servers
 */
public record Objection(String reason, Drawback drawback, Optional<Condition> condition) {

    Objection(String reason, Drawback drawback) {
        this(reason, drawback, Optional.empty());
    }

    public boolean isAbout(Condition... conditions) {
        return condition.filter(List.of(conditions)::contains).isPresent();
    }

    static Objection forbidden(String reason) {
        return new Objection(reason, Drawback.FORBIDDEN);
    }

    static Objection overridable(String reason) {
        return new Objection(reason, Drawback.NEEDS_OPERATOR);
    }

    /** Whether an operator can promote the replica anyway by naming it. */
    boolean isOverridable() {
        return drawback.isOverridable();
    }

    boolean preventsAutomaticPromotion() {
        return drawback.preventsAutomaticPromotion();
    }
}
