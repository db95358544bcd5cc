package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The status of a server that a recovery replaced or could not repoint. The status is kept even after the recovery's
 * record has been deleted.
 *
 * @param recoveryId the recovery that set the status; an older recovery cannot overwrite it
 * @param failed the server whose failure that recovery handled
 * @param primary the current primary of the cluster, updated by later promotions. In state {@link State#REPLACING} it
 *     is the candidate, or this server if no candidate is chosen yet. After a recovery that did not replace a primary,
 *     it is the failed server.
 * @param since when the status last changed
 * @param flags flags that apply in addition to the state
 */
public record ServerStatus(
        InstanceKey key,
        long recoveryId,
        String recoveryUid,
        InstanceKey failed,
        InstanceKey primary,
        Role role,
        State state,
        Instant since,
        @JsonProperty("marks") SortedSet<Flag> flags) {

    /** The server's role in the recovery. The constant names are stored. */
    public enum Role {
        PRIMARY,
        CO_PRIMARY,
        /** A candidate that became unreachable during its promotion and may be writable. */
        CANDIDATE,
        REPLICA
    }

    /** The state of the server after the recovery. The constant names are stored. */
    public enum State {
        /** A recovery is replacing this primary and may still roll back. */
        REPLACING,
        /** Must be read-only, and has not been seen read-only yet. */
        FENCE_PENDING,
        /** Must be read-only, and has been seen or made read-only. */
        FENCED,
        /**
         * Migrated from the first Quorate release, which fenced a server once and then stopped tracking it. An operator
         * may have put the server back into service since. The leader replaces this state after its first probe.
         */
        UNVERIFIED,
        /** A replica whose repointing is retried in the background. */
        REPOINT_PENDING,
        /** Not fenced, and not yet seen replicating from the new primary. */
        LOST,
        REJOINED,
        /** An operator ended the fence. */
        RELEASED
    }

    /** A flag that applies in addition to the state. The constant names are stored. */
    public enum Flag {
        /** Quorate enabled {@code offline_mode}, and disables it when the server rejoins. */
        OFFLINE_MODE,
        /** Automatic rejoin was refused or failed, and is not tried again below the same primary. */
        REJOIN_REFUSED,
        /**
         * The status was derived from a recovery timeline written by the first Quorate release, and has not been
         * confirmed since.
         */
        MIGRATED
    }

    /**
     * A requested change of status. {@code FENCE} requests a fence, and {@code FENCED} reports that the server is
     * read-only. The constant names are stored.
     */
    public enum Event {
        FENCE,
        FENCED,
        OFFLINE_MODE,
        REPOINT_PENDING,
        LOST,
        REJOIN_REFUSED,
        REJOINED,
        RELEASED
    }

    public ServerStatus {
        flags = Collections.unmodifiableSortedSet(new TreeSet<>(flags));
    }

    /** The first status of a server in this recovery. */
    public static ServerStatus initial(
            RecoveryRecord recovery, InstanceKey key, InstanceKey primary, State state, Instant at) {
        InstanceKey failed = recovery.failure().key();
        Role failedServerRole = recovery.kind() == RecoveryKind.CO_PRIMARY ? Role.CO_PRIMARY : Role.PRIMARY;
        Role otherServerRole = state == State.FENCE_PENDING ? Role.CANDIDATE : Role.REPLICA;
        return new ServerStatus(
                key,
                recovery.id(),
                recovery.uid(),
                failed,
                primary,
                key.equals(failed) ? failedServerRole : otherServerRole,
                state,
                at,
                new TreeSet<>());
    }

    /** Whether the server must be kept read-only. */
    public boolean isFenced() {
        return state == State.FENCE_PENDING || state == State.FENCED;
    }

    public boolean isRepointPending() {
        return state == State.REPOINT_PENDING;
    }

    /** Whether the server has neither rejoined nor been released. */
    public boolean isUnresolved() {
        return state != State.REJOINED && state != State.RELEASED;
    }

    /** Whether the server needs a rejoin to replicate from the current primary. */
    public boolean isLeftBehind() {
        return (isFenced() || state == State.UNVERIFIED || state == State.LOST) && !primary.equals(key);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public ServerStatus with(State next, Instant at) {
        return new ServerStatus(key, recoveryId, recoveryUid, failed, primary, role, next, at, flags);
    }

    public ServerStatus with(Flag flag, boolean isSet) {
        SortedSet<Flag> next = new TreeSet<>(flags);
        if (isSet) {
            next.add(flag);
        } else {
            next.remove(flag);
        }
        return new ServerStatus(key, recoveryId, recoveryUid, failed, primary, role, state, since, next);
    }

    public ServerStatus withPrimary(InstanceKey newPrimary) {
        return new ServerStatus(key, recoveryId, recoveryUid, failed, newPrimary, role, state, since, flags);
    }
}
