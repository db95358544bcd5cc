package io.quorate.sim;

import io.quorate.hooks.HookPoint;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.ServerLocation;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.Key;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.RecoveryChange;
import io.quorate.statemachine.Transition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A scenario generated from a seed: a random cluster and configuration, one incident, and further faults
 * during the recovery. Changing the order of the random choices changes the scenario of every seed.
 */
final class Scenario {

    private static final String PRIMARY = "db1";
    private static final String INTERMEDIATE = "db2";

    /** About the number of proposals, statements and hooks in a failover of five servers. */
    private static final int TYPICAL_FAILOVER_STEPS = 50;

    private static final Duration RECOVERY_START_TIMEOUT = Duration.ofSeconds(15);

    private final Simulation sim;
    private final Faults faults;
    private final SplittableRandom random;

    /** Decides on the rare faults. A choice from this stream leaves the choices from {@link #random} unchanged. */
    private final SplittableRandom rareFaultRandom;

    private final List<String> replicas = new ArrayList<>();
    private final List<String> directReplicas = new ArrayList<>();
    private boolean hasIntermediate;

    private Scenario(Simulation sim, long seed) {
        this.sim = sim;
        this.faults = sim.faults();
        this.random = new SplittableRandom(seed);
        this.rareFaultRandom = new SplittableRandom(seed).split();
    }

    static Simulation.Result run(long seed) {
        return Simulation.execute(seed, sim -> {
            if (seed % 3 == 0) {
                sim.superviseAsLargeFleet();
            }
            new Scenario(sim, seed).runScript();
        });
    }

    private void runScript() {
        addServers();
        configure();
        boolean primaryRestartsImmediately = rareFaultRandom.nextInt(16) == 0;
        if (primaryRestartsImmediately) {
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
        }
        sim.addLoad(randomMillis(20, 200));
        if (oneIn(2)) {
            sim.addLoad(randomMillis(50, 500));
        }
        sim.start();
        applyInitialConditions();
        sim.sleep(randomMillis(0, 2_000));
        int incidentChoice = random.nextInt(20);
        if (incidentChoice < 11 && primaryRestartsImmediately) {
            restartPrimaryImmediately();
        } else if (incidentChoice < 11) {
            failPrimary();
        } else if (incidentChoice < 13) {
            injectHarmlessFault();
        } else if (incidentChoice < 16) {
            runTakeover();
        } else if (incidentChoice < 18 || !hasIntermediate) {
            runForcedFailover();
        } else {
            failIntermediateSource();
        }
        sim.settle();
        sim.servers().forEach(this::countOutages);
    }

    // The cluster

    private void addServers() {
        sim.setFlavor(oneIn(3) ? Flavor.MARIADB : Flavor.MYSQL);
        sim.addCluster(PRIMARY);
        sim.recordCoverage(sim.server(PRIMARY).flavor() == Flavor.MARIADB ? Coverage.MARIADB : Coverage.MYSQL);
        int directReplicaCount = oneIn(8) ? 1 : random.nextInt(2, 5);
        hasIntermediate = oneIn(3);
        int replicaCount = directReplicaCount + (hasIntermediate ? random.nextInt(1, 3) : 0);
        for (int i = 0; i < replicaCount; i++) {
            String host = "db" + (i + 2);
            sim.addReplica(host, i < directReplicaCount ? PRIMARY : INTERMEDIATE);
            replicas.add(host);
        }
        directReplicas.addAll(replicas.subList(0, directReplicaCount));
        boolean hasDataCenters = oneIn(3);
        Duration connectRetry = Duration.ofSeconds(pick(List.of(1, 10, 10, 60)));
        for (SimServer server : sim.servers()) {
            server.setConnectRetry(connectRetry);
            server.setRelayLogRecovery(oneIn(3));
            if (hasDataCenters) {
                server.setLocation(new ServerLocation(pick(List.of("east", "west")), "", ""));
            }
        }
        if (!oneIn(3)) {
            enableSemiSync();
        }
        if (directReplicaCount > 1 && oneIn(12)) {
            String delayedReplica = directReplicas.get(directReplicaCount - 1);
            sim.traceSetup(delayedReplica + " is delayed");
            sim.server(delayedReplica).setSqlDelay(Duration.ofSeconds(10));
        }
    }

