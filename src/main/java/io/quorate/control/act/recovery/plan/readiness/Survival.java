package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/**
 * What happens to a cluster's writes if several parts fail at the same moment.
 *
 * @param reason a clause for operators
 * @param remedy what would improve the outcome
 */
public record Survival(
        Loss loss, Outcome outcome, Optional<InstanceKey> successor, String reason, Optional<String> remedy) {

    /**
     * The parts that fail.
     *
     * @param dataCenter present if they are a whole data center
     * @param nodes the Quorate nodes that are not known to be elsewhere
     */
    public record Loss(Optional<String> dataCenter, List<InstanceKey> servers, List<String> nodes) {}

    public enum Outcome {
        /** Writes go on or resume, with every acknowledged commit. */
        AUTOMATIC,
        /** Writes stop until a server returns or an operator decides. */
        NEEDS_OPERATOR,
        /** Writes resume, but acknowledged commits may be missing. */
        LOSES_COMMITS
    }
}
