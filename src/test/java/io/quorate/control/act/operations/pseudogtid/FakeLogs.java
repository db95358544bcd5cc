package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.run.EmptyBinaryLogs;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.ChannelSecurity;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * In-memory binary and relay logs with ten-byte events. Like the strictest real servers, this fake rejects a read
 * from a position where no event starts.
 */
final class FakeLogs implements LogServer, EmptyBinaryLogs {

    private final Map<String, List<BinlogEvent>> binaryLogFiles = new TreeMap<>();
    private final Map<String, List<BinlogEvent>> relayLogFiles = new TreeMap<>();
    private boolean isReplicating;
    private BinlogCoordinates executedCoordinates = BinlogCoordinates.NONE;
    int readCount;

    /** Creates a binary log with the given events. */
    FakeLogs addBinaryLog(String name, String... lines) {
        binaryLogFiles.put(name, new ArrayList<>(List.of(formatDescription(name, Kind.BINARY_LOG))));
        return appendEvents(name, lines);
    }

    FakeLogs appendEvents(String name, String... lines) {
        addEvents(eventsOf(name), name, Kind.BINARY_LOG, lines);
        return this;
    }

    /** Creates a relay log with the given events and marks all of them as executed. */
    FakeLogs addRelayLog(String name, String... lines) {
        relayLogFiles.put(name, new ArrayList<>(List.of(formatDescription(name, Kind.RELAY_LOG))));
        addEvents(relayLogFiles.get(name), name, Kind.RELAY_LOG, lines);
        executedCoordinates = BinlogCoordinates.relay(name, endPosition(relayLogFiles.get(name)));
        return this;
    }

    private List<BinlogEvent> eventsOf(String name) {
        return binaryLogFiles.getOrDefault(name, new ArrayList<>());
    }

    FakeLogs setExecutedCoordinates(String file, long position) {
        executedCoordinates = BinlogCoordinates.relay(file, position);
        return this;
    }

    FakeLogs purge(String name) {
        binaryLogFiles.remove(name);
        relayLogFiles.remove(name);
        return this;
    }

    FakeLogs setReplicating(boolean isReplicating) {
        this.isReplicating = isReplicating;
        return this;
    }

    private static BinlogEvent formatDescription(String name, Kind kind) {
        return new BinlogEvent(new BinlogCoordinates(name, 4, kind), "Format_desc", 99, 14, "Server ver: 8");
    }

    private static void addEvents(List<BinlogEvent> events, String file, Kind kind, String... lines) {
        for (String line : lines) {
            long position = endPosition(events);
            int spaceIndex = line.indexOf(' ');
            events.add(new BinlogEvent(
                    new BinlogCoordinates(file, position, kind),
                    line.substring(0, spaceIndex),
                    1,
                    0,
                    line.substring(spaceIndex + 1)));
        }
    }

    private static long endPosition(List<BinlogEvent> events) {
        return events.isEmpty()
                ? 4
                : events.get(events.size() - 1).coordinates().position() + 10;
    }

    @Override
    public BinaryLogs binaryLogs() {
        return this;
    }

    @Override
    public Optional<BinlogCoordinates> logEnd() {
        return binaryLogFiles.keySet().stream()
                .reduce((earlier, later) -> later)
                .map(name -> BinlogCoordinates.binary(name, endPosition(eventsOf(name))));
    }

    @Override
    public ReplicationStatus status() {
        ThreadState threadState = isReplicating ? ThreadState.RUNNING : ThreadState.STOPPED;
        return new ReplicationStatus(
                executedCoordinates.isEmpty() && !isReplicating ? List.of() : List.of(channel(threadState)),
                Optional.empty(),
                true,
                true,
                false);
    }

    private ReplicationChannel channel(ThreadState threadState) {
        return new ReplicationChannel(
                "",
                new InstanceKey("source", 3306),
                "",
                "repl",
                threadState,
                threadState,
                ReplicationError.NONE,
                ReplicationError.NONE,
                BinlogCoordinates.NONE,
                BinlogCoordinates.NONE,
                executedCoordinates,
                Optional.empty(),
                ReplicationChannel.Positioning.FILE_AND_POSITION,
                ReplicationLag.UNKNOWN,
                Duration.ZERO,
                false,
                ChannelSecurity.PLAIN);
    }

    @Override
    public List<BinaryLogFile> list() {
        return binaryLogFiles.keySet().stream()
                .map(name -> new BinaryLogFile(name, endPosition(eventsOf(name))))
                .toList();
    }

    @Override
    public List<BinlogEvent> events(BinlogCoordinates from, String channel, int limit) throws ServerException {
        readCount++;
        List<BinlogEvent> fileEvents =
                (from.kind() == Kind.RELAY_LOG ? relayLogFiles : binaryLogFiles).get(from.file());
        if (fileEvents == null) {
            throw noSuchPositionError(from);
        }
        int firstIndex = 0;
        while (firstIndex < fileEvents.size()
                && fileEvents.get(firstIndex).coordinates().position() < Math.max(4, from.position())) {
            firstIndex++;
        }
        boolean isEventStart = firstIndex < fileEvents.size()
                && fileEvents.get(firstIndex).coordinates().position() == Math.max(4, from.position());
        if (!isEventStart) {
            throw noSuchPositionError(from);
        }
        return fileEvents.subList(firstIndex, Math.min(fileEvents.size(), firstIndex + limit));
    }

    private static ServerException noSuchPositionError(BinlogCoordinates from) {
        String message = "Could not find target log: " + from;
        return new ServerException(
                new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, message, false), 1220, new Exception(message));
    }
}
