package io.quorate.control.diagnose.supervision;

import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The servers that a probe of one server reveals: its sources, replicas and Group Replication members. */
final class RelatedServers {

    private RelatedServers() {}

    /** The related servers whose keys are valid and pass the discovery filters. */
    static NavigableSet<InstanceKey> of(Instance instance, DiscoverySettings settings) {
        NavigableSet<InstanceKey> relatedServers = new TreeSet<>();
        for (ReplicationChannel channel : instance.channels()) {
            if (settings.allowsSource(channel.source())) {
                relatedServers.add(channel.source());
            }
        }
        List<InstanceKey> replicas = new ArrayList<>(instance.replicas());
        replicas.addAll(instance.group().map(GroupMembership::members).orElse(List.of()));
        for (InstanceKey replica : replicas) {
            if (settings.allowsReplica(replica)) {
                relatedServers.add(replica);
            }
        }
        return relatedServers;
    }
}
