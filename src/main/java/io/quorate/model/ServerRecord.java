package io.quorate.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What Quorate has recorded about one server: evidence about its data, pending work, and settings to restore. The record has at
 * most one entry of each type. It stays with the server, because a failover moves servers out of their cluster.
 */
public record ServerRecord(List<RecordEntry> entries) {

    public static final ServerRecord EMPTY = new ServerRecord(List.of());

    public ServerRecord {
        entries = entries.stream()
                .sorted(Comparator.comparing(entry -> entry.getClass().getName()))
                .toList();
    }

    public <T extends RecordEntry> Optional<T> get(Class<T> type) {
        for (RecordEntry entry : entries) {
            if (type.isInstance(entry)) {
                return Optional.of(type.cast(entry));
            }
        }
        return Optional.empty();
    }

    public boolean has(Class<? extends RecordEntry> type) {
        return get(type).isPresent();
    }

    /** Replaces the entry of the same type. */
    public ServerRecord with(RecordEntry entry) {
        return new ServerRecord(Stream.concat(without(entry.getClass()).entries.stream(), Stream.of(entry))
                .toList());
    }

    public ServerRecord without(Class<? extends RecordEntry> type) {
        return new ServerRecord(
                entries.stream().filter(entry -> !type.isInstance(entry)).toList());
    }
}
