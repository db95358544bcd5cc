package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.ChannelSecurity;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ThreadState;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.BinlogEvent;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.run.EmptyLogs;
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
final class FakeLogs implements LogServer, EmptyLogs {

    private final Map<String, List<BinlogEvent>> binaryLogFiles = new TreeMap<>();
    private final Map<String, List<BinlogEvent>> relayLogFiles = new TreeMap<>();
    private boolean isReplicating;
    private BinlogCoordinates executed = BinlogCoordinates.NONE;
    int reads;

    /** Creates a binary log with the given events. */
    FakeLogs file(String name, String... lines) {
        binaryLogFiles.put(name, new ArrayList<>(List.of(formatDescription(name, Kind.BINARY_LOG))));
        return write(name, lines);
    }

    FakeLogs write(String name, String... lines) {
        add(eventsOf(name), name, Kind.BINARY_LOG, lines);
        return this;
    }

    /** Creates a relay log with the given events and marks all of them as executed. */
    FakeLogs relayFile(String name, String... lines) {
        relayLogFiles.put(name, new ArrayList<>(List.of(formatDescription(name, Kind.RELAY_LOG))));
        add(relayLogFiles.get(name), name, Kind.RELAY_LOG, lines);
        executed = BinlogCoordinates.relay(name, end(relayLogFiles.get(name)));
        return this;
    }

    private List<BinlogEvent> eventsOf(String name) {
        return binaryLogFiles.getOrDefault(name, new ArrayList<>());
    }

    FakeLogs executedUpTo(String file, long position) {
        executed = BinlogCoordinates.relay(file, position);
        return this;
    }

    FakeLogs purge(String name) {
        binaryLogFiles.remove(name);
        relayLogFiles.remove(name);
        return this;
    }

    FakeLogs replicates(boolean isReplicating) {
        this.isReplicating = isReplicating;
        return this;
    }

    private static BinlogEvent formatDescription(String name, Kind kind) {
        return new BinlogEvent(new BinlogCoordinates(name, 4, kind), "Format_desc", 99, 14, "Server ver: 8");
    }

    private static void add(List<BinlogEvent> events, String file, Kind kind, String... lines) {
        for (String line : lines) {
            long position = end(events);
            int spaceIndex = line.indexOf(' ');
            events.add(new BinlogEvent(
                    new BinlogCoordinates(file, position, kind),
                    line.substring(0, spaceIndex),
                    1,
                    0,
                    line.substring(spaceIndex + 1)));
        }
    }

    private static long end(List<BinlogEvent> events) {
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
                .reduce((a, b) -> b)
                .map(name -> BinlogCoordinates.binary(name, end(eventsOf(name))));
    }

    @Override
    public ReplicationStatus status() {
        ThreadState sql = isReplicating ? ThreadState.RUNNING : ThreadState.STOPPED;
        return new ReplicationStatus(
                executed.isEmpty() && !isReplicating ? List.of() : List.of(channel(sql)), Optional.empty(), true, true);
    }

    private ReplicationChannel channel(ThreadState sql) {
        return new ReplicationChannel(
                "",
                new InstanceKey("source", 3306),
                "",
                "repl",
                sql,
                sql,
                ReplicationError.NONE,
                ReplicationError.NONE,
                BinlogCoordinates.NONE,
                BinlogCoordinates.NONE,
                executed,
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
                .map(name -> new BinaryLogFile(name, end(eventsOf(name))))
                .toList();
    }

    @Override
    public List<BinlogEvent> events(BinlogCoordinates from, String channel, int limit) throws ServerException {
        reads++;
        List<BinlogEvent> fileEvents =
                (from.kind() == Kind.RELAY_LOG ? relayLogFiles : binaryLogFiles).get(from.file());
        if (fileEvents == null) {
            throw noSuchPosition(from);
        }
        int first = 0;
        while (first < fileEvents.size()
                && fileEvents.get(first).coordinates().position() < Math.max(4, from.position())) {
            first++;
        }
        boolean isEventStart = first < fileEvents.size()
                && fileEvents.get(first).coordinates().position() == Math.max(4, from.position());
        if (!isEventStart) {
            throw noSuchPosition(from);
        }
        return fileEvents.subList(first, Math.min(fileEvents.size(), first + limit));
    }

    private static ServerException noSuchPosition(BinlogCoordinates from) {
        String message = "Could not find target log: " + from;
        return new ServerException(
                new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, message, false), 1220, new Exception(message));
    }
}
