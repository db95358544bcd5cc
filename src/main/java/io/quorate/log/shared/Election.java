package io.quorate.log.shared;

import io.quorate.journal.shared.Lease;
import io.quorate.journal.shared.LogPosition;
import io.quorate.log.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * One node's view of the leader's lease in a shared backend. The holder acts as the leader for four fifths of the lease
 * duration, counted from before it sends a renewal. Other nodes wait the whole duration before they take over, counted
 * from after they read that renewal. Each node uses its own monotonic clock, in nanoseconds, so clocks need not agree.
 *
 * <p>Each acquisition of the lease begins a new epoch, which corresponds to a Raft term. Thread-safe; does no I/O.
 */
final class Election {

    private final String token;
    private final Duration duration;
    private Lease lease = new Lease(0, 0, "", "", 0, 0, LogPosition.START);
    private String server = "";
    private long changedAt;
    private long highestEpoch;
    private boolean isHolder;
    private boolean isHolderAlive;
    private boolean isRewound;
    private long renewalSentAt;
    private long renewedAt;

    Election(String token, Duration duration) {
        this.token = token;
        this.duration = duration;
    }

    /**
     * Records the lease row as it was just read from the backend.
     *
     * @param from the MySQL server that answered the read
     * @param now the time, taken after the read
     */
    synchronized void observe(Lease read, String from, long now) {
        boolean isOtherServer = !from.equals(server);
        if (!read.equals(lease) || isOtherServer) {
            isRewound = read.isBefore(lease) || (isRewound && read.equals(lease));
            isHolderAlive =
                    !server.isEmpty() && lease.isBefore(read) && !read.holder().isEmpty();
            // Give up the epoch if the connection now leads to another MySQL server, where commits of this epoch may
            // still arrive by replication. A new epoch overrides those commits.
            isHolder &= !isOtherServer
                    && !isRewound
                    && !read.isBypassed()
                    && read.epoch() == lease.epoch()
                    && read.holder().equals(token);
            changedAt = now;
        }
        lease = read;
        server = from;
        highestEpoch = Math.max(highestEpoch, Math.max(read.epoch(), read.ownerEpoch()));
    }

    synchronized Lease lease() {
        return lease;
    }

    synchronized boolean mayAcquire(long now) {
        boolean isOwn = lease.holder().equals(token) && lease.epoch() == highestEpoch;
        boolean isFree = lease.holder().isEmpty()
                && !isRewound
                && (lease.successor().isEmpty() || lease.successor().equals(token));
        return isOwn || isFree || now - changedAt >= TimeUnit.MILLISECONDS.toNanos(lease.millis());
    }

    /**
     * The lease that this node writes to become the leader. The new epoch is at least the wall time in milliseconds.
     * This keeps it above any epoch that an asynchronously replicated backend has lost, and above the epochs of a
     * standalone node.
     */
    synchronized Lease nextLease(long wallMillis) {
        long epoch = Math.max(highestEpoch + 1, wallMillis);
        return new Lease(epoch, 0, token, "", duration.toMillis(), epoch, lease.end());
    }

    /**
     * Records that this node has acquired or renewed the lease.
     *
     * @param sentAt the time, taken before the transaction began
     */
    synchronized void committed(Lease next, long sentAt, long now) {
        isHolder = next.epoch() != lease.epoch() || holds(now);
        lease = next;
        highestEpoch = Math.max(highestEpoch, next.epoch());
        isRewound = false;
        renewalSentAt = sentAt;
        renewedAt = now;
        changedAt = now;
    }

    /** Ends this node's epoch. Call before releasing the lease. */
    synchronized void resign() {
        isHolder = false;
    }

    /**
     * Whether this node holds the current epoch and may renew its lease. The epoch ends after two lease durations
     * without a renewal. The node must then start a new epoch, which resumes the recoveries that the outage aborted.
     */
    synchronized boolean holds(long now) {
        isHolder &= now - renewedAt < 2 * duration.toNanos();
        return isHolder;
    }

    synchronized boolean leads(long now) {
        return holds(now) && now - renewalSentAt < duration.toNanos() * 4 / 5;
    }

    synchronized boolean isRenewalDue(long now) {
        return now - renewalSentAt >= duration.toNanos() / 5;
    }

    /**
     * The token of the process that holds the lease; empty unless the holder was recently seen to renew
     * the lease.
     */
    synchronized Optional<String> leader(long now) {
        boolean isKnown = lease.holder().equals(token)
                ? holds(now)
                : isHolderAlive && now - changedAt < TimeUnit.MILLISECONDS.toNanos(lease.millis());
        return isKnown ? Optional.of(lease.holder()) : Optional.empty();
    }

    synchronized Leadership leadership(LongSupplier clock, UnaryOperator<String> nameOfToken) {
        long now = clock.getAsLong();
        return new Leadership(leads(now), lease.epoch(), leader(now).map(nameOfToken));
    }

    /** The epoch that this node holds. */
    synchronized OptionalLong ownEpoch(long now) {
        return holds(now) ? OptionalLong.of(lease.epoch()) : OptionalLong.empty();
    }

    synchronized Duration sinceChange(long now) {
        return Duration.ofNanos(Math.max(0, now - changedAt));
    }
}
