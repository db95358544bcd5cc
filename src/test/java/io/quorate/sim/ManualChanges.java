package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.sim.server.SimServer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** An operator changes a whole cluster with SQL, while all checks stay on. Checks {@link Invariant#ADOPTION}. */
record ManualChanges(Simulation sim, Dice dice, ScenarioCluster cluster) {

    /** Blocks. Does nothing in most clusters, to save time. */
    void makeOne() {
        List<SimServer> replicas = cluster.replicas();
        SimServer primary = cluster.primary();
        if (!dice.oneIn(3) || replicas.size() < 2 || !primary.isWritable()) {
            return;
        }
        awaitProbes();
        SimServer first = replicas.get(0);
        SimServer second = replicas.get(1);
        switch (dice.between(1, 3)) {
            case 1 ->
                change("stops " + first, () -> sim.faults().stopReplica(first.name()), () -> !first.isReplicating());
            case 2 ->
                change(
                        "moves " + first + " below " + second,
                        () -> first.replicateFrom(second),
                        () -> first.source().equals(Optional.of(second.key())));
            default ->
                change(
                        "detaches " + second,
                        () -> {
                            sim.faults().stopReplica(second.name());
                            second.resetReplication();
                        },
                        () -> second.source().isEmpty() && second.isReadOnly());
        }
    }

    private void change(String description, Runnable statements, BooleanSupplier isKept) {
        sim.traceOperator(cluster.name() + ": " + description + " by hand");
        sim.recordCoverage(Coverage.MANUAL_CHANGE);
        statements.run();
        awaitProbes();
        if (!isKept.getAsBoolean()) {
            throw new InvariantViolation(
                    Invariant.ADOPTION,
                    "an operator " + description + ", and Quorate reverts that: " + cluster.describeServers());
        }
    }

    private void awaitProbes() {
        sim.sleep(sim.configuration()
                .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                .multipliedBy(2)
                .plusSeconds(2));
    }
}
