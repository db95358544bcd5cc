package io.quorate.control.act.operations.run;

import io.quorate.control.act.operations.plan.EquivalentCoordinates;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Equivalent binlog coordinates that this node's moves have verified, by matching events or by reading stopped servers.
 * Kept in memory for a day. Thread-safe.
 */
public final class EquivalenceRegistry implements EquivalentCoordinates {

    private static final Duration RETENTION = Duration.ofDays(1);
    private static final int MAX_ENTRIES = 5_000;

    private record Entry(ServerCoordinates first, ServerCoordinates second, Instant recordedAt) {}

    private final Deque<Entry> entries = new ArrayDeque<>();

    synchronized void add(ServerCoordinates first, ServerCoordinates second, Instant now) {
        entries.removeIf(entry -> entry.recordedAt().isBefore(now.minus(RETENTION)));
        if (entries.size() == MAX_ENTRIES) {
            entries.removeFirst();
        }
        entries.addLast(new Entry(first, second, now));
    }

    @Override
    public synchronized List<ServerCoordinates> find(InstanceKey server, BinlogCoordinates coordinates) {
        return entries.stream()
                .flatMap(entry -> matches(entry.first(), server, coordinates)
                        ? List.of(entry.second()).stream()
                        : matches(entry.second(), server, coordinates)
                                ? List.of(entry.first()).stream()
                                : List.<ServerCoordinates>of().stream())
                .distinct()
                .toList();
    }

    private static boolean matches(
            ServerCoordinates serverCoordinates, InstanceKey server, BinlogCoordinates coordinates) {
        return serverCoordinates.server().equals(server)
                && serverCoordinates.coordinates().equals(coordinates);
    }
}
