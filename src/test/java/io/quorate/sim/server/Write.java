package io.quorate.sim.server;

import io.quorate.model.gtid.GtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A client's attempt to insert one row, and the outcome that the client saw. */
public final class Write {

    public enum State {
        PENDING,
        ACKNOWLEDGED,
        /** The server did not log the write. */
        REJECTED,
        /** The client lost its connection or gave up. The write may have been committed. */
        UNKNOWN
    }

    private final long id;
    private final long row;
    private final SimServer server;
    private final @Nullable String client;
    private State state = State.PENDING;
    private @Nullable Transaction transaction;
    private List<String> acknowledgers = List.of();
    private boolean wasLoggedByReplica;
    private long acknowledgedAt;
    private final List<String> receivers = new ArrayList<>();

    /** @param client null for an administrator on the server's own host */
    Write(long id, long row, SimServer server, @Nullable String client) {
        this.id = id;
        this.row = row;
        this.server = server;
        this.client = client;
    }

    /** Unique in the network, starting at 1. */
    public long id() {
        return id;
    }

    /** The row's primary key; the same as {@link #id} unless the client chose a row. */
    public long row() {
        return row;
    }

    public SimServer server() {
        return server;
    }

    public State state() {
        server.network.eventQueue.advance();
        return state;
    }

    public boolean isAcknowledged() {
        return state() == State.ACKNOWLEDGED;
    }

    /** Whether the client got its acknowledgement after enough semi-sync replicas had acknowledged the write. */
    public boolean wasAcknowledgedByReplicas() {
        return isAcknowledged() && !acknowledgers.isEmpty();
    }

    /** The names of the replicas whose acknowledgements completed the commit. Empty if it did not wait for any. */
    public List<String> acknowledgers() {
        server.network.eventQueue.advance();
        return acknowledgers;
    }

    /** Empty unless the write has reached the binary log. */
    public Optional<GtidSet> gtid() {
        server.network.eventQueue.advance();
        return Optional.ofNullable(transaction)
                .map(loggedTransaction -> loggedTransaction.id().toSet(server.flavor()));
    }

    /** When the write reached the binary log. */
    public long loggedAtNanos() {
        server.network.eventQueue.advance();
        return Objects.requireNonNull(transaction, "the write was not logged").loggedAt();
    }

    /** When the client got its acknowledgement. */
    public long acknowledgedAtNanos() {
        if (!isAcknowledged()) {
            throw new IllegalStateException(this + " is not acknowledged");
        }
        return acknowledgedAt;
    }

    /** The names of the replicas that had received the write when the client got its answer. */
    public List<String> receivers() {
        server.network.eventQueue.advance();
        return List.copyOf(receivers);
    }

    void markReceivedBy(SimServer replica) {
        if (state == State.PENDING && !receivers.contains(replica.name())) {
            receivers.add(replica.name());
        }
    }

    boolean hasGtidIn(Storage storage) {
        return transaction != null && storage.committedGtids().contains(transaction.id());
    }

    /** Whether the server had a source when it logged the write, which makes the write an errant transaction. */
    public boolean wasLoggedByReplica() {
        return wasLoggedByReplica;
    }

    public boolean isByAdministrator() {
        return client == null;
    }

    boolean canReachServer() {
        return client == null || !server.network.isCut(client, server.name());
    }

    void markLogged(Transaction loggedTransaction) {
        transaction = loggedTransaction;
        wasLoggedByReplica = server.channel.exists();
    }

    void markCommitted(List<String> acknowledgingReplicas) {
        acknowledgers = acknowledgingReplicas;
        acknowledgedAt = server.now();
        end(canReachServer() ? State.ACKNOWLEDGED : State.UNKNOWN);
    }

    /** Only the first outcome counts. */
    void end(State outcome) {
        if (state == State.PENDING) {
            state = outcome;
        }
    }

    @Override
    public String toString() {
        return "write " + id + " on " + server.name() + " (" + state + ")";
    }
}
