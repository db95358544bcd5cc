package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs a {@link Plan}: all clusters go through their episodes at the same time, and then get the final checks. */
final class Scenario {

    /** Starts the name of the temporary directory for exports and for the nodes' files. */
    static final String DIRECTORY_PREFIX = "quorate-simulation";

    /** Long enough for the lock of a crashed leader to expire, and for the next leader to finish a copy. */
    private static final Duration COPY_RESUMPTION_TIME = Duration.ofSeconds(42);

    /** With the default of ten minutes, one lost statement would cost as much time as thirty seeds. */
    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(70);

    private final Simulation sim;
    private final Plan plan;
    private final Dice dice;
    private final ErasureOperator erasureOperator;
    private final ErasureSteps erasureSteps;
    private final List<ScenarioCluster> clusters = new ArrayList<>();

    private Scenario(Simulation sim, Plan plan, Path directory) {
        this.sim = sim;
        this.plan = plan;
        this.dice = new Dice(new SplittableRandom(plan.seed()).split());
        this.erasureOperator = new ErasureOperator(sim, directory.resolve("exports"));
        this.erasureSteps = new ErasureSteps(sim);
        sim.guardIsolation(directory);
    }

    static Simulation.Result run(long seed) {
        return run(Plan.draw(seed));
    }

    static Simulation.Result run(Plan plan) {
        return run(plan, Integer.getInteger("simulation.addedFaults", 0));
    }

