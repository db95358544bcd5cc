package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.model.RecoveryKind;
import io.quorate.model.intent.ServerIntent;
import io.quorate.sim.server.SimServer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** An operator changes a cluster with SQL, while all checks stay on. Checks {@link Invariant#ADOPTION}. */
record ManualChanges(Simulation sim, Dice dice, ScenarioCluster cluster) {

    /** Blocks. Does nothing in most clusters, to save time. */
    void makeOne() {
        List<SimServer> replicas = untamperedReplicas();
        SimServer primary = cluster.primary();
        if (!dice.oneIn(3)
                || replicas.size() < 2
                || !primary.isWritable()
                // STOP REPLICA would wait for an applier that the server's own semi-sync setting blocks.
                || replicas.stream().anyMatch(replica -> replica.waitingCommits() > 0)) {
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

    /** Starts a stopped replica at a random step of the incident. {@link Invariant#WHOLE} then demands that it replicates. */
    void startReplicaDuringIncident(ExtraFaults extraFaults) {
        if (dice.oneIn(3)) {
            extraFaults.atStep(
                    dice.between(1, ExtraFaults.TYPICAL_FAILOVER_STEPS),
                    () -> cluster.checked().servers().stream()
                            .filter(server -> server.isUp()
                                    && server.source().isPresent()
                                    && sim.faults().wasStopped(server)
                                    && !isCatchingUp(server)
                                    && !server.isApplierBroken())
                            .findFirst()
                            .ifPresent(replica -> sim.faults().startReplica(replica.name())));
        }
    }

    /** A failover starts such a replica itself, so an operator's start leaves no trace. */
    private boolean isCatchingUp(SimServer replica) {
        return sim.state()
                .clusterIntents()
                .changing(replica.key())
                .flatMap(intent -> intent.server(replica.key()))
                .filter(entry -> entry.kind() != RecoveryKind.TAKEOVER && entry.isRollback())
                .filter(entry ->
                        entry.interimSources().contains(replica.source().orElseThrow()))
                .isPresent();
    }

    /** Moves a replica that Quorate still wants to repoint, as soon as that replica is back. Returns the check for the end. */
    Runnable overtakeConvergence() {
        SimServer source = untamperedReplicas().stream()
                .filter(server -> sim.faults().ongoingOutage(server).isEmpty() && !server.isDelayed())
                .findFirst()
                .orElse(null);
        SimServer replica = cluster.checked().untamperedServers().stream()
                .filter(this::waitsForConvergence)
                .findFirst()
                .orElse(null);
        if (source == null || replica == null || dice.oneIn(2)) {
            return () -> {};
        }
        // Quorate cannot tell a source that it has found or set itself from the same source set by hand.
        boolean isKnownSource = sim.state()
                .clusterIntents()
                .changing(replica.key())
                .flatMap(intent -> intent.server(replica.key()))
                .orElseThrow()
                .knownSources()
                .contains(source.key());
        sim.faults().endOutage(replica.name());
        if (isKnownSource
                || !source.heldWrites().containsAll(replica.heldWrites())
                || replica.source().isEmpty()) {
            return () -> {};
        }
        String description = "moves " + replica + " below " + source + " before Quorate has repointed it";
        trace(description);
        replica.replicateFrom(source);
        return () -> {
            awaitProbes();
            checkKept(description, () -> replica.source().equals(Optional.of(source.key())));
        };
    }

    private List<SimServer> untamperedReplicas() {
        return cluster.replicas().stream()
                .filter(replica -> !cluster.checked().isTampered(replica))
                .toList();
    }

    private boolean waitsForConvergence(SimServer server) {
        return sim.faults().ongoingOutage(server).isPresent()
                && sim.state()
                        .clusterIntents()
                        .changing(server.key())
                        .flatMap(intent -> intent.server(server.key()))
                        .filter(entry -> entry.role() == ServerIntent.Role.REPLICA
                                && entry.kind().replacesPrimary()
                                && !entry.isRollback())
                        .isPresent();
    }

    private void change(String description, Runnable statements, BooleanSupplier isKept) {
        trace(description);
        statements.run();
        awaitProbes();
        checkKept(description, isKept);
    }

    private void trace(String description) {
        sim.traceOperator(cluster.name() + ": " + description + " by hand");
        sim.recordCoverage(Coverage.MANUAL_CHANGE);
    }

    private void checkKept(String description, BooleanSupplier isKept) {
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
