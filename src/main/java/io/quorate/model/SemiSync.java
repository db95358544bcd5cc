package io.quorate.model;

import java.time.Duration;

/**
 * Semi-synchronous replication as a server reports it, whichever of the two name families its plugin uses.
 *
 * @param isAvailable whether the plugins of both sides are loaded
 * @param sourceEnabled asked to wait for acknowledgements
 * @param sourceActive really waiting: false after a time-out made it fall back
 * @param sourceTimeout how long a commit waits before falling back
 * @param waitForReplicas how many acknowledgements a commit needs; 1 on MariaDB
 * @param waitsAlone whether commits wait also while fewer replicas are connected than they need
 * @param sourceClients semi-synchronous replicas connected now; one that died counts until the server notices, which can
 *     take half a minute
 * @param waitingCommits sessions whose commits wait for acknowledgements now
 * @param replicaEnabled asked to acknowledge
 * @param replicaActive really acknowledging
 * @param priority what {@code DetectSemiSyncEnforcedQuery} says; 0 means asynchronous
 * @param isLossless whether the wait point is {@code AFTER_SYNC}: a commit stays invisible until a replica acknowledges it
 */
public record SemiSync(
        boolean isAvailable,
        boolean sourceEnabled,
        boolean sourceActive,
        Duration sourceTimeout,
        int waitForReplicas,
        boolean waitsAlone,
        int sourceClients,
        int waitingCommits,
        boolean replicaEnabled,
        boolean replicaActive,
        int priority,
        boolean isLossless) {

    public static final SemiSync NONE =
            new SemiSync(false, false, false, Duration.ZERO, 0, true, 0, 0, false, false, 0, false);

    /** Whether commits wait for more acknowledgements than there are replicas connected to give them. */
    public boolean isShortOfReplicas() {
        return isWaitingForReplicas() && sourceClients < waitForReplicas;
    }

    /** Whether commits wait now, or would if there were any. */
    public boolean keepsCommitsWaiting() {
        return isShortOfReplicas() || (isWaitingForReplicas() && waitingCommits > 0);
    }

    private boolean isWaitingForReplicas() {
        return sourceEnabled && sourceActive && waitForReplicas > 0;
    }

    public SemiSync withPriority(int newPriority) {
        return new SemiSync(
                isAvailable,
                sourceEnabled,
                sourceActive,
                sourceTimeout,
                waitForReplicas,
                waitsAlone,
                sourceClients,
                waitingCommits,
                replicaEnabled,
                replicaActive,
                newPriority,
                isLossless);
    }

    /** Asked to wait for acknowledgements; whether it really waits stays as observed. */
    public SemiSync withSourceEnabled() {
        return new SemiSync(
                isAvailable,
                true,
                sourceActive,
                sourceTimeout,
                waitForReplicas,
                waitsAlone,
                sourceClients,
                waitingCommits,
                replicaEnabled,
                replicaActive,
                priority,
                isLossless);
    }
}
