package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.pseudogtid.Comparison.Pair;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What the matching steps of one plan have found out. Safe for use by several threads. */
public final class Matches {

    private record Two(InstanceKey replica, InstanceKey other) {}

    private record Compared(Two two, Kind kind) {}

    private record Sought(InstanceKey server, String text) {}

    private final Map<Two, BinlogCoordinates> places = new ConcurrentHashMap<>();
    private final Map<Compared, Pair> pairs = new ConcurrentHashMap<>();
    private final Map<Sought, LoggedEvent> markers = new ConcurrentHashMap<>();

    /** Where the replica has got to in the other's log; empty when that was not found. */
    public Optional<BinlogCoordinates> place(InstanceKey replica, InstanceKey other) {
        return Optional.ofNullable(places.get(new Two(replica, other)));
    }

    void place(InstanceKey replica, InstanceKey other, BinlogCoordinates place) {
        places.put(new Two(replica, other), place);
    }

    /** The last event that was compared, for the next comparison to begin with. */
    Optional<Pair> compared(InstanceKey replica, InstanceKey other, Kind kind) {
        return Optional.ofNullable(pairs.get(new Compared(new Two(replica, other), kind)));
    }

    void compared(InstanceKey replica, InstanceKey other, Kind kind, Pair last) {
        pairs.put(new Compared(new Two(replica, other), kind), last);
    }

    /** A marker that was found in that server's binary log before. */
    Optional<LoggedEvent> marker(InstanceKey server, String text) {
        return Optional.ofNullable(markers.get(new Sought(server, text)));
    }

    void marker(InstanceKey server, LoggedEvent marker) {
        markers.put(new Sought(server, marker.text()), marker);
    }
}
