package io.quorate.consensus.journal.store;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Set;

/** The persistence IDs to which a journal has ever written an event. */
public final class UsedStreams {

    private UsedStreams() {}

    public static Set<String> of(Session session) throws SQLException {
        return Set.copyOf(session.query(
                "SELECT persistence_id FROM journal_stream s WHERE highest_nr > 0"
                        + " OR EXISTS (SELECT 1 FROM journal_event e WHERE e.stream_id = s.id)",
                row -> new String(row.getBytes(1), StandardCharsets.UTF_8)));
    }
}
