package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxServer;
import java.time.Duration;

/** Crashes that lose the last transactions. See {@link DataDirectorySnapshot}. */
final class LossyCrash {

    /**
     * How long the soak test waits before it forces a failover, if the nodes report the loss but do not fail over. The
     * primary must stay read-only during this time.
     */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(3);

    private LossyCrash() {}

    /** The replica restarts without transactions that it had applied and acknowledged. */
    static void crashReplica(SoakEnvironment environment, SandboxServer replica) {
        DataDirectorySnapshot snapshot = DataDirectorySnapshot.of(replica);
        environment.awaitWrite(environment.primary());
        environment.awaitWrite(environment.primary());
        environment.probeAll();
        replica.kill();
        snapshot.restoreAndStart();
    }

    /**
     * The primary restarts, read-only, without transactions that its replicas have. It must not accept writes again,
     * because it would reuse their GTIDs. If the nodes only report the loss, this method forces the failover.
     *
     * @param disablesRecoveries whether recoveries are disabled until the primary is back
     */
    static void crashPrimary(SoakEnvironment environment, boolean disablesRecoveries) {
        SandboxServer primary = environment.primary();
        SoakNodes nodes = environment.nodes();
        nodes.command("disable-global-recoveries");
        DataDirectorySnapshot snapshot = DataDirectorySnapshot.of(primary);
        environment.awaitWrite(primary);
        environment.awaitWrite(primary);
        environment.probeAll();
        if (!disablesRecoveries) {
            nodes.command("enable-global-recoveries");
        }
        environment.kill(primary);
        long killedAt = System.nanoTime();
        snapshot.restoreAndStart();
        environment.recordLostTransactions(primary);
        SoakEnvironment.link(primary).restore();
        nodes.command("enable-global-recoveries");
        SoakEnvironment.await(primary + " is replaced, or reported to have lost transactions", () -> {
            requireNoWrite(environment, primary, killedAt);
            return isPrimaryReplaced(environment)
                    || (nodes.probe(primary.key()) && isTransactionLossReported(nodes, primary));
        });
        long observationEnd = System.nanoTime() + OBSERVATION_PERIOD.toNanos();
        SoakEnvironment.await(
                "the primary is replaced or no recovery is running",
                () -> isPrimaryReplaced(environment)
                        || (System.nanoTime() - observationEnd > 0 && nodes.areRecoveriesFinished()));
        requireNoWrite(environment, primary, killedAt);
        if (!isPrimaryReplaced(environment)) {
            nodes.command("force-master-failover/" + SoakNodes.hostAndPortPath(primary.key()));
        }
    }

    private static boolean isTransactionLossReported(SoakNodes nodes, SandboxServer primary) {
        return nodes.isDiagnosed(primary.key())
                && nodes.readiness(primary.key())
                        .filter(prediction -> !prediction.isReady())
                        .isPresent();
    }

    private static boolean isPrimaryReplaced(SoakEnvironment environment) {
        return environment.reachableServers().stream()
                .anyMatch(server -> server.queryOne("SELECT @@GLOBAL.read_only")
                        .filter("0"::equals)
                        .isPresent());
    }

    private static void requireNoWrite(SoakEnvironment environment, SandboxServer primary, long killedAt) {
        DataChecks.requireNone(
                environment.application().acknowledgedSince(killedAt).stream()
                        .filter(row -> row.server().equals(primary) && row.sentAt() - killedAt > 0)
                        .toList(),
                "rows were acknowledged by a primary that had lost transactions");
    }
}
