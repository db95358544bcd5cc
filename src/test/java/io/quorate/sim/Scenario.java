package io.quorate.sim;

import io.quorate.hooks.HookPoint;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.ServerLocation;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.Key;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Fate;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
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
 * The script of a seed: a random cluster and configuration, one incident, and further faults during the
 * recovery. Any change to the order of the random choices gives each seed another scenario.
 */
final class Scenario {

    private static final String PRIMARY = "db1";
    private static final String INTERMEDIATE = "db2";

    /** About the number of proposals, statements and hooks in a failover of five servers. */
    private static final int STEPS = 50;

    private static final Duration RECOVERY_BEGINS_WITHIN = Duration.ofSeconds(15);

    private final Simulation sim;
    private final Faults faults;
    private final SplittableRandom random;

    /** Decides on the rare faults. A choice from this stream leaves the choices from {@link #random} unchanged. */
    private final SplittableRandom rare;

    private final List<String> replicas = new ArrayList<>();
    private final List<String> directReplicas = new ArrayList<>();
    private boolean hasIntermediate;

    private Scenario(Simulation sim, long seed) {
        this.sim = sim;
        this.faults = sim.faults();
        this.random = new SplittableRandom(seed);
        this.rare = new SplittableRandom(seed).split();
    }

    static Simulation.Result run(long seed) {
        return Simulation.execute(seed, sim -> new Scenario(sim, seed).play());
    }

    private void play() {
        addServers();
        configure();
        boolean restartsAtOnce = rare.nextInt(16) == 0;
        if (restartsAtOnce) {
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
        }
        sim.addLoad(millis(20, 200));
        if (oneIn(2)) {
            sim.addLoad(millis(50, 500));
        }
        sim.start();
        prepare();
        sim.sleep(millis(0, 2_000));
        int incident = random.nextInt(20);
        if (incident < 11 && restartsAtOnce) {
            primaryRestarts();
        } else if (incident < 11) {
            primaryFails();
        } else if (incident < 13) {
            falseAlarm();
        } else if (incident < 16) {
            takeover();
        } else if (incident < 18 || !hasIntermediate) {
            forcedFailover();
        } else {
            intermediateFails();
        }
        sim.settle();
        sim.servers().forEach(this::countOutages);
    }

    // The cluster

    private void addServers() {
        sim.setFlavor(oneIn(3) ? Flavor.MARIADB : Flavor.MYSQL);
        sim.addCluster(PRIMARY);
        sim.count(sim.server(PRIMARY).flavor() == Flavor.MARIADB ? Coverage.MARIADB : Coverage.MYSQL);
        int direct = oneIn(8) ? 1 : random.nextInt(2, 5);
        hasIntermediate = oneIn(3);
        int total = direct + (hasIntermediate ? random.nextInt(1, 3) : 0);
        for (int i = 0; i < total; i++) {
            String host = "db" + (i + 2);
            sim.addReplica(host, i < direct ? PRIMARY : INTERMEDIATE);
            replicas.add(host);
        }
        directReplicas.addAll(replicas.subList(0, direct));
        boolean hasDataCenters = oneIn(3);
        Duration connectRetry = Duration.ofSeconds(pick(List.of(1, 10, 10, 60)));
        for (SimServer server : sim.servers()) {
            server.setConnectRetry(connectRetry);
            server.setRelayLogRecovery(oneIn(3));
            if (hasDataCenters) {
                server.setPlace(new ServerLocation(pick(List.of("east", "west")), "", ""));
            }
        }
        if (!oneIn(3)) {
            enableSemiSync();
        }
        if (direct > 1 && oneIn(12)) {
            String delayed = directReplicas.get(direct - 1);
            sim.note(delayed + " is delayed");
            sim.server(delayed).setSqlDelay(Duration.ofSeconds(10));
        }
    }

    private void enableSemiSync() {
        Duration timeout = oneIn(4) ? Duration.ofSeconds(random.nextInt(1, 11)) : Duration.ofDays(1);
        sim.server(PRIMARY).enableSemiSyncSource(timeout);
        List<String> acknowledging = directReplicas.stream()
                .filter(host -> host.equals(INTERMEDIATE) || !oneIn(4))
                .toList();
        acknowledging.forEach(host -> sim.server(host).enableSemiSyncReplica());
        sim.note("semi-sync waits " + timeout + " for one of " + acknowledging);
    }

