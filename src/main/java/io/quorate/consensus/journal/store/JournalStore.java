package io.quorate.consensus.journal.store;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A database that can hold a journal. This interface hides the differences between SQLite and MySQL; the common SQL is
 * in {@link EventTable} and {@link SnapshotTable}.
 *
 * <p>All methods block. {@link #open}, {@link #write}, {@link #keepAlive}, {@link #reclaimSpace} and {@link #close}
 * must be called by one thread at a time (the writer). Any thread may call {@link #read} once {@code open} has
 * returned. Failures throw a {@link JournalException} with a message for the operator.
 */
public interface JournalStore {

    /** Work inside one transaction. */
    @FunctionalInterface
    interface Work<T> {
        T run(Session session) throws SQLException;
    }

    /** A name for messages, without secrets: {@code SQLite file /var/lib/…} or {@code MySQL schema … at host:port}. */
    String name();

    /** Connects, becomes the only writer, creates or checks the tables. Does nothing if already open. */
    void open();

    /**
     * Runs the work on the write connection and commits it durably. On any failure the transaction is rolled back if
     * possible. It is not retried, because the outcome of a failed commit is unknown.
     */
    <T> T write(Work<T> work);

    /** Runs the work on a reader's connection; all its statements see the same state. */
    <T> T read(Work<T> work);

    /** The locking clause to append to a query for a row that the writer is about to change. */
    String lockingClause();

    /** JDBC fetch size with which a result is streamed instead of being collected in memory. */
    int streamingFetchSize();

    /** Largest payload in bytes that one row may have. */
    int maxPayloadBytes();

    /** How often to call {@link #keepAlive}; empty if it is not needed. */
    default Optional<Duration> keepAliveInterval() {
        return Optional.empty();
    }

    /** Detects and replaces idle connections that were lost. Called between writes. */
    default void keepAlive() {}

    /**
     * Checks the store's health by committing a write that changes nothing. Throws if the commit fails, or if later
     * writes would be lost, for example because the database file was deleted.
     */
    default void check() {
        write(Schema::touch);
    }

    /** Returns free space to the file system after a large deletion. */
    default void reclaimSpace() {}

    /** Gives up ownership and closes all connections. */
    void close();
}
