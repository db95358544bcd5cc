package io.quorate.model;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an operator has configured on a replication channel, apart from its source and account. It holds no secret. It is
 * stored while a copy replaces the server's data, so the names of options and filters must not change.
 *
 * @param options by their name in {@code CHANGE REPLICATION SOURCE TO}, without the prefix {@code SOURCE_}
 * @param filters by their name in {@code CHANGE REPLICATION FILTER}, with values as the replica status shows them
 * @param omissions the settings that are missing here, each as a noun phrase. They are not stored
 */
public record ChannelSetup(
        String name, SortedMap<String, String> options, SortedMap<String, String> filters, List<String> omissions) {

    public ChannelSetup {
        options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
        filters = Collections.unmodifiableSortedMap(new TreeMap<>(filters));
        omissions = List.copyOf(omissions);
    }

    public ChannelSetup withoutOmissions() {
        return new ChannelSetup(name, options, filters, List.of());
    }
}
