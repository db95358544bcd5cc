package io.quorate.sim;

import io.quorate.hooks.HookPoint;
import io.quorate.model.PromotionRule;
import io.quorate.model.ServerLocation;
import io.quorate.settings.DurabilityKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A scenario generated from a seed: the primary of a lossless cluster is replaced, up to twice, while its acknowledging
 * replicas, statements and nodes fail. No operator accepts a loss, so {@link Invariant#LOSSLESS} must hold.
 */
final class LosslessScenario {

    /** About the number of proposals, statements and hooks in a failover of four servers. */
    private static final int TYPICAL_FAILOVER_STEPS = 45;

    private final Simulation sim;
    private final Faults faults;
    private final SplittableRandom random;

    private LosslessScenario(Simulation sim, long seed) {
        this.sim = sim;
        this.faults = sim.faults();
        this.random = new SplittableRandom(seed);
    }

    static Simulation.Result run(long seed) {
        return Simulation.execute(seed, sim -> new LosslessScenario(sim, seed).runScript());
    }

    private void runScript() {
        startCluster();
        sim.await("the guarantee", () -> guaranteedPrimary().isPresent());
        LosslessChecks checks = new LosslessChecks(sim);
        for (int round = 0; round < 2; round++) {
            if (!sim.waitUntil(() -> guaranteedPrimary().isPresent(), Duration.ofSeconds(20))) {
                break;
            }
            SimServer primary = guaranteedPrimary().orElseThrow();
            sim.sleep(randomMillis(0, 8_000));
            replace(primary);
            faults.cancelPendingFaults();
            awaitNoRunningRecovery();
            checks.check();
            sim.servers().forEach(server -> faults.endOutage(server.name()));
            sim.sleep(Duration.ofSeconds(12));
            awaitNoRunningRecovery();
        }
        sim.settle();
        checks.check();
    }

    private void startCluster() {
        sim.setFlavor(oneIn(3) ? Flavor.MARIADB : Flavor.MYSQL);
        sim.addCluster("db1");
        int serverCount = random.nextInt(3, 6);
        for (int i = 2; i <= serverCount; i++) {
            sim.addReplica("db" + i, "db1");
        }
        boolean isCrossDataCenter = oneIn(4);
        for (int i = 0; i < serverCount; i++) {
            SimServer server = sim.servers().get(i);
            server.setConnectRetry(Duration.ofSeconds(1));
            server.setRelayLogRecovery(oneIn(2));
            server.setLocation(new ServerLocation(i % 2 == 0 ? "east" : "west", "", ""));
        }
        sim.configure(DurabilityKeys.DURABILITY, isCrossDataCenter ? "lossless-cross-dc" : "lossless");
        sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, serverCount > 3 && oneIn(3) ? 2 : 1);
        sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, oneIn(3) ? "continue" : "block");
        sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
        sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
        if (oneIn(4)) {
            sim.hooks().set(HookPoint.PRE_FAILOVER, randomMillis(100, 3_000), values -> true);
        }
        sim.addLoad(randomMillis(40, 200));
        sim.start();
        if (oneIn(3)) {
            sim.setPromotionRule("db" + random.nextInt(2, serverCount + 1), PromotionRule.PREFER);
        }
    }

    private Optional<SimServer> guaranteedPrimary() {
        return sim.servers().stream()
                .filter(server -> server.isWritable()
                        && server.source().isEmpty()
                        && LosslessChecks.recordOf(sim, server.key()).isGuaranteed())
                .findFirst();
    }

    private void replace(SimServer primary) {
        List<String> acknowledgers = LosslessChecks.recordOf(sim, primary.key()).servers().stream()
                .map(key -> key.host())
                .toList();
        String acknowledger = pick(acknowledgers);
        if (oneIn(2)) {
            // The last commits reach only one relay log.
            faults.slowApplier(acknowledger, randomMillis(200, 900));
            sim.servers().stream()
                    .filter(server -> server != primary && !server.name().equals(acknowledger))
                    .forEach(server -> faults.delayReceiver(server.name(), randomMillis(1_000, 2_000)));
            sim.sleep(randomMillis(200, 900));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            faults.atStep(random.nextInt(1, TYPICAL_FAILOVER_STEPS), () -> injectFault(pick(acknowledgers)));
        }
        int recoveryCount = sim.recoveries().size();
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                var unused = sim.takeOver(primary.name(), Optional.empty());
            }
            case 2 -> {
                var unused = sim.forceFailover(primary.name(), Optional.empty());
            }
            default -> {
                faults.beginOutage(
                        primary.name(), pick(List.of(Outage.KILL, Outage.POWER_OFF, Outage.HANG, Outage.ISOLATE)));
                if (oneIn(3)) {
                    failReplica(acknowledger);
                }
            }
        }
        sim.waitUntil(() -> sim.recoveries().size() > recoveryCount, Duration.ofSeconds(15));
        awaitNoRunningRecovery();
        sim.sleep(randomMillis(0, oneIn(4) ? 45_000 : 3_000));
    }

    private void injectFault(String acknowledger) {
        switch (random.nextInt(8)) {
            case 0, 1 -> faults.crashLeader(randomMillis(100, 5_000));
            case 2 -> faults.transferLeadership();
            case 3 -> faults.loseNextProposalOutcome(oneIn(2));
            case 4 -> faults.onStatement(statement -> true, StatementOutcome.FAIL);
            default -> failReplica(acknowledger);
        }
    }

    private void failReplica(String host) {
        faults.beginOutage(host, pick(List.of(Outage.KILL, Outage.KILL, Outage.HANG, Outage.CUT_FROM_NODES)));
        if (!oneIn(3)) {
            faults.runAfter(randomMillis(100, 4_000), () -> faults.endOutage(host));
        }
    }

    private void awaitNoRunningRecovery() {
        sim.await(
                "the end of the recoveries",
                () -> sim.state().recoveries().running().isEmpty()
                        && sim.leader().isPresent());
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Duration randomMillis(int min, int max) {
        return Duration.ofMillis(random.nextInt(min, max));
    }
}