    private void configure() {
        sometimes(2, RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
        sometimes(2, RecoveryKeys.AUTOMATIC_REJOIN, "attach");
        sometimes(2, RecoveryKeys.PRIMARY_STALL_SECONDS, 3);
        sometimes(3, DiscoveryKeys.INSTANCE_POLL_SECONDS, 2);
        sometimes(3, RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
        sometimes(3, RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
        sometimes(4, RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER, false);
        sometimes(6, RecoveryKeys.FAILURE_AGREEMENT, "quorum");
        sometimes(6, RecoveryKeys.RECOVER_WRITABLE_REPLICAS, true);
        sometimes(8, RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, true);
        sometimes(8, RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER, true);
        sometimes(10, RecoveryKeys.PREVENT_LAST_RESORT_PROMOTION, true);
        sometimes(10, RecoveryKeys.FAILURE_CONFIRMATION_REPLICAS, 2);
        for (HookPoint point : List.of(HookPoint.PRE_FAILOVER, HookPoint.FENCING, HookPoint.POST_FAILOVER)) {
            if (oneIn(5)) {
                sim.hooks().set(point, millis(100, 3_000), values -> true);
            }
        }
    }

    /** Sets promotion rules and replica faults that exist before the incident begins. */
    private void prepare() {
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
                case 1 -> inject(Coverage.ERRANT_TRANSACTION, () -> faults.writeErrant(replica));
                default -> faults.begin(replica, pick(List.of(Outage.KILL, Outage.HANG)));
            }
            // Errant transactions count after a second probe.
            sim.sleep(sim.configuration()
                    .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                    .multipliedBy(3)
                    .plusSeconds(1));
        }
    }

    // Incidents

    private void primaryFails() {
        letReplicasDiverge();
        sim.invariants().predictFailureOf(PRIMARY);
        complicate();
        sometimesRestartCandidate();
        sometimesInterruptTwice();
        faults.begin(PRIMARY, realOutage());
        int ending = random.nextInt(10);
        if (ending == 0) {
            faults.after(millis(100, 10_000), () -> bringBack(PRIMARY, true));
        } else if (ending == 1) {
            faults.atStep(random.nextInt(1, STEPS), () -> bringBack(PRIMARY, true));
        }
        awaitRecoveries();
        if (ending < 7) {
            sim.sleep(millis(0, 3_000));
            bringBack(PRIMARY, true);
            sim.sleep(millis(0, 1_000));
            sometimesRestartFencedPrimary();
        }
    }

    /** The failover has stopped trying to fence the old primary by then, so only the reconciler can set it read-only. */
    private void sometimesRestartFencedPrimary() {
        SimServer old = sim.server(PRIMARY);
        boolean isFenced = sim.state().recoveries().servers().isFenced(old.key()) && old.isUp() && old.isReadOnly();
        boolean mayRejoin =
                sim.configuration().get(RecoveryKeys.AUTOMATIC_REJOIN).equals("attach");
        if (isFenced && !mayRejoin && faults.ongoing(old).isEmpty() && rare.nextInt(6) == 0) {
            faults.kill(PRIMARY);
            sim.sleep(Duration.ofMillis(rare.nextInt(100, 1_000)));
            faults.restart(PRIMARY, true, 0);
        }
    }

    /** The primary is back before it can be replaced. */
    private void primaryRestarts() {
        complicate();
        faults.kill(PRIMARY);
        sim.sleep(millis(5, 80));
        faults.restart(PRIMARY, oneIn(5), oneIn(4) ? random.nextInt(1, 6) : 0);
        awaitRecoveries();
    }

    /** Nothing here justifies a failover. */
    private void falseAlarm() {
        complicate();
        Duration length = millis(100, 12_000);
        switch (random.nextInt(4)) {
            case 0 -> {
                // Lossless semi-sync allows a failover after a shorter stall.
                boolean isSemiSync = sim.server(PRIMARY).instance().semiSync().sourceEnabled();
                int stall = sim.configuration().get(RecoveryKeys.PRIMARY_STALL_SECONDS);
                length = millis(100, isSemiSync ? 900 : stall * 1_000 - 300);
                faults.begin(PRIMARY, pick(List.of(Outage.HANG, Outage.ISOLATE)));
            }
            case 1 -> faults.begin(PRIMARY, Outage.CUT_FROM_NODES);
            case 2 -> faults.begin(PRIMARY, Outage.CUT_FROM_LEADER);
            default -> replicaFails();
        }
        sim.sleep(length);
        faults.end(PRIMARY);
    }

    private void takeover() {
        letReplicasDiverge();
        complicate();
        var result = sim.takeOver(PRIMARY, target());
        sim.waitUntil(result::isDone, Duration.ofSeconds(2));
        awaitEnd();
    }

    private void forcedFailover() {
        letReplicasDiverge();
        if (oneIn(3)) {
            faults.begin(PRIMARY, pick(List.of(Outage.values())));
        }
        complicate();
        sometimesRestartCandidate();
        var result = sim.forceFailover(PRIMARY, target());
        sim.waitUntil(result::isDone, Duration.ofSeconds(2));
        awaitEnd();
        bringBack(PRIMARY, true);
    }

    private void intermediateFails() {
        complicate();
        faults.begin(INTERMEDIATE, realOutage());
        awaitRecoveries();
        if (oneIn(2)) {
            faults.end(INTERMEDIATE);
        }
    }

    private void letReplicasDiverge() {
        if (oneIn(2)) {
            for (String replica : directReplicas) {
                if (oneIn(3)) {
                    faults.delayReceiver(replica, millis(500, 1_500));
                } else if (oneIn(3)) {
                    faults.slowApplier(replica, millis(50, 300));
                }
            }
            sim.sleep(millis(100, 500));
        }
        if (directReplicas.size() > 1 && rare.nextInt(8) == 0) {
            // The preferred replica will have to copy transactions from another replica.
            String behind = directReplicas.get(rare.nextInt(directReplicas.size()));
            sim.setPromotionRule(behind, PromotionRule.PREFER);
            faults.delayReceiver(behind, Duration.ofMillis(rare.nextInt(600, 1_500)));
            sim.sleep(Duration.ofMillis(500));
        }
    }

    // Faults during the recovery

    private void complicate() {
        int count = pick(List.of(0, 0, 1, 1, 1, 1, 2, 2));
        for (int i = 0; i < count; i++) {
            faults.atStep(random.nextInt(1, STEPS), oneIn(2) ? this::nodeFails : this::serverFails);
        }
        if (oneIn(8)) {
            inject(Coverage.LAGGING_FOLLOWERS, () -> faults.lagFollowers(millis(500, 10_000)));
        }
    }

    private void nodeFails() {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> inject(Coverage.LEADER_CRASH, () -> faults.crashLeader(millis(100, 5_000)));
            case 3, 4 -> inject(Coverage.LEADER_TRANSFER, faults::transferLeadership);
            case 5 -> inject(Coverage.LEADER_ISOLATION, () -> faults.isolateLeader(millis(500, 6_000)));
            case 6 -> inject(Coverage.LEADER_PAUSE, () -> faults.pauseLeader(millis(200, 5_000)));
            case 7 -> inject(Coverage.LOST_LEASE, () -> faults.doubtLease(millis(50, 1_900)));
            default -> inject(Coverage.UNKNOWN_OUTCOME, () -> faults.loseOutcome(oneIn(2)));
        }
    }

