package io.quorate.jdbc;

import java.sql.SQLException;

/** Tells where one borrower's use of a pooled {@link Session} ends, so that the next one does not inherit its pins. */
final class PoolRequests {

    private final Session session;
    private final SessionState state;
    private final Transaction transaction;
    private final SessionLinks links;
    private boolean isPooled;

    PoolRequests(Session session, SessionState state, Transaction transaction, SessionLinks links) {
        this.session = session;
        this.state = state;
        this.transaction = transaction;
        this.links = links;
    }

    /** HikariCP calls this last when a connection is returned. */
    void clearWarnings() throws SQLException {
        try (var _ = session.lock()) {
            session.applyIfConnected(link -> link.connection().clearWarnings());
            boolean hasState = state.hasRequestState()
                    || transaction.isLost()
                    || transaction.thread != null
                    || links.isNeeded(Link.Role.WRITER)
                    || links.isNeeded(Link.Role.READER);
            if (isPooled && !hasState) {
                // Looking at the caller would take a tenth of a short query's time.
                state.forgetReads();
            } else if (PoolCalls.isReturningConnection()) {
                endRequest();
            }
        }
    }

    void beginRequest() {
        try (var _ = session.lock()) {
            if (!isPooled) {
                links.forEach(link -> link.pins.keepForAllBorrowers());
                state.save();
            }
            isPooled = true;
        }
    }

    /** Gives up what only the last borrower could need. */
    void endRequest() {
        try (var _ = session.lock()) {
            isPooled = true;
            state.endRequest();
            links.forEach(link -> link.pins.endRequest());
            if (transaction.isLost() || !transaction.isOpen() || session.keepsOptions()) {
                transaction.end();
            }
        }
    }
}
