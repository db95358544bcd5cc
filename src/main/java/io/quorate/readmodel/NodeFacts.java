package io.quorate.readmodel;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Who this node is, and how it fares.
 *
 * @param token 64 hexadecimal digits, new at each start
 * @param database where it keeps its state: a file, or {@code host:port}
 * @param trouble why it is not healthy, one sentence; empty when it is
 * @param stores outside in which it publishes heads of clusters; one that fails makes no node unhealthy
 */
public record NodeFacts(
        String hostname,
        String token,
        String version,
        String database,
        Instant startedAt,
        Optional<String> trouble,
        List<PublishingFacts> stores,
        boolean isObserveOnly) {

    public NodeFacts {
        stores = List.copyOf(stores);
    }

    /** Of a node that publishes nowhere. */
    public NodeFacts(
            String hostname,
            String token,
            String version,
            String database,
            Instant startedAt,
            Optional<String> trouble) {
        this(hostname, token, version, database, startedAt, trouble, List.of(), false);
    }

    /** The same with how these stores fare. */
    public NodeFacts publishingIn(List<PublishingFacts> others) {
        return new NodeFacts(hostname, token, version, database, startedAt, trouble, others, isObserveOnly);
    }

    public boolean isHealthy() {
        return trouble.isEmpty();
    }
}
