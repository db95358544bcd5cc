package io.quorate.consensus.journal.shared;

import io.quorate.consensus.journal.mysql.MysqlTables;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The statements on {@code journal_request}: one row per follower, with its current request and the leader's reply. */
public final class RequestTable {

    /**
     * A follower's request to the leader.
     *
     * @param epoch only the leader of this epoch may answer
     */
    public record Request(String sender, long number, long epoch, Encoded content) {}

    /** @param result empty until the leader has answered */
    public record Reply(long number, Optional<byte[]> result) {}

    static final String CREATE =
            "CREATE TABLE IF NOT EXISTS journal_request (sender VARCHAR(64) NOT NULL PRIMARY KEY, nr BIGINT NOT NULL,"
                    + " epoch BIGINT NOT NULL, kind VARCHAR(32) NOT NULL, payload LONGBLOB NOT NULL, result LONGBLOB NULL)"
                    + MysqlTables.OPTIONS;

    private RequestTable() {}

    public static void send(SharedStore store, Request request) {
        store.update(
                "REPLACE INTO journal_request VALUES (?, ?, ?, ?, ?, NULL)",
                request.sender(),
                request.number(),
                request.epoch(),
                request.content().manifest(),
                request.content().bytes());
    }

    public static List<Request> unansweredRequests(Session session, long epoch) throws SQLException {
        return session.query(
                "SELECT sender, nr, kind, payload FROM journal_request WHERE epoch = ? AND result IS NULL",
                row -> new Request(
                        row.getString(1), row.getLong(2), epoch, new Encoded(0, row.getString(3), row.getBytes(4))),
                epoch);
    }

    /** Call in the transaction that appends the request's changes. */
    public static void writeReply(Session session, Request request, byte[] result) throws SQLException {
        session.update(
                "UPDATE journal_request SET result = ?, payload = '' WHERE sender = ? AND nr = ? AND "
                        + LeaseTable.EPOCH_CONDITION,
                result,
                request.sender(),
                request.number(),
                request.epoch());
    }

    /** Waits for a reply that is being committed, because the sender repeats a request that an ended epoch left unanswered. */
    public static Optional<Reply> readReply(SharedStore store, String sender) {
        return store
                .run(session -> session.query(
                        "SELECT nr, result FROM journal_request WHERE sender = ?" + store.consistentReadClause(),
                        row -> new Reply(row.getLong(1), Optional.ofNullable(row.getBytes(2))),
                        sender))
                .stream()
                .findFirst();
    }
}
