package io.quorate.model.findings;

import io.quorate.model.InstanceKey;
import java.util.Optional;

/**
 * What an operator can do to resolve a finding.
 *
 * @param command the {@code quorate-client} command that performs the action, if there is one
 * @param failover the failover that the action starts, if it starts one
 * @param onlyExplains whether the action only leads to the evidence
 */
public record FindingAction(
        Kind kind, String description, Optional<String> command, Optional<Failover> failover, boolean onlyExplains) {

    public FindingAction(Kind kind, String description, Optional<String> command, Optional<Failover> failover) {
        this(kind, description, command, failover, /* onlyExplains= */ false);
    }

    public FindingAction withDescription(String text) {
        return new FindingAction(kind, text, command, failover, onlyExplains);
    }

    /** Selects the button that the web UI shows. */
    public enum Kind {
        ACKNOWLEDGE,
        RECOVER,
        ENABLE_RECOVERIES,
        END_DOWNTIME,
        REJOIN,
        REJOIN_ALL,
        EXPORT_TRANSACTIONS,
        START_REPLICATION,
        SET_READ_ONLY,
        SHOW_SERVER,
        SHOW_READINESS,
        SHOW_NODES,
        NONE
    }

    /** @param to the replica that would be promoted; empty if that is not known yet */
    public record Failover(InstanceKey from, Optional<InstanceKey> to) {}
}
