package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scripted cases: a given cluster, a given fault and the expected outcome. */
class ScriptedFailoverTest {

    enum LeaderFault {
        CRASH(faults -> faults.crashLeader(Duration.ofSeconds(1))),
        TRANSFER(Faults::transferLeadership);

        @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
        final Consumer<Faults> injector;

        LeaderFault(Consumer<Faults> injector) {
            this.injector = injector;
        }
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void thePreferredReplicaCatchesUpAndIsPromoted(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.addLoad(Duration.ofMillis(50));
            sim.start();
            sim.setPromotionRule("db3", PromotionRule.PREFER);
            sim.faults().delayReceiver("db3", Duration.ofMillis(600));
            sim.sleep(Duration.ofMillis(500));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            sim.settle();
            assertThat(sim.server("db2").source()).contains(sim.key("db3"));
        });
    }

    @Test
    void aFencingHookCanVetoThePromotion() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.hooks().fail(HookPoint.FENCING);
            sim.start();

            sim.faults().kill("db1");

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(recovery.result().orElseThrow().hasChangedNothing()).isTrue();
            assertThat(sim.servers()).noneMatch(SimServer::isWritable);
        });
    }

    @ParameterizedTest
    @EnumSource(LeaderFault.class)
    void aFailoverSurvivesTheLossOfTheLeaderAtEveryStep(LeaderFault fault) {
        runWithFaultAtEveryStep(fault, sim -> sim.faults().kill("db1"));
    }

    @ParameterizedTest
    @EnumSource(LeaderFault.class)
    void aTakeoverSurvivesTheLossOfTheLeaderAtEveryStep(LeaderFault fault) {
        runWithFaultAtEveryStep(fault, sim -> {
            var _ = sim.takeOver("db1", Optional.of("db2"));
        });
    }

    /** Repeats the incident with the fault one step later each time, until the incident ends before the fault. */
    private static void runWithFaultAtEveryStep(LeaderFault fault, Consumer<Simulation> incident) {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int steps = 0;
        while (isInjected.getAndSet(false)) {
            int step = ++steps;
            Simulation.run(step, sim -> {
                sim.addCluster("db1", "db2", "db3");
                sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
                sim.server("db2").enableSemiSyncReplica();
                sim.server("db3").enableSemiSyncReplica();
                sim.addLoad(Duration.ofMillis(100));
                sim.start();
                sim.faults().atStep(step, () -> {
                    isInjected.set(true);
                    fault.injector.accept(sim.faults());
                });

                incident.accept(sim);
                sim.sleep(Duration.ofSeconds(3));
                sim.settle();

                assertThat(sim.servers()).filteredOn(SimServer::isWritable).hasSize(1);
            });
        }
        assertThat(steps).isGreaterThan(20);
    }
}
