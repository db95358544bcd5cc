package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.SharedLogPosition;
import io.quorate.consensus.log.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * One node's view of the leader's lease in a shared backend. The holder acts as the leader for four fifths of the lease
 * duration, and starts counting just before it sends a renewal. Other nodes wait the whole duration before they take
 * over, and start counting just after they read that renewal. Each node uses its own monotonic clock, in nanoseconds,
 * so clocks need not agree.
 *
 * <p>Each acquisition of the lease begins a new epoch, which corresponds to a Raft term. Thread-safe; does no I/O.
 */
final class Election {

    private final String processToken;
    private final Duration leaseDuration;
    private Lease lease = new Lease(0, 0, "", "", 0, 0, SharedLogPosition.START);
    private String server = "";
    private long leaseChangedAt;
    private long highestEpoch;
    private boolean isHolder;
    private boolean isHolderAlive;
    private boolean isBackendRewound;
    private long renewalSentAt;
    private long renewedAt;

    Election(String processToken, Duration leaseDuration) {
        this.processToken = processToken;
        this.leaseDuration = leaseDuration;
    }

    /**
     * Records the lease row as it was just read from the backend.
     *
     * @param backendServer the MySQL server that answered the read
     * @param now the time, taken after the read
     */
    synchronized void observe(Lease observedLease, String backendServer, long now) {
        boolean isOtherServer = !backendServer.equals(server);
        if (!observedLease.equals(lease) || isOtherServer) {
            isBackendRewound = observedLease.isBefore(lease) || (isBackendRewound && observedLease.equals(lease));
            isHolderAlive = !server.isEmpty()
                    && lease.isBefore(observedLease)
                    && !observedLease.holder().isEmpty();
            // Give up the epoch if the connection now leads to another MySQL server, where commits of this epoch may
            // still arrive by replication. A new epoch overrides those commits.
            isHolder &= !isOtherServer
                    && !isBackendRewound
                    && !observedLease.wasBypassedBySingleNode()
                    && observedLease.epoch() == lease.epoch()
                    && observedLease.holder().equals(processToken);
            leaseChangedAt = now;
        }
        lease = observedLease;
        server = backendServer;
        highestEpoch = Math.max(highestEpoch, Math.max(observedLease.epoch(), observedLease.ownerEpoch()));
    }

    synchronized Lease lease() {
        return lease;
    }

    synchronized boolean mayAcquire(long now) {
        boolean isHeldByThisNode = lease.holder().equals(processToken) && lease.epoch() == highestEpoch;
        boolean isFree = lease.holder().isEmpty()
                && !isBackendRewound
                && (lease.successor().isEmpty() || lease.successor().equals(processToken));
        return isHeldByThisNode
                || isFree
                || now - leaseChangedAt >= TimeUnit.MILLISECONDS.toNanos(lease.durationMillis());
    }

    /**
     * The lease that this node writes to become the leader. The new epoch is at least the wall time in milliseconds.
     * This keeps it above any epoch that an asynchronously replicated backend has lost, and above the epochs of a
     * standalone node.
     */
    synchronized Lease nextLease(long wallMillis) {
        long epoch = Math.max(highestEpoch + 1, wallMillis);
        return new Lease(epoch, 0, processToken, "", leaseDuration.toMillis(), epoch, lease.logEnd());
    }

    /**
     * Records that this node has acquired or renewed the lease.
     *
     * @param sentAt the time, taken before the transaction began
     */
    synchronized void onLeaseCommitted(Lease newLease, long sentAt, long now) {
        isHolder = newLease.epoch() != lease.epoch() || holdsEpoch(now);
        lease = newLease;
        highestEpoch = Math.max(highestEpoch, newLease.epoch());
        isBackendRewound = false;
        renewalSentAt = sentAt;
        renewedAt = now;
        leaseChangedAt = now;
    }

    /** Ends this node's epoch. Call before releasing the lease. */
    synchronized void resign() {
        isHolder = false;
    }

    /**
     * Whether this node holds the current epoch and may renew its lease. The epoch ends after two lease durations
     * without a renewal. The node must then start a new epoch, which resumes the recoveries that the outage aborted.
     */
    synchronized boolean holdsEpoch(long now) {
        isHolder &= now - renewedAt < 2 * leaseDuration.toNanos();
        return isHolder;
    }

    synchronized boolean isLeader(long now) {
        return holdsEpoch(now) && now - renewalSentAt < leaseDuration.toNanos() * 4 / 5;
    }

    synchronized boolean isRenewalDue(long now) {
        return now - renewalSentAt >= leaseDuration.toNanos() / 5;
    }

    /**
     * The token of the process that holds the lease; empty unless the holder was recently seen to renew
     * the lease.
     */
    synchronized Optional<String> leader(long now) {
        boolean isLeaderKnown = lease.holder().equals(processToken)
                ? holdsEpoch(now)
                : isHolderAlive && now - leaseChangedAt < TimeUnit.MILLISECONDS.toNanos(lease.durationMillis());
        return isLeaderKnown ? Optional.of(lease.holder()) : Optional.empty();
    }

    synchronized Leadership leadership(LongSupplier clock, UnaryOperator<String> nameOfToken) {
        long now = clock.getAsLong();
        return new Leadership(isLeader(now), lease.epoch(), leader(now).map(nameOfToken));
    }

    /** The epoch that this node holds; empty if it holds none. */
    synchronized OptionalLong ownEpoch(long now) {
        return holdsEpoch(now) ? OptionalLong.of(lease.epoch()) : OptionalLong.empty();
    }

    synchronized Duration timeSinceLeaseChange(long now) {
        return Duration.ofNanos(Math.max(0, now - leaseChangedAt));
    }
}
