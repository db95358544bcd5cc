package io.quorate.health.alerts.plan;

import static io.quorate.health.alerts.AlertFixtures.DELAY_SECONDS;
import static io.quorate.health.alerts.AlertFixtures.PAGERDUTY;
import static io.quorate.health.alerts.AlertFixtures.RESOLVE_DELAY_SECONDS;
import static io.quorate.health.alerts.AlertFixtures.SLACK;
import static io.quorate.health.alerts.AlertFixtures.START;
import static io.quorate.health.alerts.AlertFixtures.finding;
import static io.quorate.health.alerts.AlertFixtures.receiver;
import static io.quorate.health.alerts.AlertFixtures.report;
import static io.quorate.health.alerts.AlertFixtures.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Three engines under random leader changes, restarts, lost commits, flapping findings and a failing receiver. */
class AlertPropertiesTest {

    private static final int RUNS = 40;
    private static final int FAULT_SECONDS = 400;
    private static final int SETTLE_SECONDS = 90;
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final AlertSettings SETTINGS = settings(receiver("healthy", SLACK), receiver("flaky", PAGERDUTY));

    @Test
    void eachIncidentGivesOneAlertIfTheLeaderStoresEachDeliveryBeforeItIsReplaced() {
        int alertCount = 0;
        for (int run = 0; run < RUNS; run++) {
            Simulation simulation = new Simulation(TestSeed.get() + run, /* losesStateWithLeader= */ false);
            simulation.run();
            assertThat(simulation.repeats).as("repeats in run %d", run).isEmpty();
            alertCount += simulation.alertCount;
        }
        assertThat(alertCount).isGreaterThan(RUNS);
    }

    @Test
    void receiversEndUpWithTheCurrentFindingsEvenIfALeaderDiesBeforeItStoresADelivery() {
        int repeatCount = 0;
        for (int run = 0; run < RUNS; run++) {
            Simulation simulation = new Simulation(TestSeed.get() + run, /* losesStateWithLeader= */ true);
            simulation.run();
            assertThat(simulation.repeats.size())
                    .as("repeats in run %d", run)
                    .isLessThanOrEqualTo(simulation.leaderChanges * IDS.size());
            repeatCount += simulation.repeats.size();
        }
        assertThat(repeatCount)
                .as("repeats, which show that the faults took effect")
                .isPositive();
    }

    private static final class Simulation {
        private final Random random;
        private final boolean losesStateWithLeader;
        private final List<AlertEngine> engines = new ArrayList<>();
        private final Set<String> present = new TreeSet<>();
        private final Map<String, Long> changedAt = new HashMap<>();
        /** When each finding had last been present, or absent, for its whole delay. */
        private final Map<String, Long> lastedAt = new HashMap<>();

        private final Map<String, Long> endedAt = new HashMap<>();
        private final Set<String> openAtReceivers = new TreeSet<>();
        private final List<Notification> repeats = new ArrayList<>();
        private final List<Runnable> slowReplies = new ArrayList<>();
        private ReplicatedState state = ReplicatedState.EMPTY;
        private long second;
        private int leader;
        private int leaderChanges;
        private long probedAt;
        private int lostCommitsInARow;
        private int alertCount;
        private boolean hasFaults = true;
        private boolean isFlakyDown;

        Simulation(long seed, boolean losesStateWithLeader) {
            this.random = new Random(seed * 7919);
            this.losesStateWithLeader = losesStateWithLeader;
            for (int node = 0; node < 3; node++) {
                engines.add(new AlertEngine(false));
            }
        }

        void run() {
            while (second < FAULT_SECONDS) {
                injectFaults();
                tick();
            }
            hasFaults = false;
            isFlakyDown = false;
            while (second < FAULT_SECONDS + SETTLE_SECONDS) {
                tick();
            }
            Set<String> expected = new TreeSet<>();
            SETTINGS.receivers().forEach(r -> present.forEach(id -> expected.add(Notification.key(r.name(), id))));
            assertThat(openAtReceivers).isEqualTo(expected);
            assertThat(state.alertState().notifications().keySet()).isEqualTo(expected);
        }

        private void injectFaults() {
            for (String id : IDS) {
                if (random.nextInt(12) == 0) {
                    changedAt.put(id, second + 1);
                    if (!present.remove(id)) {
                        present.add(id);
                    }
                }
            }
            isFlakyDown ^= random.nextInt(25) == 0;
            if (random.nextInt(25) == 0) {
                changeLeader();
            }
        }

