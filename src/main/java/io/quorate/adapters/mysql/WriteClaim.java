package io.quorate.adapters.mysql;

import io.quorate.model.Verdict;

/**
 * The right of one piece of work to change servers.
 *
 * @param holder names the work: a recovery's UID, or else a description
 * @param lease rejects once the node no longer leads
 * @param precedence rejects once the work must yield to other work
 */
public record WriteClaim(Kind kind, String holder, Check lease, Check precedence) {

    public enum Kind {
        RECOVERY,
        OPERATION,
        JOB,
        REPAIR,
        /** A forced reconnect gathers the evidence for a failover, so it yields only to the recovery of its own source. */
        RECONNECT,
        /** Only keeps clients from writing, and so yields to no other work. */
        FENCE,
        /** See {@link WriteClaim#isolationFence}. */
        ISOLATION_FENCE,
        /** See {@link WriteClaim#withoutLeader}. */
        WITHOUT_LEADER
    }

    /** Called from any thread, and must not block. */
    @FunctionalInterface
    public interface Check {
        /** Whether the work may change a server now. Unknown while a majority has yet to confirm the lease. */
        Verdict check();

        default boolean allows() {
            return check().isAllowed();
        }
    }

    /** For {@code quorate prepare}. The sessions of this claim are not marked, so no node kills them. */
    public static WriteClaim withoutLeader(String holder) {
        return new WriteClaim(Kind.WITHOUT_LEADER, holder, Verdict::allowed, Verdict::allowed);
    }

    /** For a node without a quorum. No leader ends these sessions, but {@link ServerGateway#endIsolationFences} does. */
    public static WriteClaim isolationFence() {
        return new WriteClaim(Kind.ISOLATION_FENCE, "isolation fence", Verdict::allowed, Verdict::allowed);
    }

    public boolean needsAdmission() {
        return kind != Kind.WITHOUT_LEADER;
    }

    public WriteClaim asFence() {
        return belongsToLeader() ? new WriteClaim(Kind.FENCE, holder, lease, Verdict::allowed) : this;
    }

    public boolean belongsToLeader() {
        return kind != Kind.WITHOUT_LEADER && kind != Kind.ISOLATION_FENCE;
    }

    Verdict check() {
        return lease.check().and(precedence::check);
    }
}
