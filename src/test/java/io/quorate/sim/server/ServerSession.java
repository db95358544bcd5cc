package io.quorate.sim.server;

import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.WriterSessions.Mark;
import org.jspecify.annotations.Nullable;

/** A server's side of one connection. It outlives the connection if the network holds a request, and with it the close. */
final class ServerSession {

    final SimServer server;
    final long id;
    private final int incarnation;

    @Nullable
    Mark mark;

    boolean isKilled;
    boolean isClosedByClient;
    boolean hasHeldRequest;

    private Statement.@Nullable Kind kind;
    private @Nullable StatementExecution execution;

    ServerSession(SimServer server) {
        this.server = server;
        this.id = ++server.lastSessionId;
        this.incarnation = server.incarnation();
        server.sessions.values().removeIf(session -> session.activity() == SessionActivity.GONE);
        server.sessions.put(id, this);
    }

    /** @param newKind null for a query */
    void begin(Statement.@Nullable Kind newKind, StatementExecution newExecution) {
        kind = newKind;
        execution = newExecution;
    }

    SessionActivity activity() {
        if (server.incarnation() != incarnation) {
            return SessionActivity.GONE;
        }
        if (execution != null && !execution.isDone()) {
            return !isKilled && (kind == Statement.Kind.STOP_REPLICATION || kind == Statement.Kind.SET_READ_ONLY)
                    ? SessionActivity.INTERRUPTIBLE
                    : SessionActivity.UNINTERRUPTIBLE;
        }
        if (isKilled || (isClosedByClient && !hasHeldRequest)) {
            return SessionActivity.GONE;
        }
        return SessionActivity.IDLE;
    }

    /** A waiting {@code SET read_only} is cancelled, whereas {@code STOP REPLICA} goes on. */
    void kill() {
        isKilled = true;
        server.trace("session " + id + " is killed");
        if (execution != null) {
            server.commits.cancelReadOnly(execution);
        }
    }

    static SessionActivity activityOf(SimServer server, long id) {
        ServerSession session = server.sessions.get(id);
        return session == null ? SessionActivity.GONE : session.activity();
    }
}
