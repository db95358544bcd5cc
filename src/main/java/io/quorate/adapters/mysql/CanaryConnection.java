package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A connection to the table of a drill's canary writer, directly or through a proxy. No call changes a read-only
 * server, even if the account is exempt from {@code read_only}. Calls block and must not overlap.
 */
public interface CanaryConnection extends AutoCloseable {

    /** Why the account could not use the table, with the remedy; empty if it could. Changes nothing. */
    Optional<String> obstacle() throws ServerException;

    /** Creates the table if it is missing, and deletes the rows of old drills. */
    void prepare() throws ServerException;

    /**
     * Commits one row, if the server is writable and has one of the given server IDs.
     *
     * @return the ID of the server that committed the row; empty if no row was written
     */
    OptionalLong write(long run, long sequence, List<Long> serverIds) throws ServerException;

    /** The sequence numbers of the run's rows. */
    Set<Long> sequences(long run) throws ServerException;

    /** The next call reconnects. */
    @Override
    void close();
}
