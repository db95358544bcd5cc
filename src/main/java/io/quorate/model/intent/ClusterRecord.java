package io.quorate.model.intent;

import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerRecord;
import io.quorate.model.ServerStatus;
import java.util.List;
import java.util.Optional;

/**
 * What Quorate has recorded about one cluster. The write gate and the choice of a primary decide from this value and from
 * probes. Each part changes by itself, through a change that names what its author saw, so that work on one server does not
 * conflict with work on another.
 *
 * @param primary during a failover or takeover, the server that is being replaced
 * @param ofPrimary holds the acknowledgers and the settings to restore
 * @param writes present if the primary should be writable again
 * @param statuses of the servers that the cluster's recoveries have fenced or left behind
 */
public record ClusterRecord(
        InstanceKey primary,
        ServerRecord ofPrimary,
        Optional<WritesIntent> writes,
        ClusterIntent intent,
        List<ServerStatus> statuses) {

    /** The record as a running recovery has it, with the changes to the intent that it has yet to commit. */
    public ClusterRecord with(ClusterIntent ownIntent) {
        return new ClusterRecord(primary, ofPrimary, writes, ownIntent, statuses);
    }

    /** Whether a recovery has published a successor. */
    public boolean isPrimaryReplaced() {
        return !intent.primary().equals(primary);
    }

    public Optional<RequiredGtids> required() {
        return intent.required();
    }

    /** Whether every commit that the primary has acknowledged is on a recorded replica. */
    public boolean isLossless() {
        return ofPrimary
                .get(Acknowledgers.class)
                .filter(Acknowledgers::isGuaranteed)
                .isPresent();
    }

    public boolean isFenced(InstanceKey server) {
        return statuses.stream()
                .anyMatch(status -> status.isFenced() && status.key().equals(server));
    }

    /** The servers other than the primary that this recovery or a later one has fenced, because they may be writable. */
    public List<InstanceKey> fencedSince(long recoveryId) {
        return statuses.stream()
                .filter(status -> status.isFenced() && status.recoveryId() >= recoveryId)
                .map(ServerStatus::key)
                .filter(server -> !server.equals(primary))
                .toList();
    }
}
