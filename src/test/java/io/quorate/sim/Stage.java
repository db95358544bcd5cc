package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.model.PromotionRule;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** One running {@link Episode}: what its incident needs, and the checks that follow the incident. */
final class Stage {

    private static final Duration RECOVERY_START_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(40);

    private final Simulation sim;
    private final Episode episode;
    private final Dice dice;
    private final ScenarioCluster cluster;
    private final ScenarioCluster neighbor;
    private final ErasureOperator erasureOperator;
    private final ErasureSteps erasureSteps;
    private final ExtraFaults extraFaults;
    private final int earlierRecoveryCount;

    Stage(
            Simulation sim,
            Episode episode,
            ScenarioCluster cluster,
            ScenarioCluster neighbor,
            ErasureOperator erasureOperator,
            ErasureSteps erasureSteps) {
        this.sim = sim;
        this.episode = episode;
        this.dice = new Dice(new SplittableRandom(episode.seed()));
        this.cluster = cluster;
        this.neighbor = neighbor;
        this.erasureOperator = erasureOperator;
        this.erasureSteps = erasureSteps;
        this.extraFaults = new ExtraFaults(sim, dice.split(), cluster);
        this.earlierRecoveryCount = cluster.checked().recoveries().size();
    }

    /** Blocks until the episode has ended. */
    void play() {
        sim.traceSetup(cluster.name() + ": " + episode);
        episode.circumstances().forEach(circumstance -> circumstance.arrange(this));
        int probes = episode.circumstances().stream()
                .mapToInt(Circumstance::probesNeeded)
                .max()
                .orElse(0);
        if (probes > 0) {
            sim.sleep(sim.configuration()
                    .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                    .multipliedBy(probes)
                    .plusSeconds(2));
        }
        sim.sleep(dice.millis(0, 2_000));
        if (cluster.primary().isUp()
                && (episode.incident() == Incident.PRIMARY_FAILURE
                        || !cluster.replicas().isEmpty())) {
            cluster.expectLossless();
            sim.traceSetup(cluster.name() + ": " + episode.incident() + " begins");
            sim.recordCoverage(episode.incident());
            if (episode.circumstances().contains(Circumstance.STOPPED_REPLICA)
                    && Set.of(Incident.PRIMARY_FAILURE, Incident.FORCED_FAILOVER, Incident.TAKEOVER)
                            .contains(episode.incident())) {
                new ManualChanges(sim, new Dice(new SplittableRandom(episode.seed() + 1)), cluster)
                        .startReplicaDuringIncident(extraFaults);
            }
            episode.incident().run(this);
        }
        extraFaults.finish();
        checkAvailability();
        if (operator().endRestraints()) {
            checkAvailability();
        }
        cluster.checkCommitsAndRoutes();
    }

    private void checkAvailability() {
        RecoveryCheck.run(sim, cluster);
        HarmCheck.run(sim, cluster);
        new OutageChecks(sim, cluster).awaitReport();
    }

    /** Waits for a recovery to begin, and for all recoveries to end. */
    void awaitRecoveries() {
        sim.waitUntil(() -> cluster.checked().recoveries().size() > earlierRecoveryCount, RECOVERY_START_TIMEOUT);
        awaitNoRunningRecovery();
    }

    /** Checks {@link Invariant#RECOVER} as soon as the primary is down, and waits for the recoveries to end. */
    void awaitNoRunningRecovery() {
        awaitUnlessPrimaryFails(() -> cluster.checked().runningRecoveries().isEmpty(), RECOVERY_TIMEOUT);
        RecoveryCheck.run(sim, cluster);
        sim.waitUntil(() -> cluster.checked().runningRecoveries().isEmpty(), RECOVERY_TIMEOUT);
    }

    void awaitUnlessPrimaryFails(BooleanSupplier condition, Duration timeout) {
        sim.waitUntil(
                () -> condition.getAsBoolean()
                        || faults().ongoingOutage(cluster.primary())
                                .filter(period -> period.outage.affectsReplicas())
                                .isPresent(),
                timeout);
    }

    /** Makes replicas lag, in one of the ways that are hard for a failover, or not at all. */
    void makeReplicasLag() {
        var replicas = cluster.replicas();
        if (replicas.isEmpty()) {
            return;
        }
        SimServer chosen = dice.pick(replicas);
        switch (dice.between(1, 8)) {
            case 1, 2, 3 -> {
                for (SimServer replica : replicas) {
                    if (dice.oneIn(3)) {
                        faults().delayReceiver(replica.name(), dice.millis(500, 1_500));
                    } else if (dice.oneIn(2)) {
                        faults().slowApplier(replica.name(), dice.millis(50, 300));
                    }
                }
            }
            case 4 -> {
                // The preferred replica will have to copy transactions from another replica.
                operator().setPromotionRule(chosen, PromotionRule.PREFER);
                faults().delayReceiver(chosen.name(), dice.millis(600, 1_500));
            }
            case 5 -> {
                // The last commits reach only one relay log.
                faults().slowApplier(chosen.name(), dice.millis(200, 900));
                replicas.stream()
                        .filter(replica -> replica != chosen)
                        .forEach(replica -> faults().delayReceiver(replica.name(), dice.millis(1_000, 2_000)));
            }
            default -> {
                return;
            }
        }
        sim.sleep(dice.millis(200, 600));
    }

    Episode episode() {
        return episode;
    }

    Simulation sim() {
        return sim;
    }

    Faults faults() {
        return sim.faults();
    }

    Dice dice() {
        return dice;
    }

    ScenarioCluster cluster() {
        return cluster;
    }

    /** Another cluster, or this cluster if there is no other. */
    ScenarioCluster neighbor() {
        return neighbor;
    }

    SimOperator operator() {
        return cluster.operator();
    }

    ErasureOperator erasureOperator() {
        return erasureOperator;
    }

    ErasureSteps erasureSteps() {
        return erasureSteps;
    }

    ExtraFaults extraFaults() {
        return extraFaults;
    }
}
