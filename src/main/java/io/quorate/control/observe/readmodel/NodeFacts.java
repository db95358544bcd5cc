package io.quorate.control.observe.readmodel;

import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.ServiceHealth;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * This node's identity and health.
 *
 * @param token identifies this process: 64 hexadecimal digits, generated at each start
 * @param database where the node stores its state: a file, or {@code host:port}
 * @param problem why the node is unhealthy, in one sentence; empty if it is healthy
 * @param stores the status of each external store to which the primaries' addresses are published; a failing store
 *     does not make the node unhealthy
 * @param health the results of all nodes' health checks, computed on demand
 */
public record NodeFacts(
        String hostname,
        String token,
        String version,
        String database,
        Instant startedAt,
        Optional<String> problem,
        List<PublishingStatus> stores,
        boolean isObserveOnly,
        Supplier<ServiceHealth> health) {

    public NodeFacts {
        stores = List.copyOf(stores);
    }

    /** For a node that runs no health checks. */
    public NodeFacts(
            String hostname,
            String token,
            String version,
            String database,
            Instant startedAt,
            Optional<String> problem,
            List<PublishingStatus> stores,
            boolean isObserveOnly) {
        this(hostname, token, version, database, startedAt, problem, stores, isObserveOnly, () -> ServiceHealth.SINGLE);
    }

    /** For a node without external stores. */
    public NodeFacts(
            String hostname,
            String token,
            String version,
            String database,
            Instant startedAt,
            Optional<String> problem) {
        this(hostname, token, version, database, startedAt, problem, List.of(), false);
    }

    public NodeFacts withStores(List<PublishingStatus> newStores) {
        return new NodeFacts(hostname, token, version, database, startedAt, problem, newStores, isObserveOnly, health);
    }

    /** A copy with the given health. The node counts as unhealthy only if a problem keeps it from serving requests. */
    public NodeFacts withHealth(List<HealthProblem> problems, Supplier<ServiceHealth> healthSupplier) {
        Optional<String> blockingProblem = problems.stream()
                .filter(HealthProblem::preventsRequests)
                .map(HealthProblem::message)
                .findFirst();
        return new NodeFacts(
                hostname, token, version, database, startedAt, blockingProblem, stores, isObserveOnly, healthSupplier);
    }

    /** The checks that this node fails. */
    public List<HealthProblem> problems() {
        return health.get().problems();
    }

    public boolean isHealthy() {
        return problem.isEmpty();
    }
}
