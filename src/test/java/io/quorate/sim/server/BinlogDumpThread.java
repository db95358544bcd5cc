package io.quorate.sim.server;

import java.time.Duration;

/** One replica's connection to its source: the source's binlog dump thread and the socket. */
final class BinlogDumpThread {

    /** A source notices an unreachable replica when a heartbeat cannot be sent. */
    private static final long DEAD_REPLICA_TIMEOUT_NANOS =
            Duration.ofSeconds(30).toNanos();

    final SimServer source;
    final SimServer replica;
    private final boolean isSemiSync;
    /** With MySQL's auto-positioning, the transactions that the replica had when it connected. */
    private final Gtids excludedGtids;

    private int nextEntryIndex;
    /**
     * A semi-sync replica has received the entries up to this index and must acknowledge them. An acknowledgement that
     * is lost in a partition is sent again later.
     */
    private int sentUpToIndex;

    private int acknowledgedUpToIndex;
    private boolean isSending;
    private boolean isClosedBySource;
    private boolean isClosedByReplica;
    private boolean hasSourceLostPower;

    BinlogDumpThread(SimServer source, SimServer replica, int firstIndex, Gtids excludedGtids) {
        this.source = source;
        this.replica = replica;
        this.isSemiSync = replica.channel.receiver.isSemiSyncActive;
        this.nextEntryIndex = firstIndex;
        this.excludedGtids = excludedGtids;
    }

    boolean isSemiSync() {
        return isSemiSync;
    }

    boolean isOpen() {
        return !isClosedBySource && !isClosedByReplica;
    }

    boolean hasAcknowledged(int index) {
        return isSemiSync && acknowledgedUpToIndex > index;
    }

    /** The index of the first binary log entry that is not sent yet. */
    int nextIndex() {
        return nextEntryIndex;
    }

    /** Whether events and heartbeats get from the source to the replica's host. */
    boolean canDeliverEvents() {
        return !isClosedBySource && source.isUp() && isNetworkUp();
    }

    /**
     * Whether the replica's host has received a TCP reset. After a power loss the source never sends a reset,
     * because the replica only reads and so sends no packet that would trigger one.
     */
    boolean hasReceivedTcpReset() {
        return isClosedBySource && !hasSourceLostPower && isNetworkUp() && source.hasPower();
    }

    private boolean isNetworkUp() {
        return !source.network.isCut(source.name(), replica.name());
    }

    void scheduleSend() {
        if (!isSending && !isClosedByReplica) {
            isSending = true;
            replica.schedule(replica.latency(), this::send);
        }
    }

    private void send() {
        isSending = false;
        if (isClosedByReplica || !canDeliverEvents() || replica.channel.receiver.isStalled()) {
            return;
        }
        Binlog binlog = source.storage.binlog;
        int sentUpTo = 0;
        while (nextEntryIndex < binlog.size()) {
            Binlog.Entry entry = binlog.get(nextEntryIndex++);
            if (!excludedGtids.contains(entry.transaction().id())) {
                replica.channel.append(entry);
                sentUpTo = nextEntryIndex;
            }
            if (entry.transaction().id().equals(replica.channel.receiver.lastWanted)) {
                replica.channel.applier.wake();
                replica.channel.receiver.stop(() -> {});
                return;
            }
        }
        replica.channel.receiver.onEventsReceived(binlog.endCoordinates());
        if (isSemiSync && sentUpTo > 0) {
            sentUpToIndex = sentUpTo;
        }
        if (sentUpToIndex > acknowledgedUpToIndex) {
            int upToIndex = sentUpToIndex;
            source.schedule(replica.latency(), () -> acknowledge(upToIndex));
        }
    }

    private void acknowledge(int upToIndex) {
        if (!isClosedBySource && isNetworkUp()) {
            acknowledgedUpToIndex = Math.max(acknowledgedUpToIndex, upToIndex);
            source.commits.onAcknowledgement();
        }
    }

    void closeBySource() {
        isClosedBySource = true;
        hasSourceLostPower = !source.hasPower();
        source.commits.binlogDumpThreads.remove(this);
        if (!isClosedByReplica) {
            replica.schedule(replica.latency(), replica.channel.receiver::checkConnection);
        }
    }

    void closeByReplica() {
        isClosedByReplica = true;
        if (isNetworkUp() && replica.hasPower() && source.isUp()) {
            source.commits.binlogDumpThreads.remove(this);
        } else if (!isClosedBySource) {
            source.schedule(DEAD_REPLICA_TIMEOUT_NANOS, this::closeBySource);
        }
    }
}