    static Simulation.Result run(Plan plan, int addedFaults) {
        try {
            Path directory = Files.createTempDirectory(DIRECTORY_PREFIX);
            try {
                return Simulation.execute(plan.seed(), sim -> {
                    sim.addedFaults = addedFaults;
                    new Scenario(sim, plan, directory).runScript();
                });
            } finally {
                try (Stream<Path> files = Files.walk(directory)) {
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
        configure();
        plan.clusters().forEach(clusterPlan -> clusters.add(new ScenarioCluster(sim, clusterPlan)));
        sim.start();
        clusters.forEach(ScenarioCluster::declarePolicy);
        clusters.forEach(ScenarioCluster::awaitSetUp);
        Restores restores = new Restores(sim, dice.split());
        List<CompletableFuture<Void>> scripts = new ArrayList<>();
        clusters.forEach(cluster -> scripts.add(sim.fork(cluster.name(), () -> runEpisodes(cluster))));
        if (plan.restoresBackups()) {
            restores.takeBackups();
            scripts.add(sim.fork("backup", () -> restores.restoreAfter(dice.millis(100, 6_000))));
        }
        scripts.forEach(sim.clock()::await);
        awaitCopies();
        if (plan.restoresBackups()) {
            restores.restoreAfter(Duration.ZERO);
            sim.sleep(Duration.ofSeconds(2));
            awaitCopies();
        }
        sim.settle();
        clusters.forEach(ScenarioCluster::checkCommitsAndRoutes);
        sim.servers().forEach(this::countOutages);
        // Advice must also work while the faults last, but following it would hide what Quorate leaves undone.
        if (plan.seed() % 4 == 1) {
            clusters.forEach(cluster -> new OutageChecks(sim, cluster).followAdvice(commandsFor(cluster)));
        }
        clusters.stream()
                .map(cluster -> sim.fork(cluster.name(), () -> heal(cluster)))
                .toList()
                .forEach(sim.clock()::await);
    }

    private void heal(ScenarioCluster cluster) {
        ManualChanges operator = new ManualChanges(
                sim, new Dice(new SplittableRandom(cluster.plan().seed() + 1)), cluster);
        Runnable checkAdoption = operator.overtakeConvergence();
        new WholeCheck(sim, cluster).healAndAwait();
        checkAdoption.run();
        cluster.checkCommitsAndRoutes();
        new OutageChecks(sim, cluster).followAdvice(commandsFor(cluster));
        if (plan.seed() >= Plan.FIRST_SEED_WITH_ALL_ADVICE) {
            new AdviceCheck(sim, cluster, commandsFor(cluster)).run();
        }
        new ManualChanges(sim, dice.split(), cluster).makeOne();
    }

    private AdvisedCommands commandsFor(ScenarioCluster cluster) {
        return new AdvisedCommands(sim, cluster, erasureOperator);
    }

    private void configure() {
        sim.traceSetup(
                plan.toString().replace("ClusterPlan[", "\n  ClusterPlan[").replace("Episode[", "\n    Episode["));
        sim.setFlavor(plan.flavor());
        sim.recordCoverage(plan.flavor() == Flavor.MARIADB ? Coverage.MARIADB : Coverage.MYSQL);
        if (!usesAllDefaults()) {
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
        }
        if (plan.isRecommended()) {
            RecommendedConfiguration.applyTo(sim);
            if (plan.seed() < Plan.FIRST_SEED_WITH_REWINDS) {
                sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            }
            if (usesAllDefaults() && plan.seed() % 2 == 0) {
                sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            }
            sim.recordCoverage(Coverage.RECOMMENDED_CONFIGURATION);
        } else {
            if (!usesAllDefaults()) {
                turnAutomationOff();
            }
            if (dice.oneIn(6)) {
                sim.configure(RecoveryKeys.FAILURE_AGREEMENT, "quorum");
            }
            if (dice.oneIn(4)) {
                sim.configure(RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER, false);
            }
            if (dice.oneIn(8)) {
                sim.configure(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, "");
            }
        }
        sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, plan.pollSeconds());
        if (plan.isLargeFleet()) {
            sim.superviseAsLargeFleet();
        }
        plan.slowHooks().forEach((point, duration) -> sim.hooks().set(point, duration, values -> true));
        sim.network().setStatementTimeout(STATEMENT_TIMEOUT);
        sim.network().setCloneTime(plan.copyTime());
        if (plan.trustsCopyHook()) {
            SimCopyHook.installTrusting(sim);
        } else {
            SimCopyHook.installShipped(sim, plan.copyTime(), target -> erasureSteps.count(target.key()));
        }
        if (plan.flavor() == Flavor.MARIADB || dice.oneIn(3)) {
            JobIncidents.installRestartHook(sim);
        }
    }

    /** Lower seeds keep the scenarios for which the mutants and the regressions name them. */
    private boolean usesAllDefaults() {
        return plan.seed() >= Plan.FIRST_SEED_WITH_ALL_DEFAULTS;
    }

    /** The clusters' policies then turn each part on by itself. */
    private void turnAutomationOff() {
        sim.configure(DurabilityKeys.PREFER_REMOTE, false);
        sim.configure(DurabilityKeys.FAILOVERS_PER_HOUR, 0);
        sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "never");
        sim.configure(RecoveryKeys.DISCONNECT_BLOCKING_CLIENTS, false);
        sim.configure(RecoveryKeys.RELAX_SYNCING_DURING_CATCH_UP, false);
        sim.configure(RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE, false);
        sim.configure(RepairKeys.REPAIR_REPLICATION, false);
        sim.configure(TopologyKeys.USE_SUPER_READ_ONLY, false);
    }

    private void runEpisodes(ScenarioCluster cluster) {
        ScenarioCluster neighbor = clusters.get((clusters.indexOf(cluster) + 1) % clusters.size());
        List<Episode> episodes = cluster.plan().episodes();
        for (int i = 0; i < episodes.size() && (i == 0 || cluster.returnToService()); i++) {
            new Stage(sim, episodes.get(i), cluster, neighbor, erasureOperator, erasureSteps).play();
        }
    }

    private void awaitCopies() {
        sim.waitUntil(
                () -> sim.servers().stream().noneMatch(server -> ErasurePermissions.isCopyUnderWay(sim, server)),
                COPY_RESUMPTION_TIME);
    }

    private void countOutages(SimServer server) {
        for (Faults.OutagePeriod period : sim.faults().outages(server)) {
            sim.recordCoverage(period.outage);
            if (period.hasLostData) {
                sim.recordCoverage(period.primary == server ? Coverage.PRIMARY_LOST_DATA : Coverage.REPLICA_LOST_DATA);
            }
        }
    }
}
