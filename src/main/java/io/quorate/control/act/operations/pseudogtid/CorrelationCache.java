package io.quorate.control.act.operations.pseudogtid;

import io.quorate.control.act.operations.plan.pseudogtid.LogComparison.MatchedCoordinates;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The results of the Pseudo-GTID steps of one plan. Thread-safe. */
public final class CorrelationCache {

    private record ServerPair(InstanceKey replica, InstanceKey target) {}

    private record ComparisonKey(ServerPair servers, Kind kind) {}

    private record EntryKey(InstanceKey server, String text) {}

    private final Map<ServerPair, BinlogCoordinates> coordinates = new ConcurrentHashMap<>();
    private final Map<ComparisonKey, MatchedCoordinates> lastMatches = new ConcurrentHashMap<>();
    private final Map<EntryKey, LoggedEvent> entries = new ConcurrentHashMap<>();

    /** The replica's position in the target's binary log; empty if it has not been found. */
    public Optional<BinlogCoordinates> matchedCoordinates(InstanceKey replica, InstanceKey target) {
        return Optional.ofNullable(coordinates.get(new ServerPair(replica, target)));
    }

    void putMatchedCoordinates(InstanceKey replica, InstanceKey target, BinlogCoordinates targetCoordinates) {
        coordinates.put(new ServerPair(replica, target), targetCoordinates);
    }

    /** The last matched event, from which the next comparison resumes. */
    Optional<MatchedCoordinates> lastMatch(InstanceKey replica, InstanceKey target, Kind kind) {
        return Optional.ofNullable(lastMatches.get(new ComparisonKey(new ServerPair(replica, target), kind)));
    }

    void putLastMatch(InstanceKey replica, InstanceKey target, Kind kind, MatchedCoordinates lastMatchedPair) {
        lastMatches.put(new ComparisonKey(new ServerPair(replica, target), kind), lastMatchedPair);
    }

    /** A Pseudo-GTID entry that was found earlier in the server's binary log. */
    Optional<LoggedEvent> entry(InstanceKey server, String text) {
        return Optional.ofNullable(entries.get(new EntryKey(server, text)));
    }

    void putEntry(InstanceKey server, LoggedEvent event) {
        entries.put(new EntryKey(server, event.text()), event);
    }
}
