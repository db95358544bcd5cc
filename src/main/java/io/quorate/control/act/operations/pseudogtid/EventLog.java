package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * A server's binary log, or the relay log of one channel. MySQL has no statement that lists relay log files, so they
 * are found by trying adjacent file numbers.
 *
 * @param channel the relay log's channel; ignored for the binary log
 * @param chunkSize how many events are read at a time
 */
public record EventLog(BinaryLogs logs, Kind kind, String channel, int chunkSize) {

    /** {@code SHOW BINLOG EVENTS} returns this error if the file does not exist or no event starts at the position. */
    static final int ER_ERROR_WHEN_EXECUTING_COMMAND = 1220;

    /** Returns up to {@code chunkSize + 1} events, starting with the event at the coordinates. */
    List<LoggedEvent> page(BinlogCoordinates from) throws ServerException {
        int limit = Math.max(1, chunkSize) + 1;
        return logs.events(from, channel, limit).stream()
                .map(EventLog::toLoggedEvent)
                .toList();
    }

    private static LoggedEvent toLoggedEvent(BinlogEvent event) {
        return new LoggedEvent(event.coordinates(), event.type(), event.serverId(), event.text(), event.endLogPos());
    }

    /** Returns the existing files up to and including the given file, oldest first. */
    public List<String> filesUpTo(String file) throws ServerException {
        if (kind == Kind.RELAY_LOG) {
            return relayFilesUpTo(file);
        }
        return logs.list().stream()
                .map(BinaryLogFile::name)
                .filter(name -> startOf(name).compareTo(startOf(file)) <= 0)
                .toList();
    }

    private List<String> relayFilesUpTo(String file) throws ServerException {
        ArrayDeque<String> files = new ArrayDeque<>();
        Optional<String> currentFile = Optional.of(file);
        while (currentFile.isPresent() && exists(currentFile.get())) {
            files.addFirst(currentFile.get());
            currentFile = LogFileNames.previous(currentFile.get());
        }
        return List.copyOf(files);
    }

    /** Returns all binary log files, oldest first. */
    List<String> files() throws ServerException {
        return logs.list().stream().map(BinaryLogFile::name).toList();
    }

    /** Returns the file after the given file; empty if the given file is the newest. */
    Optional<String> nextFile(String file) throws ServerException {
        if (kind == Kind.RELAY_LOG) {
            Optional<String> next = LogFileNames.next(file);
            return next.isPresent() && exists(next.get()) ? next : Optional.empty();
        }
        return files().stream()
                .filter(name -> startOf(name).compareTo(startOf(file)) > 0)
                .findFirst();
    }

    /** Returns the newest file, searching forward from an existing file. */
    String lastFile(String file) throws ServerException {
        String last = file;
        Optional<String> next = nextFile(file);
        while (next.isPresent()) {
            last = next.get();
            next = nextFile(last);
        }
        return last;
    }

    private boolean exists(String file) throws ServerException {
        try {
            logs.events(startOf(file), channel, 1);
            return true;
        } catch (ServerException e) {
            if (e.errorNumber() == ER_ERROR_WHEN_EXECUTING_COMMAND) {
                return false;
            }
            throw e;
        }
    }

    BinlogCoordinates startOf(String file) {
        return new BinlogCoordinates(file, 0, kind);
    }
}
