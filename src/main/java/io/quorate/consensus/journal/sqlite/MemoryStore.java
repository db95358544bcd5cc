package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.OwnerIdentity;
import io.quorate.consensus.journal.store.Schema;
import io.quorate.consensus.journal.store.Session;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A journal in an in-memory SQLite database, which lives as long as its one connection. */
public final class MemoryStore implements JournalStore {

    private @Nullable Session session;

    @Override
    public String name() {
        return "an in-memory SQLite database";
    }

    @Override
    public synchronized void open() {
        if (session != null) {
            return;
        }
        try {
            SqliteLibrary.load(Path.of(System.getProperty("java.io.tmpdir")));
            Session newSession = new Session(DriverManager.getConnection("jdbc:sqlite::memory:"));
            Schema.ensureCreated(name(), newSession, SqliteStore.CREATE_STATEMENTS, OwnerIdentity.nowMillis());
            newSession.connection().setAutoCommit(false);
            session = newSession;
        } catch (SQLException e) {
            throw toJournalException(e);
        }
    }

    @Override
    public synchronized <T> T write(Work<T> work) {
        Session activeSession = session;
        if (activeSession == null) {
            throw new JournalException("The journal in " + name() + " is not open.");
        }
        try {
            try {
                T result = work.run(activeSession);
                activeSession.connection().commit();
                return result;
            } finally {
                activeSession.connection().rollback();
            }
        } catch (SQLException e) {
            throw toJournalException(e);
        }
    }

    @Override
    public <T> T read(Work<T> work) {
        return write(work);
    }

    @Override
    public String lockingClause() {
        return "";
    }

    @Override
    public int streamingFetchSize() {
        return 0;
    }

    @Override
    public int maxPayloadBytes() {
        return SqliteStore.MAX_PAYLOAD_BYTES;
    }

    @Override
    public synchronized void close() {
        try {
            if (session != null) {
                session.connection().close();
                session = null;
            }
        } catch (SQLException e) {
            throw toJournalException(e);
        }
    }

    private JournalException toJournalException(SQLException e) {
        return new JournalException("The journal in " + name() + " failed: " + e.getMessage(), e);
    }
}
