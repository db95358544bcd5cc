package io.quorate.sim.server;

import java.time.Duration;

/** One replica's connection to its source: the source's binlog dump thread and the socket. */
final class Dump {

    /** A source notices a silent replica when a heartbeat cannot be sent. */
    private static final long LINGER = Duration.ofSeconds(30).toNanos();

    final SimServer source;
    final SimServer replica;
    private final boolean isSemiSync;
    /** With MySQL's auto-positioning, the transactions that the replica had when it connected. */
    private final Gtids excluded;

    private int next;
    /** The position that the replica acknowledges. An acknowledgement lost in a partition is sent again later. */
    private int unconfirmed;

    private int acknowledged;
    private boolean isSending;
    private boolean isClosedBySource;
    private boolean isClosedByReplica;
    private boolean hasLostPower;

    Dump(SimServer source, SimServer replica, int firstIndex, Gtids excluded) {
        this.source = source;
        this.replica = replica;
        this.isSemiSync = replica.channel.receiver.isSemiSyncActive;
        this.next = firstIndex;
        this.excluded = excluded;
    }

    boolean isSemiSync() {
        return isSemiSync;
    }

    boolean hasAcknowledged(int index) {
        return isSemiSync && acknowledged > index;
    }

    /** The index of the first binary log entry that is not sent yet. */
    int nextIndex() {
        return next;
    }

    /** Whether events and heartbeats get from the source to the replica's host. */
    boolean isFlowing() {
        return !isClosedBySource && source.isUp() && isLinked();
    }

    /** Whether the replica's host has received a TCP reset. A source that lost power never sends one, because the replica only reads. */
    boolean isReset() {
        return isClosedBySource && !hasLostPower && isLinked() && source.hasPower();
    }

    private boolean isLinked() {
        return !source.network.isCut(source.name(), replica.name());
    }

    void sendSoon() {
        if (!isSending && !isClosedByReplica) {
            isSending = true;
            replica.after(replica.latency(), this::send);
        }
    }

    private void send() {
        isSending = false;
        if (isClosedByReplica || !isFlowing()) {
            return;
        }
        Binlog binlog = source.storage.binlog;
        int sentUpTo = 0;
        while (next < binlog.size()) {
            Binlog.Entry entry = binlog.get(next++);
            if (!excluded.contains(entry.transaction().id())) {
                replica.channel.append(entry);
                sentUpTo = next;
            }
        }
        replica.channel.receiver.received(binlog.end());
        if (isSemiSync && sentUpTo > 0) {
            unconfirmed = sentUpTo;
        }
        if (unconfirmed > acknowledged) {
            int upTo = unconfirmed;
            source.after(replica.latency(), () -> acknowledge(upTo));
        }
    }

    private void acknowledge(int upTo) {
        if (!isClosedBySource && isLinked()) {
            acknowledged = Math.max(acknowledged, upTo);
            source.commits.acknowledged();
        }
    }

    void closeBySource() {
        isClosedBySource = true;
        hasLostPower = !source.hasPower();
        source.commits.dumps.remove(this);
        if (!isClosedByReplica) {
            replica.after(replica.latency(), replica.channel.receiver::checkConnection);
        }
    }

    void closeByReplica() {
        isClosedByReplica = true;
        if (isLinked() && replica.hasPower() && source.isUp()) {
            source.commits.dumps.remove(this);
        } else if (!isClosedBySource) {
            source.after(LINGER, this::closeBySource);
        }
    }
}
