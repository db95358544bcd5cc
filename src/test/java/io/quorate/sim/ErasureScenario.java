package io.quorate.sim;

import io.quorate.operations.plan.provision.PendingCopy;
import io.quorate.settings.DurabilityKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.server.Flavor;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.MetadataChange;
import io.quorate.statemachine.Transition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A scenario generated from a seed: each of two or three clusters runs its {@link ErasureIncidents}, while leaders fail
 * and an operator restores backups. {@link ErasureChecks} judges every erasure.
 */
final class ErasureScenario {

    /** Long enough for the lock of a crashed leader to expire, and for the next leader to finish the copy. */
    private static final Duration RESUMPTION_TIME = Duration.ofSeconds(42);

    private final Simulation sim;
    private final Dice dice;
    private final ErasureOperator operator;
    private final ErasureSteps steps;
    private final List<byte[]> backups = new ArrayList<>();

    private ErasureScenario(Simulation sim, long seed, Path exportDirectory) {
        this.sim = sim;
        this.dice = new Dice(new SplittableRandom(seed));
        this.operator = new ErasureOperator(sim, exportDirectory);
        this.steps = new ErasureSteps(sim);
    }

    static Simulation.Result run(long seed) {
        try {
            Path exports = Files.createTempDirectory("quorate-exports");
            try {
                return Simulation.execute(seed, sim -> new ErasureScenario(sim, seed, exports).runScript());
            } finally {
                try (Stream<Path> files = Files.walk(exports)) {
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void runScript() {
        boolean isLossless = dice.oneIn(5);
        configure(isLossless);
        List<ErasureCluster> clusters = new ArrayList<>();
        for (String name : List.of("a", "b", "c").subList(0, dice.oneIn(4) ? 3 : 2)) {
            clusters.add(new ErasureCluster(sim, dice.split(), name, dice.oneIn(isLossless ? 2 : 8) ? 2 : 3));
        }
        sim.start();
        sim.sleep(Duration.ofSeconds(1));
        if (isLossless) {
            sim.await("the guarantee", () -> clusters.stream().allMatch(ErasureCluster::isGuaranteed));
        }
        scheduleLeaderFault();
        List<CompletableFuture<Void>> scripts = new ArrayList<>();
        for (ErasureCluster cluster : clusters) {
            ErasureCluster neighbor = clusters.get((clusters.indexOf(cluster) + 1) % clusters.size());
            ErasureIncidents incidents = new ErasureIncidents(sim, dice.split(), cluster, neighbor, operator, steps);
            scripts.add(sim.fork(cluster.name(), incidents::run));
        }
        boolean restores = dice.oneIn(3);
        if (restores) {
            takeBackups();
            scripts.add(sim.fork("backup", () -> restoreAfter(dice.millis(100, 6_000))));
        }
        scripts.forEach(sim.clock()::await);
        awaitCopies();
        if (restores) {
            restoreAfter(Duration.ZERO);
            sim.sleep(Duration.ofSeconds(2));
            awaitCopies();
        }
    }

    private void configure(boolean isLossless) {
        sim.setFlavor(dice.oneIn(3) ? Flavor.MARIADB : Flavor.MYSQL);
        Duration copyTime = dice.millis(300, 2_500);
        sim.network().setCloneTime(copyTime);
        if (dice.oneIn(3)) {
            SimCopyHook.installTrusting(sim);
        } else {
            SimCopyHook.installShipped(sim, copyTime, target -> steps.count(target.key()));
        }
        sim.configure(
                RecoveryKeys.AUTOMATIC_REJOIN, dice.pick(List.of("attach", "clone", "clone", "rebuild", "rebuild")));
        sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
        sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
        if (dice.oneIn(10)) {
            sim.configure(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, "");
        }
        if (isLossless) {
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
        }
    }

    private void scheduleLeaderFault() {
        if (dice.oneIn(5)) {
            Faults faults = sim.faults();
            Duration downtime = dice.millis(100, 5_000);
            boolean isCommitted = dice.oneIn(2);
            faults.atStep(
                    dice.between(1, 80),
                    dice.pick(List.of(
                            () -> faults.crashLeader(downtime),
                            () -> faults.crashLeader(downtime),
                            faults::transferLeadership,
                            () -> faults.loseNextProposalOutcome(isCommitted))));
        }
    }

    /** Takes a backup now, and one whenever a copy has been recorded or has changed its phase. */
    private void takeBackups() {
        backups.add(SimBackups.take(sim));
        Set<String> seenPhases = new HashSet<>();
        sim.raft().listen(new SimRaft.Listener() {
            @Override
            public void committed(String node, Change change, Transition transition) {
                if (change instanceof MetadataChange.PutTag tag
                        && tag.name().equals(PendingCopy.TAG)
                        && seenPhases.add(
                                tag.key() + " " + PendingCopy.parse(tag.value()).map(PendingCopy::phase))) {
                    backups.add(SimBackups.take(sim));
                }
            }
        });
    }

    private void restoreAfter(Duration delay) {
        sim.sleep(delay);
        SimBackups.restore(sim, dice.pick(backups), dice.oneIn(2));
    }

    private void awaitCopies() {
        sim.waitUntil(
                () -> sim.servers().stream().noneMatch(server -> ErasurePermissions.isCopyUnderWay(sim, server)),
                RESUMPTION_TIME);
    }
}
