package io.quorate.model;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The clients that read a server's binary log and have not registered as replicas, such as CDC readers and archivers. The server
 * shows how many there are, but not which of its binlog dump threads they use.
 *
 * @param connections all connections that read the binary log, including those of replicas; empty if there is no reader
 */
public record BinlogReaders(int count, List<Connection> connections) {

    public static final BinlogReaders NONE = new BinlogReaders(0, List.of());

    public record Connection(String user, String host) {

        @Override
        public String toString() {
            return user + "@" + host;
        }
    }

    public BinlogReaders {
        connections = List.copyOf(connections);
    }

    /** Whether there are readers, and no replica is connected. */
    public boolean areAlone() {
        return count > 0 && count == connections.size();
    }

    /** The readers, as far as the accounts and hosts of the known replicas tell them apart. */
    public List<Connection> among(Topology cluster) {
        List<Instance> replicas = cluster.members().stream()
                .flatMap(member -> member.instance().stream())
                .toList();
        Set<String> accounts = replicas.stream()
                .flatMap(replica -> replica.channels().stream())
                .map(ReplicationChannel::user)
                .collect(Collectors.toSet());
        Set<String> hosts =
                replicas.stream().map(replica -> replica.key().host()).collect(Collectors.toSet());
        return connections.stream()
                .sorted(Comparator.comparing((Connection connection) -> accounts.contains(connection.user()))
                        .thenComparing(connection -> hosts.contains(connection.host()))
                        .thenComparing(Connection::toString))
                .limit(count)
                .toList();
    }
}
