package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.model.InstanceKey;
import java.util.Optional;

/**
 * An operator's request for a takeover.
 *
 * @param designatedTarget the new primary; empty to use the only replica, or to let the rules decide
 * @param mayChooseTarget whether the rules may choose among several replicas
 * @param startsOldPrimary whether to start replication on the old primary; otherwise it is repointed and left stopped
 */
public record TakeoverRequest(
        Optional<InstanceKey> designatedTarget, boolean mayChooseTarget, boolean startsOldPrimary) {}