    private void serverFails() {
        if (oneIn(3)) {
            statementFails();
        } else if (oneIn(6)) {
            faults.begin(PRIMARY, realOutage());
            faults.after(millis(100, 8_000), () -> bringBack(PRIMARY, true));
        } else {
            replicaFails();
        }
    }

    private void statementFails() {
        switch (random.nextInt(3)) {
            case 0 -> onNextStatement(Fate.LOSE_REPLY, Coverage.LOST_REPLY);
            case 1 -> onNextStatement(Fate.LOSE_REQUEST, Coverage.LOST_REQUEST);
            default -> onNextStatement(Fate.FAIL, Coverage.FAILED_STATEMENT);
        }
    }

    private void onNextStatement(Fate fate, Coverage event) {
        faults.beforeStatement(any -> true, () -> sim.count(event));
        faults.onStatement(any -> true, fate);
    }

    /** Often picks the candidate, because its failure is the hardest to recover from. */
    private void replicaFails() {
        String replica = sim.state().recoveries().running().stream()
                .flatMap(recovery -> recovery.undertaking().stream())
                .flatMap(intent -> intent.successor().stream())
                .findFirst()
                .filter(candidate -> oneIn(2))
                .map(candidate -> candidate.host())
                .orElseGet(() -> pick(replicas));
        if (!sim.state().recoveries().running().isEmpty()) {
            sim.count(Coverage.SECOND_FAILURE);
        }
        faults.begin(replica, pick(List.of(Outage.values())));
        if (!oneIn(4)) {
            faults.after(millis(100, 8_000), () -> bringBack(replica, false));
        }
    }

