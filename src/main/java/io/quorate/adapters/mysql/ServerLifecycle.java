package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;

/** Restarts a server's process. Calls block and share the connection, lock and timeout of their {@link ServerGateway}. */
public interface ServerLifecycle {

    /**
     * When the server's process started, in epoch seconds by the server's own clock. The value is constant for the life
     * of a process, whichever node reads it, so a different value proves a restart.
     */
    long startTime() throws ServerException;

    /** Whether Quorate's account has the {@code SHUTDOWN} privilege, which {@code RESTART} needs. */
    boolean mayRestart() throws ServerException;

    /** Whether InnoDB is still reading the pages that were in its buffer pool at the last shutdown. */
    boolean isLoadingBufferPool() throws ServerException;

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends ServerLifecycle {

        /**
         * Runs {@code RESTART} (MySQL 8.0 and later), unless the server's {@link #startTime} is no longer the given one. A
         * repeated call therefore cannot restart the server twice. Returns before the server has stopped.
         *
         * @throws ServerException also if the connection breaks, in which case the server may be restarting
         */
        void restartIfStartedAt(long startTime) throws ServerException;
    }
}
