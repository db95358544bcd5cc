package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;

/**
 * A server's semi-sync variables and status, under either the source/replica or the master/slave names.
 *
 * @param isAvailable whether both the source and the replica plugin are loaded
 * @param sourceEnabled whether the source side is enabled
 * @param sourceActive whether commits currently use semi-sync; false after a timeout caused a fallback to asynchronous
 *     replication
 * @param sourceTimeout how long a commit waits before that fallback
 * @param waitForReplicas how many acknowledgements a commit needs; 1 on MariaDB
 * @param waitsWithoutReplicas whether commits also wait while too few replicas are connected
 *     ({@code rpl_semi_sync_source_wait_no_replica})
 * @param sourceClients the number of connected semi-sync replicas; a dead replica may stay in this count for about
 *     30 seconds
 * @param waitingCommits the number of sessions that are waiting for acknowledgements
 * @param replicaEnabled whether the replica side is enabled
 * @param replicaActive whether the replica currently sends acknowledgements
 * @param priority the result of {@code DetectSemiSyncEnforcedQuery}; 0 means asynchronous
 * @param isLossless whether the wait point is {@code AFTER_SYNC}, so that a commit stays invisible until a replica
 *     acknowledges it
 */
public record SemiSync(
        boolean isAvailable,
        boolean sourceEnabled,
        boolean sourceActive,
        Duration sourceTimeout,
        int waitForReplicas,
        @JsonProperty("waitsAlone") boolean waitsWithoutReplicas,
        int sourceClients,
        int waitingCommits,
        boolean replicaEnabled,
        boolean replicaActive,
        int priority,
        boolean isLossless) {

    public static final SemiSync NONE =
            new SemiSync(false, false, false, Duration.ZERO, 0, true, 0, 0, false, false, 0, false);

    /** Whether semi-sync is active and fewer replicas are connected than a commit needs. */
    public boolean hasTooFewReplicas() {
        return isWaitingForReplicas() && sourceClients < waitForReplicas;
    }

    /** Whether this replica acknowledges, or will once it connects. Disabling semi-sync does not affect an open connection. */
    public boolean mayAcknowledge() {
        return replicaEnabled || replicaActive;
    }

    /** Whether commits are waiting for acknowledgements, or a new commit would block. */
    public boolean isBlockingCommits() {
        return hasTooFewReplicas() || (isWaitingForReplicas() && waitingCommits > 0);
    }

    private boolean isWaitingForReplicas() {
        return sourceEnabled && sourceActive && waitForReplicas > 0;
    }

    /** Returns a copy with the source side enabled; {@code sourceActive} is unchanged. */
    public SemiSync withSourceEnabled() {
        return new SemiSync(
                isAvailable,
                true,
                sourceActive,
                sourceTimeout,
                waitForReplicas,
                waitsWithoutReplicas,
                sourceClients,
                waitingCommits,
                replicaEnabled,
                replicaActive,
                priority,
                isLossless);
    }

    public SemiSync withSourceClients(int count) {
        return new SemiSync(
                isAvailable,
                sourceEnabled,
                sourceActive,
                sourceTimeout,
                waitForReplicas,
                waitsWithoutReplicas,
                count,
                waitingCommits,
                replicaEnabled,
                replicaActive,
                priority,
                isLossless);
    }
}