        private void changeLeader() {
            if (!losesStateWithLeader) {
                commit();
            }
            if (random.nextBoolean()) {
                engines.set(leader, new AlertEngine(false));
            }
            leader = random.nextInt(engines.size());
            leaderChanges++;
            probedAt = second + random.nextInt(3 * RESOLVE_DELAY_SECONDS);
        }

        private void tick() {
            second++;
            recordDurations();
            List.copyOf(slowReplies).stream()
                    .filter(reply -> !hasFaults || random.nextInt(3) == 0)
                    .forEach(reply -> {
                        slowReplies.remove(reply);
                        reply.run();
                    });
            boolean hasProbed = second >= probedAt;
            List<Finding> findings = present.stream()
                    .filter(id -> hasProbed)
                    .map(id -> finding(id, FindingSeverity.CRITICAL))
                    .toList();
            for (int node = 0; node < engines.size(); node++) {
                AlertEngine engine = engines.get(node);
                engine.observe(
                        new AlertEngine.Input(
                                SETTINGS,
                                node == leader ? OptionalLong.of(leaderChanges) : OptionalLong.empty(),
                                state.alertState(),
                                report(hasProbed, findings),
                                List.of(),
                                false,
                                START.plus(now())),
                        now());
                if (node == leader) {
                    commitOrLose();
                }
                engine.nextDeliveries(state.alertState(), now()).forEach(delivery -> send(engine, delivery));
            }
            assertHealthyReceiverIsNotDelayed();
        }

        private void recordDurations() {
            for (String id : IDS) {
                long duration = second - changedAt.getOrDefault(id, 0L);
                if (present.contains(id) && duration >= DELAY_SECONDS) {
                    lastedAt.put(id, second);
                } else if (!present.contains(id) && duration >= RESOLVE_DELAY_SECONDS) {
                    endedAt.put(id, second);
                }
            }
        }

        /** Loses too few commits in a row for a notification to be sent unstored; AlertEngineTest covers that. */
        private void commitOrLose() {
            if (hasFaults && lostCommitsInARow < AlertEngine.MAX_STORE_WAIT.toSeconds() - 1 && random.nextBoolean()) {
                lostCommitsInARow++;
            } else {
                lostCommitsInARow = 0;
                commit();
            }
        }

        private void commit() {
            engines.get(leader)
                    .nextChange(state.alertState())
                    .ifPresent(change -> state = change.applyTo(state).state());
        }

        private void send(AlertEngine engine, Delivery delivery) {
            boolean isHealthy = delivery.receiver().name().equals("healthy");
            if (isHealthy || !isFlakyDown) {
                delivery.notifications().forEach(notification -> receive(notification, isHealthy));
            } else if (random.nextBoolean()) {
                // The request arrives, but its reply is lost.
                delivery.notifications().forEach(notification -> receive(notification, false));
            }
            Runnable reply = isHealthy || !isFlakyDown
                    ? () -> engine.onDelivered(delivery, now())
                    : () -> engine.onFailed(delivery, "down", Duration.ZERO, now(), START);
            if (isHealthy) {
                reply.run();
            } else {
                slowReplies.add(reply);
            }
        }

        private void receive(Notification notification, boolean isHealthy) {
            String id = notification.alert().id();
            assertThat(notification.isFiring() ? lastedAt : endedAt)
                    .as("the findings that justify %s", notification)
                    .containsKey(id);
            boolean hasChanged = notification.isFiring()
                    ? openAtReceivers.add(notification.key())
                    : openAtReceivers.remove(notification.key());
            if (!isHealthy) {
                return;
            }
            if (!hasChanged) {
                repeats.add(notification);
            } else if (notification.isFiring()) {
                alertCount++;
            }
            // A few seconds may pass between the decision and the delivery, while commits are lost.
            assertThat((notification.isFiring() ? lastedAt : endedAt).get(id))
                    .as("the last second that justified %s", notification)
                    .isGreaterThan(second - 4 * AlertEngine.MAX_STORE_WAIT.toSeconds());
        }

        private void assertHealthyReceiverIsNotDelayed() {
            for (String id : present) {
                long visibleSince = Math.max(probedAt + 1, changedAt.getOrDefault(id, 0L));
                if (second - visibleSince > DELAY_SECONDS + AlertEngine.MAX_STORE_WAIT.toSeconds()) {
                    assertThat(openAtReceivers).as("at second %d", second).contains(Notification.key("healthy", id));
                }
            }
        }

        private Duration now() {
            return Duration.ofSeconds(second);
        }
    }
}
