package io.quorate.supervision;

import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The servers that a probe of one server reveals: its sources, replicas and Group Replication members. */
final class RelatedServers {

    private RelatedServers() {}

    /** The related servers whose keys are valid and pass the discovery filters. */
    static NavigableSet<InstanceKey> of(Instance instance, DiscoverySettings settings) {
        NavigableSet<InstanceKey> relatedServers = new TreeSet<>();
        instance.channels().stream()
                .map(channel -> channel.source())
                .filter(settings::allowsSource)
                .forEach(relatedServers::add);
        instance.replicas().stream().filter(settings::allowsReplica).forEach(relatedServers::add);
        instance.group().map(GroupMembership::members).orElse(List.of()).stream()
                .filter(settings::allowsReplica)
                .forEach(relatedServers::add);
        return relatedServers;
    }
}