    /**
     * The first candidate restarts without its last transactions. A slow fencing hook lets that happen between two statements
     * of the failover, so that no statement fails.
     */
    private void sometimesRestartCandidate() {
        if (rare.nextInt(10) != 0) {
            return;
        }
        sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(rare.nextInt(1_000, 3_000)), values -> true);
        onFirst(
                change -> candidateIn(change).isPresent(),
                change -> restartWithLoss(candidateIn(change).orElseThrow().host()));
    }

    private static Optional<InstanceKey> candidateIn(Change change) {
        return change instanceof RecoveryChange.RecordIntent intent
                ? intent.undertaking().successor()
                : Optional.empty();
    }

    private void restartWithLoss(String host) {
        Duration untilKill = Duration.ofMillis(rare.nextInt(300));
        Duration untilStart = untilKill.plusMillis(rare.nextInt(100, 1_000));
        faults.after(untilKill, () -> faults.kill(host));
        faults.after(untilStart, () -> faults.restart(host, false, rare.nextInt(1, 6)));
    }

    /** The leader crashes during the recovery, and so does the leader that resumes the recovery. */
    private void sometimesInterruptTwice() {
        if (rare.nextInt(16) == 0) {
            onFirst(RecoveryChange.RegisterRecovery.class::isInstance, change -> crashLeaderSoon());
            onFirst(RecoveryChange.ReplaceRecovery.class::isInstance, change -> crashLeaderSoon());
        }
    }

    private void crashLeaderSoon() {
        Duration downtime = Duration.ofMillis(rare.nextInt(100, 1_000));
        faults.atStep(rare.nextInt(1, 15), () -> inject(Coverage.LEADER_CRASH, () -> faults.crashLeader(downtime)));
    }

    private void bringBack(String host, boolean wasPrimary) {
        if (wasPrimary) {
            faults.restart(host, oneIn(2), oneIn(5) ? random.nextInt(1, 6) : 0);
        } else {
            faults.restart(host, false, rare.nextInt(3) == 0 ? rare.nextInt(1, 6) : 0);
        }
    }

    // Coverage

    private void inject(Coverage event, Runnable fault) {
        sim.count(event);
        fault.run();
    }

    private void countOutages(SimServer server) {
        for (Faults.Period period : faults.outages(server)) {
            sim.count(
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
            sim.count(server.name().equals(PRIMARY) ? Coverage.PRIMARY_LOST_DATA : Coverage.REPLICA_LOST_DATA);
        }
    }

    // Helpers

    /** Runs the action when the first change that matches is committed. The action must not block. */
    private void onFirst(Predicate<Change> condition, Consumer<Change> action) {
        sim.raft().listen(new SimRaft.Listener() {
            private boolean isDone;

            @Override
            public void committed(String node, Change change, Transition transition) {
                if (!isDone && transition.outcome().isDone() && condition.test(change)) {
                    isDone = true;
                    action.accept(change);
                }
            }
        });
    }

    private void awaitRecoveries() {
        sim.waitUntil(() -> !sim.recoveries().isEmpty(), RECOVERY_BEGINS_WITHIN);
        awaitEnd();
    }

    private void awaitEnd() {
        sim.waitUntil(() -> sim.state().recoveries().running().isEmpty(), Duration.ofSeconds(40));
    }

    private Outage realOutage() {
        return pick(List.of(Outage.KILL, Outage.KILL, Outage.KILL, Outage.POWER_OFF, Outage.HANG, Outage.ISOLATE));
    }

    private Optional<String> target() {
        return oneIn(2) ? Optional.of(pick(directReplicas)) : Optional.empty();
    }

    private <T> void sometimes(int oneIn, Key<T> key, T value) {
        if (oneIn(oneIn)) {
            sim.configure(key, value);
        }
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Duration millis(int min, int max) {
        return Duration.ofMillis(random.nextInt(min, max));
    }
}