    private void enableSemiSync() {
        Duration timeout = oneIn(4) ? Duration.ofSeconds(random.nextInt(1, 11)) : Duration.ofDays(1);
        sim.server(PRIMARY).enableSemiSyncSource(timeout);
        List<String> semiSyncReplicas = directReplicas.stream()
                .filter(host -> host.equals(INTERMEDIATE) || !oneIn(4))
                .toList();
        semiSyncReplicas.forEach(host -> sim.server(host).enableSemiSyncReplica());
        sim.traceSetup("semi-sync waits " + timeout + " for one of " + semiSyncReplicas);
    }

    private void configure() {
        configureSometimes(2, RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
        configureSometimes(2, RecoveryKeys.AUTOMATIC_REJOIN, "attach");
        configureSometimes(2, RecoveryKeys.PRIMARY_STALL_SECONDS, 3);
        configureSometimes(3, DiscoveryKeys.INSTANCE_POLL_SECONDS, 2);
        configureSometimes(3, RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
        configureSometimes(3, RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
        configureSometimes(4, RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER, false);
        configureSometimes(6, RecoveryKeys.FAILURE_AGREEMENT, "quorum");
        configureSometimes(6, RecoveryKeys.RECOVER_WRITABLE_REPLICAS, true);
        configureSometimes(8, RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, true);
        configureSometimes(8, RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER, true);
        configureSometimes(10, RecoveryKeys.PREVENT_LAST_RESORT_PROMOTION, true);
        configureSometimes(10, RecoveryKeys.FAILURE_CONFIRMATION_REPLICAS, 2);
        for (HookPoint point : List.of(HookPoint.PRE_FAILOVER, HookPoint.FENCING, HookPoint.POST_FAILOVER)) {
            if (oneIn(5)) {
                sim.hooks().set(point, randomMillis(100, 3_000), values -> true);
            }
        }
    }

    /** Sets promotion rules and replica faults that exist before the incident begins. */
    private void applyInitialConditions() {
        for (String replica : directReplicas) {
            if (oneIn(4)) {
                sim.setPromotionRule(
                        replica,
                        pick(List.of(
                                PromotionRule.PREFER,
                                PromotionRule.PREFER,
                                PromotionRule.PREFER_NOT,
                                PromotionRule.MUST_NOT)));
            }
        }
        if (oneIn(5)) {
            String replica = pick(replicas);
            switch (random.nextInt(3)) {
                case 0 -> inject(Coverage.STOPPED_REPLICA, () -> faults.stopReplica(replica));
                case 1 -> inject(Coverage.ERRANT_TRANSACTION, () -> faults.writeErrantTransaction(replica));
                default -> faults.beginOutage(replica, pick(List.of(Outage.KILL, Outage.HANG)));
            }
            // Quorate reports errant transactions only after a second probe has seen them.
            sim.sleep(sim.configuration()
                    .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                    .multipliedBy(3)
                    .plusSeconds(1));
        }
    }

    // Incidents

    private void failPrimary() {
        makeReplicasLag();
        sim.invariants().recordReadinessForecast(PRIMARY);
        scheduleExtraFaults();
        sometimesRestartCandidate();
        sometimesCrashLeaderTwice();
        faults.beginOutage(PRIMARY, randomOutageVisibleToReplicas());
        int restoreChoice = random.nextInt(10);
        if (restoreChoice == 0) {
            faults.runAfter(randomMillis(100, 10_000), () -> restoreServer(PRIMARY, /* wasPrimary= */ true));
        } else if (restoreChoice == 1) {
            faults.atStep(
                    random.nextInt(1, TYPICAL_FAILOVER_STEPS), () -> restoreServer(PRIMARY, /* wasPrimary= */ true));
        }
        awaitRecoveries();
        if (restoreChoice < 7) {
            sim.sleep(randomMillis(0, 3_000));
            restoreServer(PRIMARY, /* wasPrimary= */ true);
            sim.sleep(randomMillis(0, 1_000));
            sometimesRestartFencedPrimary();
        }
    }

    /**
     * Sometimes restarts the old primary with {@code read_only} off. The failover has stopped trying to fence the
     * server by then, so only the reconciler can set it read-only.
     */
    private void sometimesRestartFencedPrimary() {
        SimServer oldPrimary = sim.server(PRIMARY);
        boolean isFenced = sim.state().recoveries().serverStatuses().isFenced(oldPrimary.key())
                && oldPrimary.isUp()
                && oldPrimary.isReadOnly();
        boolean mayRejoin =
                sim.configuration().get(RecoveryKeys.AUTOMATIC_REJOIN).equals("attach");
        if (isFenced && !mayRejoin && faults.ongoingOutage(oldPrimary).isEmpty() && rareFaultRandom.nextInt(6) == 0) {
            faults.kill(PRIMARY);
            sim.sleep(Duration.ofMillis(rareFaultRandom.nextInt(100, 1_000)));
            faults.restart(PRIMARY, /* isWritable= */ true, 0);
        }
    }

    /** Kills the primary, and restarts it before a failover can replace it. */
    private void restartPrimaryImmediately() {
        scheduleExtraFaults();
        faults.kill(PRIMARY);
        sim.sleep(randomMillis(5, 80));
        faults.restart(PRIMARY, oneIn(5), oneIn(4) ? random.nextInt(1, 6) : 0);
        awaitRecoveries();
    }

    /** Injects a fault that must not cause a failover of the primary. */
    private void injectHarmlessFault() {
        scheduleExtraFaults();
        Duration faultDuration = randomMillis(100, 12_000);
        switch (random.nextInt(4)) {
            case 0 -> {
                // Lossless semi-sync allows a failover after a shorter stall.
                boolean isSemiSync = sim.server(PRIMARY).instance().semiSync().sourceEnabled();
                int stallSeconds = sim.configuration().get(RecoveryKeys.PRIMARY_STALL_SECONDS);
                faultDuration = randomMillis(100, isSemiSync ? 900 : stallSeconds * 1_000 - 300);
                faults.beginOutage(PRIMARY, pick(List.of(Outage.HANG, Outage.ISOLATE)));
            }
            case 1 -> faults.beginOutage(PRIMARY, Outage.CUT_FROM_NODES);
            case 2 -> faults.beginOutage(PRIMARY, Outage.CUT_FROM_LEADER);
            default -> failReplica();
        }
        sim.sleep(faultDuration);
        faults.endOutage(PRIMARY);
    }

    private void runTakeover() {
        makeReplicasLag();
        scheduleExtraFaults();
        var result = sim.takeOver(PRIMARY, randomTarget());
        sim.waitUntil(result::isDone, Duration.ofSeconds(2));
        awaitNoRunningRecovery();
    }

    private void runForcedFailover() {
        makeReplicasLag();
        if (oneIn(3)) {
            faults.beginOutage(PRIMARY, pick(List.of(Outage.values())));
        }
        scheduleExtraFaults();
        sometimesRestartCandidate();
        var result = sim.forceFailover(PRIMARY, randomTarget());
        sim.waitUntil(result::isDone, Duration.ofSeconds(2));
        awaitNoRunningRecovery();
        restoreServer(PRIMARY, /* wasPrimary= */ true);
    }

    private void failIntermediateSource() {
        scheduleExtraFaults();
        faults.beginOutage(INTERMEDIATE, randomOutageVisibleToReplicas());
        awaitRecoveries();
        if (oneIn(2)) {
            faults.endOutage(INTERMEDIATE);
        }
    }

    private void makeReplicasLag() {
        if (oneIn(2)) {
            for (String replica : directReplicas) {
                if (oneIn(3)) {
                    faults.delayReceiver(replica, randomMillis(500, 1_500));
                } else if (oneIn(3)) {
                    faults.slowApplier(replica, randomMillis(50, 300));
                }
            }
            sim.sleep(randomMillis(100, 500));
        }
        if (directReplicas.size() > 1 && rareFaultRandom.nextInt(8) == 0) {
            // The preferred replica will have to copy transactions from another replica.
            String laggingReplica = directReplicas.get(rareFaultRandom.nextInt(directReplicas.size()));
            sim.setPromotionRule(laggingReplica, PromotionRule.PREFER);
            faults.delayReceiver(laggingReplica, Duration.ofMillis(rareFaultRandom.nextInt(600, 1_500)));
            sim.sleep(Duration.ofMillis(500));
        }
    }

    // Faults during the recovery

    private void scheduleExtraFaults() {
        int count = pick(List.of(0, 0, 1, 1, 1, 1, 2, 2));
        for (int i = 0; i < count; i++) {
            faults.atStep(
                    random.nextInt(1, TYPICAL_FAILOVER_STEPS),
                    oneIn(2) ? this::injectNodeFault : this::injectServerFault);
        }
        if (oneIn(8)) {
            inject(Coverage.LAGGING_FOLLOWERS, () -> faults.lagFollowers(randomMillis(500, 10_000)));
        }
    }

    private void injectNodeFault() {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> inject(Coverage.LEADER_CRASH, () -> faults.crashLeader(randomMillis(100, 5_000)));
            case 3, 4 -> inject(Coverage.LEADER_TRANSFER, faults::transferLeadership);
            case 5 -> inject(Coverage.LEADER_ISOLATION, () -> faults.isolateLeader(randomMillis(500, 6_000)));
            case 6 -> inject(Coverage.LEADER_PAUSE, () -> faults.pauseLeader(randomMillis(200, 5_000)));
            case 7 -> inject(Coverage.LOST_LEASE, () -> faults.suspendLease(randomMillis(50, 1_900)));
            default -> inject(Coverage.UNKNOWN_OUTCOME, () -> faults.loseNextProposalOutcome(oneIn(2)));
        }
    }

    private void injectServerFault() {
        if (oneIn(3)) {
            injectStatementFault();
        } else if (oneIn(6)) {
            faults.beginOutage(PRIMARY, randomOutageVisibleToReplicas());
            faults.runAfter(randomMillis(100, 8_000), () -> restoreServer(PRIMARY, /* wasPrimary= */ true));
        } else {
            failReplica();
        }
    }

    private void injectStatementFault() {
        switch (random.nextInt(3)) {
            case 0 -> onNextStatement(StatementOutcome.LOSE_REPLY, Coverage.LOST_REPLY);
            case 1 -> onNextStatement(StatementOutcome.LOSE_REQUEST, Coverage.LOST_REQUEST);
            default -> onNextStatement(StatementOutcome.FAIL, Coverage.FAILED_STATEMENT);
        }
    }

    private void onNextStatement(StatementOutcome outcome, Coverage event) {
        faults.beforeStatement(statement -> true, () -> sim.recordCoverage(event));
        faults.onStatement(statement -> true, outcome);
    }

    /** Often picks the candidate, because its failure is the hardest to recover from. */
    private void failReplica() {
        String replica = sim.state().recoveries().running().stream()
                .flatMap(recovery -> recovery.intent().stream())
                .flatMap(intent -> intent.successor().stream())
                .findFirst()
                .filter(candidate -> oneIn(2))
                .map(candidate -> candidate.host())
                .orElseGet(() -> pick(replicas));
        if (!sim.state().recoveries().running().isEmpty()) {
            sim.recordCoverage(Coverage.SECOND_FAILURE);
        }
        faults.beginOutage(replica, pick(List.of(Outage.values())));
        if (!oneIn(4)) {
            faults.runAfter(randomMillis(100, 8_000), () -> restoreServer(replica, /* wasPrimary= */ false));
        }
    }

    /**
     * The first candidate restarts without its last transactions. A slow fencing hook lets that happen between two
     * statements of the failover, so that no statement fails.
     */
    private void sometimesRestartCandidate() {
        if (rareFaultRandom.nextInt(10) != 0) {
            return;
        }
        sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(rareFaultRandom.nextInt(1_000, 3_000)), values -> true);
        onFirstCommit(
                change -> candidateIn(change).isPresent(),
                change -> restartWithDataLoss(candidateIn(change).orElseThrow().host()));
    }

    private static Optional<InstanceKey> candidateIn(Change change) {
        return change instanceof RecoveryChange.RecordIntent intent
                ? intent.intent().successor()
                : Optional.empty();
    }

    private void restartWithDataLoss(String host) {
        Duration killDelay = Duration.ofMillis(rareFaultRandom.nextInt(300));
        Duration restartDelay = killDelay.plusMillis(rareFaultRandom.nextInt(100, 1_000));
        faults.runAfter(killDelay, () -> faults.kill(host));
        faults.runAfter(
                restartDelay, () -> faults.restart(host, /* isWritable= */ false, rareFaultRandom.nextInt(1, 6)));
    }

    /** The leader crashes during the recovery, and so does the leader that resumes the recovery. */
    private void sometimesCrashLeaderTwice() {
        if (rareFaultRandom.nextInt(16) == 0) {
            onFirstCommit(RecoveryChange.RegisterRecovery.class::isInstance, change -> crashLeaderSoon());
            onFirstCommit(RecoveryChange.ReplaceRecovery.class::isInstance, change -> crashLeaderSoon());
        }
    }

    private void crashLeaderSoon() {
        Duration downtime = Duration.ofMillis(rareFaultRandom.nextInt(100, 1_000));
        faults.atStep(
                rareFaultRandom.nextInt(1, 15),
                () -> inject(Coverage.LEADER_CRASH, () -> faults.crashLeader(downtime)));
    }

    private void restoreServer(String host, boolean wasPrimary) {
        if (wasPrimary) {
            faults.restart(host, oneIn(2), oneIn(5) ? random.nextInt(1, 6) : 0);
        } else {
            faults.restart(
                    host, /* isWritable= */ false, rareFaultRandom.nextInt(3) == 0 ? rareFaultRandom.nextInt(1, 6) : 0);
        }
    }

    // Coverage

    private void inject(Coverage event, Runnable fault) {
        sim.recordCoverage(event);
        fault.run();
    }

    private void countOutages(SimServer server) {
        for (Faults.OutagePeriod period : faults.outages(server)) {
            sim.recordCoverage(
                    switch (period.outage) {
                        case KILL -> Coverage.KILL;
                        case POWER_OFF -> Coverage.POWER_OFF;
                        case HANG -> Coverage.HANG;
                        case ISOLATE -> Coverage.ISOLATE;
                        case CUT_FROM_NODES -> Coverage.CUT_FROM_NODES;
                        case CUT_FROM_LEADER -> Coverage.CUT_FROM_LEADER;
                    });
        }
        if (faults.hasLostData(server)) {
            sim.recordCoverage(server.name().equals(PRIMARY) ? Coverage.PRIMARY_LOST_DATA : Coverage.REPLICA_LOST_DATA);
        }
    }

    // Helpers

    /** Runs the action when the first change that matches is committed. The action must not block. */
    private void onFirstCommit(Predicate<Change> condition, Consumer<Change> action) {
        sim.raft().listen(new SimRaft.Listener() {
            private boolean hasTriggered;

            @Override
            public void committed(String node, Change change, Transition transition) {
                if (!hasTriggered && transition.outcome().isDone() && condition.test(change)) {
                    hasTriggered = true;
                    action.accept(change);
                }
            }
        });
    }

    private void awaitRecoveries() {
        sim.waitUntil(() -> !sim.recoveries().isEmpty(), RECOVERY_START_TIMEOUT);
        awaitNoRunningRecovery();
    }

    private void awaitNoRunningRecovery() {
        sim.waitUntil(() -> sim.state().recoveries().running().isEmpty(), Duration.ofSeconds(40));
    }

    private Outage randomOutageVisibleToReplicas() {
        return pick(List.of(Outage.KILL, Outage.KILL, Outage.KILL, Outage.POWER_OFF, Outage.HANG, Outage.ISOLATE));
    }

    private Optional<String> randomTarget() {
        return oneIn(2) ? Optional.of(pick(directReplicas)) : Optional.empty();
    }

    private <T> void configureSometimes(int oneInCount, Key<T> key, T value) {
        if (oneIn(oneInCount)) {
            sim.configure(key, value);
        }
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
