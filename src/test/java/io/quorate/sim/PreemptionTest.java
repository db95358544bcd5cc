package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.plan.server.StopReplicaNicely;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.model.Maintenance;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.JobKind;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A failover waits for no work of a lower priority. */
class PreemptionTest {

    private static final Duration SLOW_HOOK = Duration.ofSeconds(45);

    private static void start(Simulation sim, Flavor flavor, String durability) {
        sim.setFlavor(flavor);
        sim.addCluster("db1", "db2", "db3", "db4");
        sim.addLoad(Duration.ofMillis(200));
        sim.start();
        if (!durability.isEmpty()) {
            sim.sleep(Duration.ofSeconds(12));
            String id = sim.cluster("db1").id().orElseThrow();
            sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(Map.of("durability", durability))));
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
        }
        sim.sleep(Duration.ofSeconds(12));
    }

    private static void start(Simulation sim) {
        start(sim, Flavor.MYSQL, "");
    }

    private static boolean isReplaced(Simulation sim) {
        return sim.servers().stream().anyMatch(server -> !server.name().equals("db1") && server.isWritable());
    }

    /** The simulated time from now until another server than db1 is writable. */
    private static Duration awaitReplacement(Simulation sim) {
        Instant start = sim.clock().instant();
        sim.await("a new primary", () -> isReplaced(sim));
        return Duration.between(start, sim.clock().instant());
    }

    /** Twice the time of an ordinary failover, plus a second. */
    private static Duration limit(Flavor flavor, String durability, Outage outage) {
        AtomicReference<Duration> time = new AtomicReference<>(Duration.ZERO);
        Simulation.run(sim -> {
            start(sim, flavor, durability);
            sim.faults().beginOutage("db1", outage);
            time.set(awaitReplacement(sim));
        });
        return time.get().multipliedBy(2).plusSeconds(1);
    }

    /** Returns once the takeover waits for this hook. The failover's own hooks are fast. */
    private static CompletableFuture<RecoveryOutcome> takeOverWithSlowHook(Simulation sim, HookPoint point) {
        sim.hooks().set(point, SLOW_HOOK, values -> true);
        CompletableFuture<RecoveryOutcome> takeover = sim.takeOver("db1", Optional.of("db2"));
        sim.await("the hook", () -> hookPoints(sim).contains(point));
        sim.hooks().set(point, Duration.ZERO, values -> true);
        return takeover;
    }

    private static List<HookPoint> hookPoints(Simulation sim) {
        return sim.hooks().runs().stream().map(SimHooks.Run::point).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "PRE_GRACEFUL_TAKEOVER, KILL, MYSQL, ''",
        "PRE_GRACEFUL_TAKEOVER, KILL, MARIADB, lossless",
        "PRE_GRACEFUL_TAKEOVER, HANG, MYSQL, ''",
        "PRE_FAILOVER, KILL, MYSQL, lossless",
        "PRE_FAILOVER, HANG, MYSQL, lossless",
        "PRE_FAILOVER, POWER_OFF, MARIADB, ''"
    })
    void aFailoverDoesNotWaitForATakeoversHook(HookPoint point, Outage outage, Flavor flavor, String durability) {
        Duration limit = limit(flavor, durability, outage);
        Simulation.run(sim -> {
            start(sim, flavor, durability);
            var _ = takeOverWithSlowHook(sim, point);

            sim.faults().beginOutage("db1", outage);

            assertThat(awaitReplacement(sim)).isLessThanOrEqualTo(limit);
            sim.sleep(SLOW_HOOK);
            sim.settle();
            assertThat(sim.recoveries())
                    .extracting(RecoveryRecord::kind)
                    .containsExactly(RecoveryKind.TAKEOVER, RecoveryKind.PRIMARY);
            assertThat(sim.recoveries().get(0).result().orElseThrow().hasChangedNothing())
                    .isTrue();
            // These hooks would send the applications back to the failed primary, at any time during the failover.
            assertThat(hookPoints(sim)).doesNotContain(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
            assertThat(sim.recoveries()).noneMatch(RecoveryRecord::hasPendingHooks);
        });
    }

    @Test
    void thePreFailoverHooksAreUndoneIfNoFailoverFollows() {
        Simulation.run(sim -> {
            start(sim);
            CompletableFuture<RecoveryOutcome> takeover = takeOverWithSlowHook(sim, HookPoint.PRE_FAILOVER);
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.MarkHooksPending) {
                        sim.faults().restart("db1", /* isWritable= */ true, 0);
                    }
                }
            });

            sim.faults().kill("db1");

            sim.await(takeover);
            sim.settle();
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db1"));
            assertThat(hookPoints(sim)).containsOnlyOnce(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
        });
    }

    @Test
    void aFailureThatMayNotBeRecoveredIsCriticalAndLeavesTheTakeoverAlone() {
        Simulation.run(sim -> {
            start(sim);
            sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
            var _ = takeOverWithSlowHook(sim, HookPoint.PRE_GRACEFUL_TAKEOVER);

            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(2));

            assertThat(sim.recoveries()).singleElement().matches(RecoveryRecord::isRunning);
            assertThat(new SimJobs(sim).findings("db1"))
                    .anyMatch(finding -> finding.severity() == FindingSeverity.CRITICAL
                            && finding.server().equals(Optional.of(sim.key("db1"))));
        });
    }

    @Test
    void aForcedFailoverPreemptsATakeover() {
        Simulation.run(sim -> {
            start(sim);
            var _ = takeOverWithSlowHook(sim, HookPoint.PRE_GRACEFUL_TAKEOVER);

            var forced = sim.forceFailover("db1", Optional.of("db3"));

            assertThat(awaitReplacement(sim)).isLessThan(Duration.ofSeconds(5));
            assertThat(sim.await(forced)).isInstanceOf(RecoveryOutcome.Completed.class);
            sim.settle();
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db3"));
        });
    }

    @Test
    void aForcedFailoverIsRefusedIfTheTakeoverWasPastItsPointOfNoReturn() {
        Simulation.run(sim -> {
            start(sim);
            sim.faults().beforeStatement(statement -> statement.kind() == Statement.Kind.SET_READ_ONLY, () -> {
                sim.faults().beginOutage("db2", Outage.HANG);
                sim.faults().runAfter(Duration.ofMillis(500), () -> sim.faults().endOutage("db2"));
            });
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await("the write outage", () -> !sim.server("db1").isWritable());

            assertThat(sim.await(sim.forceFailover("db1", Optional.empty())))
                    .isInstanceOf(RecoveryOutcome.Refused.class);

            sim.settle();
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db2"));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, '', KILL",
        "MYSQL, lossless, KILL",
        "MARIADB, lossless, KILL",
        "MYSQL, '', ISOLATE",
        "MYSQL, lossless, HANG",
        "MARIADB, lossless, HANG"
    })
    void thePrimaryFailsAtEveryStepOfATakeover(Flavor flavor, String durability, Outage outage) {
        failAtEveryStep(flavor, durability, outage, sim -> {
            var _ = sim.takeOver("db1", Optional.of("db2"));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"TAKEOVER", "DRILL"})
    void thePrimaryDiesAtEveryStepOfAJobsTakeover(JobKind kind) {
        failAtEveryStep(Flavor.MYSQL, "lossless", Outage.KILL, sim -> {
            SimJobs jobs = new SimJobs(sim);
            jobs.start(jobs.after(Duration.ofSeconds(1), jobs.request(kind, Map.of("target", "db2:3306"), "db1")));
        });
    }

    @Test
    void theTargetDiesAtEveryStepAfterItBecameWritable() {
        AtomicBoolean wasRunning = new AtomicBoolean(true);
        for (int i = 1; wasRunning.get(); i++) {
            int step = i;
            Simulation.run(step, sim -> {
                start(sim, Flavor.MYSQL, "lossless");
                sim.faults()
                        .beforeStatement(
                                statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                                () -> sim.faults().atStep(step, () -> {
                                    wasRunning.set(sim.recoveries().get(0).isRunning());
                                    sim.faults().kill("db2");
                                }));
                sim.await(sim.takeOver("db1", Optional.of("db2")));
                sim.await("the kill", () -> !sim.server("db2").isWritable());

                sim.await("a new primary", () -> sim.servers().stream().anyMatch(SimServer::isWritable));
                sim.settle();
                assertThat(sim.servers()).filteredOn(SimServer::isWritable).hasSize(1);
            });
        }
    }

    /** Fails db1 one step later each time, until db1 has been replaced before that step. */
    private static void failAtEveryStep(
            Flavor flavor, String durability, Outage outage, Consumer<Simulation> beginTakeover) {
        // A silent primary lets one statement of the takeover time out, and then one probe.
        Duration limit = limit(flavor, durability, outage).plusSeconds(outage == Outage.KILL ? 0 : 8);
        AtomicBoolean wasStillPrimary = new AtomicBoolean(true);
        int steps = 0;
        while (wasStillPrimary.get()) {
            int step = ++steps;
            Simulation.run(step, sim -> {
                start(sim, flavor, durability);
                AtomicReference<Instant> failedAt = new AtomicReference<>(Instant.MAX);
                beginTakeover.accept(sim);
                sim.faults().atStep(step, () -> {
                    wasStillPrimary.set(!isReplaced(sim));
                    failedAt.set(sim.clock().instant());
                    sim.faults().beginOutage("db1", outage);
                });

                sim.await("a new primary", () -> isReplaced(sim));

                assertThat(sim.clock().instant().minus(limit)).isBeforeOrEqualTo(failedAt.get());
                sim.await("the failure", () -> !failedAt.get().equals(Instant.MAX));
                if (outage != Outage.KILL) {
                    sim.faults().endOutage("db1");
                    sim.await("the fence", sim.server("db1")::isReadOnly);
                }
                sim.settle();
                assertThat(sim.servers()).filteredOn(SimServer::isWritable).hasSize(1);
            });
        }
        assertThat(steps).isGreaterThan(10);
    }

    @Test
    void anOperationsLockDoesNotDelayAFailoverButAnOperatorsMaintenanceStopsIt() {
        Duration limit = limit(Flavor.MYSQL, "", Outage.KILL);
        for (boolean isLock : List.of(true, false)) {
            Simulation.run(sim -> {
                start(sim);
                Instant now = sim.clock().instant();
                sim.commit(
                        isLock
                                ? new MetadataChange.LockServers(
                                        new TreeSet<>(List.of(sim.key("db1"))),
                                        "ann",
                                        "flush logs" + Maintenance.LOCK_MARK,
                                        now,
                                        now.plusSeconds(30))
                                : new MetadataChange.BeginMaintenance(
                                        sim.key("db1"), "ann", "new disk", now, Optional.of(now.plusSeconds(30))));

                sim.faults().kill("db1");

                assertThat(sim.waitUntil(() -> isReplaced(sim), isLock ? limit : Duration.ofSeconds(25)))
                        .isEqualTo(isLock);
            });
        }
    }

    @Test
    void aFailoverStopsARunningOperationBeforeItsNextStatement() {
        Simulation.run(sim -> {
            start(sim);
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(10), values -> true);
            // The operation stops the I/O thread, and waits for the backlog before it stops the SQL thread.
            sim.faults().beforeStatement(statement -> statement.kind() == Statement.Kind.STOP_REPLICATION, () -> {
                sim.faults().kill("db1");
            });
            sim.faults().slowApplier("db3", Duration.ofSeconds(1));
            sim.sleep(Duration.ofMillis(800));

            OperationReport report = sim.await(sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(OperationRequest.of(new StopReplicaNicely(sim.key("db3"), SLOW_HOOK), "ann"))
                    .toCompletableFuture());

            assertThat(((OperationReport.FinishedRun) report)
                            .report()
                            .mayContinue()
                            .objection())
                    .isPresent();
            assertThat(sim.awaitRecovery().successor()).isPresent();
        });
    }

    @Test
    void aResumedRecoveryKeepsItsNamedSuccessorAndSkipsTheHooksAgain() {
        AtomicBoolean wasInjected = new AtomicBoolean(true);
        AtomicBoolean wasResumed = new AtomicBoolean();
        for (int i = 1; wasInjected.getAndSet(false); i++) {
            int step = i;
            Simulation.run(step, sim -> {
                start(sim);
                sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
                sim.faults().kill("db1");
                sim.sleep(Duration.ofSeconds(5));
                int earlierHooks = hookPoints(sim).size();
                sim.faults().atStep(step, () -> {
                    wasInjected.set(!isReplaced(sim));
                    sim.faults().crashLeader(Duration.ofSeconds(1));
                });

                var _ = sim.awaitLeader()
                        .controlPlane()
                        .supervisors()
                        .recover(sim.key("db1"), Optional.of(sim.key("db4")), /* skipsHooks= */ true);
                sim.sleep(Duration.ofSeconds(30));

                wasResumed.compareAndSet(false, sim.recoveries().size() > 1);
                if (!sim.recoveries().isEmpty()) {
                    assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db4"));
                }
                assertThat(hookPoints(sim).stream().skip(earlierHooks)).isSubsetOf(HookPoint.ON_FAILURE_DETECTION);
            });
        }
        assertThat(wasResumed).isTrue();
    }
}
