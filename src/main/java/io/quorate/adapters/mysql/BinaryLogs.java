package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.binlog.LogEndingReader;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.LogEnding;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The binary logs of one server, and the relay logs of its channels. Calls block and share the connection, lock and
 * timeout of their {@link ServerGateway}.
 */
public interface BinaryLogs {

    /** The binary log files, oldest first; empty if binary logging is off. */
    List<BinaryLogFile> list() throws ServerException;

    /**
     * Reads consecutive events, up to the limit or the end of the file. To read the next page, start at the last
     * event's coordinates and drop the duplicate, because servers do not always report where an event ends.
     *
     * @param from the file and the start of an event in it; 0 or 4 for the first event. The kind of the
     *     coordinates selects the binary log or the relay log
     * @param channel the channel whose relay log is read; ignored for the binary log
     * @param limit the maximum number of events, at least 1; an event can be as large as a transaction
     * @throws ServerException error 1220 if the file does not exist or, on most versions, no event starts at the
     *     position
     */
    List<BinlogEvent> events(BinlogCoordinates from, String channel, int limit) throws ServerException;

    /**
     * Streams raw events from this file and later files until the reader returns false or the log ends. Needs the
     * {@code REPLICATION SLAVE} privilege.
     *
     * @param from the start of an event; position 4 for the first event
     */
    void replay(BinlogCoordinates from, Predicate<RawEvent> reader) throws ServerException;

    /**
     * For MariaDB: like {@link #replay}, but the server skips the transactions up to the position. From 11.4 on, it has an index
     * for that.
     *
     * @param position needs a GTID for each domain of the binary log
     * @throws ServerException error 1236 if the server does not find the position
     */
    void replayAfter(MariaDbGtidSet position, Predicate<RawEvent> reader) throws ServerException;

    /** Whether a start of the server, and not a rotation, has begun the file. Needs the privilege of {@link #replay}. */
    default boolean isBegunByStart(String file) throws ServerException {
        AtomicBoolean marksStart = new AtomicBoolean();
        replay(BinlogCoordinates.binary(file, BinlogCopy.FIRST_EVENT_POSITION), event -> {
            marksStart.set(event.isFormatDescription() && event.marksServerStart());
            return !event.isFormatDescription();
        });
        return marksStart.get();
    }

    /**
     * How the log ends before a file that a start of the server has begun. Needs the privilege of {@link #replay}.
     *
     * @param from the start of an event that precedes the unreplicated transactions
     */
    default LogEnding endingBefore(String nextFile, BinlogCoordinates from, GtidSet replicated) throws ServerException {
        LogEndingReader reader = new LogEndingReader(nextFile, replicated);
        replay(from, reader);
        return reader.ending();
    }

    /**
     * The GTIDs that had been executed when the file was created, from its header events. On MariaDB, the last
     * transaction of each domain and server. Empty if the file has no such event.
     */
    Optional<GtidSet> previousGtids(String file) throws ServerException;

    /** The hosts that are reading the binary log now: replicas and other clients of the replication protocol. */
    List<String> dumpThreadHosts() throws ServerException;

    /** The output of {@code SHOW GRANTS} for Quorate's account. */
    List<String> grants() throws ServerException;

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends BinaryLogs {

        /** Rotates to a new binary log file. */
        void flush() throws ServerException;

        /** Deletes all files before the given one. Files that are still being read are kept, without an error. */
        void purgeTo(String file) throws ServerException;

        /** Kills every connection that reads the binary logs. */
        default void disconnectReaders() throws ServerException {}

        /**
         * Runs a no-op statement so that it appears in the binary log. Waits at most a few seconds for locks.
         *
         * @throws ServerException error 1290 if the server is read-only, where the entry would be an errant transaction
         */
        void writePseudoGtid(String statement) throws ServerException;
    }
}
