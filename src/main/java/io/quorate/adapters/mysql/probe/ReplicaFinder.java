package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.BinlogReaders;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Finds a server's replicas from what the server itself reports.
 *
 * <p>{@code SHOW REPLICAS} is preferred, because it includes ports. On MySQL, a replica without {@code report_host} has
 * an empty host there, and is looked up among the binlog dump threads, which show only the client address. If all
 * such replicas have the same port in {@code SHOW REPLICAS}, that port is used. Otherwise the source's port is assumed.
 */
public final class ReplicaFinder {

    private final UnaryOperator<String> hostResolver;
    private final int ownPort;

    /** @param hostResolver normalizes a replica's host name */
    ReplicaFinder(UnaryOperator<String> hostResolver, int ownPort) {
        this.hostResolver = hostResolver;
        this.ownPort = ownPort;
    }

    /**
     * @param listedReplicas rows of {@code SHOW REPLICAS}
     * @param wasListRead false if that list could not be read
     * @param dumpThreads rows of the binlog dump threads
     */
    SortedSet<InstanceKey> find(List<Row> listedReplicas, boolean wasListRead, List<Row> dumpThreads) {
        SortedSet<InstanceKey> replicas = new TreeSet<>();
        Set<Integer> portsWithoutHost = new HashSet<>();
        int withoutHostCount = 0;
        for (Row row : listedReplicas) {
            String host = row.textOrEmpty("host");
            int port = (int) row.numberOrZero("port");
            if (!host.isEmpty() && port > 0) {
                replicas.add(new InstanceKey(hostResolver.apply(host), port));
            } else {
                withoutHostCount++;
                // CDC readers often register with port 0.
                if (port > 0) {
                    portsWithoutHost.add(port);
                }
            }
        }
        boolean isListComplete = wasListRead && withoutHostCount == 0;
        if (!isListComplete) {
            int port =
                    portsWithoutHost.size() == 1 ? portsWithoutHost.iterator().next() : ownPort;
            unlistedHosts(replicas, dumpThreads).forEach(host -> replicas.add(new InstanceKey(host, port)));
        }
        return replicas;
    }

    /** Every replica registers with a port. A reader does not register, or gives the port 0. */
    static BinlogReaders readers(ProbeRows probe) {
        List<Row> threads = probe.rows(ProbeQuery.DUMP_THREADS);
        if (threads.isEmpty() || !probe.hasResult(ProbeQuery.REPLICAS)) {
            return BinlogReaders.NONE;
        }
        int replicaCount = (int) probe.rows(ProbeQuery.REPLICAS).stream()
                .filter(row -> row.numberOrZero("port") > 0)
                .count();
        return threads.size() <= replicaCount
                ? BinlogReaders.NONE
                : new BinlogReaders(
                        threads.size() - replicaCount,
                        threads.stream()
                                .map(row -> new BinlogReaders.Connection(
                                        row.textOrEmpty("user"), host(row.textOrEmpty("host"))))
                                .toList());
    }

    /** The hosts of dump threads that match no listed replica. Each listed replica matches one thread from its host. */
    private List<String> unlistedHosts(Set<InstanceKey> listedReplicas, List<Row> dumpThreads) {
        List<String> unmatchedListedHosts =
                new ArrayList<>(listedReplicas.stream().map(InstanceKey::host).toList());
        List<String> result = new ArrayList<>();
        for (Row thread : dumpThreads) {
            String host = host(thread.textOrEmpty("host"));
            if (!host.isEmpty()) {
                String resolvedHost = hostResolver.apply(host);
                if (!unmatchedListedHosts.remove(resolvedHost)) {
                    result.add(resolvedHost);
                }
            }
        }
        return result;
    }

    /** Strips the port from a client address, and the brackets from an IPv6 address. */
    public static String host(String clientAddress) {
        int colon = clientAddress.lastIndexOf(':');
        String host = colon < 0 || Row.parse(clientAddress.substring(colon + 1)).isEmpty()
                ? clientAddress
                : clientAddress.substring(0, colon);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
