package io.quorate.mysql.probe;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.sql.Row;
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
 * an empty host there, and is looked up among the binlog dump threads, which show only the client address. Its port is
 * taken from the list if that is unambiguous, and is otherwise assumed to be the source's port.
 */
public final class ReplicaFinder {

    private final UnaryOperator<String> resolve;
    private final int ownPort;

    /** @param resolve normalizes a replica's host name */
    ReplicaFinder(UnaryOperator<String> resolve, int ownPort) {
        this.resolve = resolve;
        this.ownPort = ownPort;
    }

    /**
     * @param listed rows of {@code SHOW REPLICAS}
     * @param isListKnown false if that list could not be read
     * @param threads rows of the binlog dump threads
     */
    SortedSet<InstanceKey> find(List<Row> listed, boolean isListKnown, List<Row> threads) {
        SortedSet<InstanceKey> found = new TreeSet<>();
        Set<Integer> portsWithoutHost = new HashSet<>();
        int withoutHostCount = 0;
        for (Row row : listed) {
            String host = row.textOrEmpty("host");
            int port = (int) row.numberOrZero("port");
            if (!host.isEmpty() && port > 0) {
                found.add(new InstanceKey(resolve.apply(host), port));
            } else {
                withoutHostCount++;
                // CDC readers often register with port 0.
                if (port > 0) {
                    portsWithoutHost.add(port);
                }
            }
        }
        boolean isListEnough = isListKnown && withoutHostCount == 0;
        if (!isListEnough) {
            int port =
                    portsWithoutHost.size() == 1 ? portsWithoutHost.iterator().next() : ownPort;
            unlisted(found, threads).forEach(host -> found.add(new InstanceKey(host, port)));
        }
        return found;
    }

    /** The hosts of dump threads that match no listed replica. Each listed replica matches one thread from its host. */
    private List<String> unlisted(Set<InstanceKey> listed, List<Row> threads) {
        List<String> accounted =
                new ArrayList<>(listed.stream().map(InstanceKey::host).toList());
        List<String> rest = new ArrayList<>();
        for (Row thread : threads) {
            String host = host(thread.textOrEmpty("host"));
            if (!host.isEmpty()) {
                String resolved = resolve.apply(host);
                if (!accounted.remove(resolved)) {
                    rest.add(resolved);
                }
            }
        }
        return rest;
    }

    /** Strips the port from a client address, and the brackets from an IPv6 address. */
    public static String host(String client) {
        int colon = client.lastIndexOf(':');
        String host =
                colon < 0 || Row.parse(client.substring(colon + 1)).isEmpty() ? client : client.substring(0, colon);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
