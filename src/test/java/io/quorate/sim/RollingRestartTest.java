package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.ServerRestart;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerStatus;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import io.quorate.sim.SimJobs.LeaderLoss;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimLifecycle;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Restarts and upgrades the servers db1, db2 and db3 while leaders and servers fail. */
class RollingRestartTest {

    private static final Duration HOOK_TIME = Duration.ofSeconds(2);
    static final Map<String, String> UPGRADE = Map.of("version", "8.4");

    private static void addCluster(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.addLoad(Duration.ofMillis(500));
    }

    static void addLosslessCluster(Simulation sim) {
        sim.configure(DurabilityKeys.DURABILITY, "lossless");
        addCluster(sim);
    }

    /** Unlike the shipped hook, this one restarts the server whenever it runs. */
    static void addHook(Simulation sim) {
        sim.configure(HookKeys.RESTART_PROCESSES, List.of(HookDefinition.ofPlainString("restart")));
        sim.hooks().set(HookPoint.RESTART, HOOK_TIME, values -> {
            ServerRestart restart = (ServerRestart) values;
            SimLifecycle.restart(
                    sim.network().server(restart.target()),
                    Optional.of(restart.version())
                            .filter(text -> !text.isEmpty())
                            .map(series -> series + ".2"));
            return true;
        });
    }

    /** Starts the nodes, and returns a request with short waits. */
    static JobRequest start(Simulation sim, Map<String, String> parameters) {
        sim.start();
        sim.sleep(Duration.ofSeconds(5));
        refreshFindings(sim);
        Map<String, String> all = new HashMap<>(Map.of("warmUpSeconds", "5", "timeoutSeconds", "40"));
        all.putAll(parameters);
        return new SimJobs(sim).request(JobKind.ROLLING_RESTART, all, "db1");
    }

    /** A real node does this on a timer. It expires the cached failover plans. */
    private static void refreshFindings(Simulation sim) {
        sim.leader().ifPresent(leader -> leader.services().ports().findings().report());
        sim.clock().after(Duration.ofSeconds(5), () -> refreshFindings(sim));
    }

    /** Runs the script once job 1 has started. */
    private static void run(
            Consumer<Simulation> setUp, Map<String, String> parameters, BiConsumer<Simulation, SimJobs> script) {
        Simulation.run(sim -> {
            setUp.accept(sim);
            SimJobs jobs = new SimJobs(sim);
            jobs.start(start(sim, parameters));
            script.accept(sim, jobs);
        });
    }

    static void assertState(Job job, JobState state) {
        assertThat(job.state()).as(job.message()).isEqualTo(state);
    }

    static void assertNothingIsLeft(Simulation sim) {
        assertThat(TestTags.of(sim.state()).values()).noneMatch(tags -> tags.containsKey("restart-pending"));
        assertThat(sim.state().metadata().downtimes().values())
                .noneMatch(downtime -> downtime.reason().startsWith("job"));
    }

    static void assertEachRestartedOnce(Simulation sim, Job job, String primary) {
        assertState(job, JobState.SUCCEEDED);
        sim.settle();
        assertThat(sim.servers()).allSatisfy(server -> {
            assertThat(server.restartBehavior().restarts()).as(server.name()).isEqualTo(1);
            assertThat(server.isWritable()).isEqualTo(server.name().equals(primary));
            assertThat(server.isReplicating()).isEqualTo(!server.name().equals(primary));
        });
        assertThat(sim.recoveries()).allMatch(recovery -> recovery.kind() == RecoveryKind.TAKEOVER);
        assertNothingIsLeft(sim);
    }

    /** Collects what must never be true, not even for a moment. */
    private static List<String> watch(Simulation sim, List<String> violations) {
        for (SimServer server : sim.servers()) {
            boolean isListed = sim.servers().stream()
                    .filter(SimServer::isWritable)
                    .map(primary -> sim.state().tagsOf(primary.key()))
                    .flatMap(tags -> TestTags.entryIn(tags, Acknowledgers.class).stream())
                    .anyMatch(record -> record.servers().contains(server.key()));
            if (!server.isRunning() && isListed) {
                violations.add(server + " is down while it is a stored acknowledger");
            }
            if (server.isUp()
                    && server.isReplicating()
                    && ReplicationCompatibility.isOlder(
                            server.instance(),
                            sim.network().server(server.source().orElseThrow()).instance())) {
                violations.add(server + " replicates from a newer server");
            }
        }
        if (sim.servers().stream().filter(server -> !server.isRunning()).count() > 1) {
            violations.add("two servers are down");
        }
        sim.clock().after(Duration.ofMillis(200), () -> watch(sim, violations));
        return violations;
    }

    @Test
    void eachServerIsUpgradedOnceIfTheLeaderCrashesAtAnyStep() {
        loseTheLeaderAtEveryStep(LeaderLoss.CRASH, /* isUpgrade= */ true, RollingRestartTest::addCluster);
    }

    /**
     * An operator is needed in two cases: the outcome of one of the takeover's commits is unknown, or the late statement
     * of a paused leader has stopped a replica.
     */
    private static Job finishAsOperator(Simulation sim, Job job, LeaderLoss loss) {
        List<SimServer> stoppedLate =
                sim.servers().stream().filter(sim.faults()::wasStopped).toList();
        stoppedLate.stream()
                .filter(server -> server.source().isPresent() && !server.isReplicating())
                .forEach(server -> server.startReplication(ReplicationThreads.BOTH));
        boolean mustResume = switch (loss) {
            case UNKNOWN_COMMIT, UNKNOWN_DROP ->
                job.clusters().get(0).steps().stream()
                        .anyMatch(step ->
                                step.effect() == JobStep.Effect.PROMOTES_SERVER && step.state() == WorkState.STOPPED);
            case PAUSE -> job.state() == JobState.STOPPED && !stoppedLate.isEmpty();
            case CRASH, TRANSFER -> false;
        };
        if (!mustResume) {
            return job;
        }
        SimJobs jobs = new SimJobs(sim);
        jobs.resume(job.id(), /* acceptsWarnings= */ true);
        return jobs.awaitRest(job.id());
    }

    static void loseTheLeaderAtEveryStep(LeaderLoss loss, boolean isUpgrade, Consumer<Simulation> addCluster) {
        List<String> violations = new ArrayList<>();
        int runs = SimJobs.runWithFaultAtEveryStep(
                sim -> {
                    addCluster.accept(sim);
                    if (isUpgrade) {
                        addHook(sim);
                    }
                    JobRequest request = start(sim, isUpgrade ? UPGRADE : Map.of());
                    watch(sim, violations);
                    return request;
                },
                sim -> loss.inject(sim.faults()),
                (sim, job) -> {
                    assertEachRestartedOnce(sim, finishAsOperator(sim, job, loss), "db2");
                    assertThat(violations).isEmpty();
                    assertThat(sim.servers())
                            .allMatch(server -> server.instance().version().minor() == (isUpgrade ? 4 : 0));
                });
        assertThat(runs).isGreaterThan(40);
    }

    /** The lock of a rejoin would stop the job, and the older server cannot replicate anyway. */
    @Test
    void theOldPrimaryOfAnUpgradeIsNotRejoinedBeforeItsRestart() {
        run(
                sim -> {
                    addLosslessCluster(sim);
                    addHook(sim);
                    sim.hooks().set(HookPoint.POST_GRACEFUL_TAKEOVER, Duration.ofSeconds(10), _ -> true);
                },
                UPGRADE,
                (sim, jobs) -> {
                    assertEachRestartedOnce(sim, jobs.awaitRest(1), "db2");
                    assertThat(sim.state().recoveries().serverStatuses().all())
                            .noneMatch(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED));
                    assertThat(sim.timeline(sim.recoveries().getLast())).doesNotContain("rejoined automatically");
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLosslessFailoverSucceedsWhileAReplicaIsDown(Flavor flavor) {
        run(
                sim -> {
                    sim.setFlavor(flavor);
                    addLosslessCluster(sim);
                    sim.addReplica("db4", "db1");
                    addHook(sim);
                },
                Map.of(),
                (sim, jobs) -> {
                    sim.await("the restart", () -> !sim.server("db2").isRunning());

                    sim.faults().kill("db1");

                    assertThat(sim.awaitRecovery().successor().orElseThrow().host())
                            .isIn("db3", "db4");
                    assertState(jobs.awaitRest(1), JobState.STOPPED);
                    sim.settle();
                    assertThat(sim.servers())
                            .extracting(server -> server.restartBehavior().restarts())
                            .containsExactly(0, 1, 0, 0);
                    assertNothingIsLeft(sim);
                });
    }

    @Test
    void inAClusterOfThreeTheSuccessorCommitsOnceTheRestartedReplicaIsBack() {
        Consumer<Simulation> setUp = sim -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            addLosslessCluster(sim);
        };
        run(setUp, Map.of(), (sim, jobs) -> {
            sim.await("the restart", () -> !sim.server("db2").isRunning());

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            int rows = sim.server("db3").rows().size();
            sim.await("more commits", () -> sim.server("db3").rows().size() > rows + 10);
            assertThat(sim.server("db2").source()).contains(sim.key("db3"));
            sim.settle();
        });
    }

    @Test
    void commitsNeverWaitForARestartingReplica() {
        run(RollingRestartTest::addLosslessCluster, Map.of("back", "true"), (sim, jobs) -> {
            for (String host : List.of("db2", "db3", "db1")) {
                sim.await("the restart", () -> !sim.server(host).isRunning());
                SimServer primary = sim.server(host.equals("db1") ? "db2" : "db1");
                int rows = primary.rows().size();
                sim.sleep(Duration.ofSeconds(2));
                assertThat(primary.rows()).hasSizeGreaterThan(rows + 2);
                assertThat(primary.isSemiSyncActive()).isTrue();
            }
            assertEachRestartedOnce(sim, jobs.awaitRest(1), "db1");
        });
    }

    @Test
    void anIntermediateSourceAndADelayedReplicaAreUpgradedWithoutARecovery() {
        run(
                sim -> {
                    addCluster(sim);
                    addHook(sim);
                    sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
                    sim.addReplica("db4", "db3");
                    sim.addReplica("db5", "db4");
                    sim.addReplica("db6", "db1").setSqlDelay(Duration.ofSeconds(12));
                },
                UPGRADE,
                (sim, jobs) -> {
                    List<String> violations = watch(sim, new ArrayList<>());

                    assertEachRestartedOnce(sim, jobs.awaitRest(1), "db2");

                    assertThat(violations).isEmpty();
                    assertThat(sim.server("db4").source()).contains(sim.key("db3"));
                });
    }

    @Test
    void aServerThatComesBackWritableAndStoppedIsCorrected() {
        run(
                sim -> {
                    sim.addCluster("db1", "db2", "db3");
                    sim.servers().forEach(server -> {
                        server.restartBehavior().startsWritable = true;
                        server.setStartsReplication(false);
                    });
                },
                Map.of(),
                (sim, jobs) -> assertEachRestartedOnce(sim, jobs.awaitRest(1), "db2"));
    }

    @Test
    void aWriteToARestartedServerStopsTheJob() {
        run(RollingRestartTest::addCluster, Map.of(), (sim, jobs) -> {
            sim.await("the restart", () -> !sim.server("db2").isRunning());
            sim.await("the start", () -> sim.server("db2").isRunning());
            sim.faults().writeErrantTransaction("db2");

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            assertThat(sim.server("db3").restartBehavior().restarts()).isZero();
        });
    }

    @Test
    void aServerThatStaysDownStopsTheJobAndRaisesItsAlert() {
        run(RollingRestartTest::addCluster, Map.of(), (sim, jobs) -> {
            sim.server("db2").restartBehavior().comesBack = false;

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            sim.sleep(Duration.ofSeconds(5));
            assertThat(sim.server("db3").restartBehavior().restarts()).isZero();
            assertThat(jobs.findings("db1"))
                    .anyMatch(finding -> finding.code().equals("server_unreachable") && !finding.isSilenced());

            sim.server("db2").start(/* writable= */ false);
            jobs.resume(1, false);
            assertEachRestartedOnce(sim, jobs.awaitRest(1), "db2");
        });
    }

    @Test
    void aHookThatRestartsNothingOrInstallsNothingIsNoEvidence() {
        run(
                sim -> {
                    addCluster(sim);
                    addHook(sim);
                    sim.hooks().set(HookPoint.RESTART, HOOK_TIME, values -> true);
                },
                UPGRADE,
                (sim, jobs) -> {
                    assertState(jobs.awaitRest(1), JobState.STOPPED);

                    sim.hooks().set(HookPoint.RESTART, HOOK_TIME, values -> {
                        SimLifecycle.restart(sim.server("db2"), Optional.empty());
                        return true;
                    });
                    jobs.resume(1, false);
                    assertState(jobs.awaitRest(1), JobState.STOPPED);
                    assertThat(jobs.get(1).doneStepCount()).isZero();

                    addHook(sim);
                    jobs.resume(1, false);
                    assertState(jobs.awaitRest(1), JobState.SUCCEEDED);
                    assertThat(sim.servers())
                            .allMatch(server -> server.instance().version().minor() == 4);
                });
    }

    @Test
    void aFailedHookOrAMissingSupervisorLeavesTheServerInService() {
        for (boolean usesHook : List.of(true, false)) {
            run(
                    sim -> {
                        addLosslessCluster(sim);
                        sim.server("db2").restartBehavior().isSupervised = false;
                        if (usesHook) {
                            addHook(sim);
                            sim.hooks().fail(HookPoint.RESTART);
                        }
                    },
                    Map.of(),
                    (sim, jobs) -> {
                        assertState(jobs.awaitRest(1), JobState.STOPPED);
                        sim.sleep(Duration.ofSeconds(10));
                        assertNothingIsLeft(sim);
                        assertThat(sim.server("db2").instance().semiSync().replicaActive())
                                .isTrue();
                    });
        }
    }

    @Test
    void aServerLeavesTheProxyBeforeItsRestartAndReturnsAfterwards() {
        Simulation.run(sim -> {
            addCluster(sim);
            SimProxy proxy = sim.proxies().add("lb", "*");
            SimJobs jobs = new SimJobs(sim);
            jobs.start(start(sim, Map.of()));

            for (String host : List.of("db2", "db3", "db1")) {
                List<List<InstanceKey>> readersAtRestart = new ArrayList<>();
                sim.faults()
                        .beforeStatement(
                                statement -> statement.kind() == Statement.Kind.RESTART,
                                () -> readersAtRestart.add(proxy.state().readers()));
                sim.await("the restart", () -> !readersAtRestart.isEmpty());
                assertThat(readersAtRestart.get(0)).isNotEmpty().doesNotContain(sim.key(host));
            }

            assertEachRestartedOnce(sim, jobs.awaitRest(1), "db2");
            sim.await("both readers", () -> proxy.state().readers().equals(List.of(sim.key("db1"), sim.key("db3"))));
        });
    }

    @Test
    void aDeadProxyIsAnObstacleAndPreventsTheNextRestart() {
        Simulation.run(sim -> {
            addCluster(sim);
            SimProxy proxy = sim.proxies().add("lb", "*");
            SimJobs jobs = new SimJobs(sim);
            JobRequest request = start(sim, Map.of());
            proxy.setHealth(SimProxy.Health.DEAD);
            assertThat(jobs.preview(request).canStart()).isFalse();
            proxy.setHealth(SimProxy.Health.UP);
            sim.sleep(Duration.ofSeconds(3));
            jobs.start(request);

            sim.await("the restart", () -> !sim.server("db2").isRunning());
            proxy.setHealth(SimProxy.Health.DEAD);

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            assertThat(sim.server("db3").restartBehavior().restarts()).isZero();
        });
    }

    @Test
    void aJobThatIsCancelledDuringItsHookKeepsTheServerInDowntime() {
        run(
                sim -> {
                    addCluster(sim);
                    addHook(sim);
                },
                Map.of(),
                (sim, jobs) -> {
                    sim.await(
                            "the hook",
                            () -> sim.hooks().runs().stream().anyMatch(hook -> hook.point() == HookPoint.RESTART));

                    jobs.cancel(1);

                    assertState(jobs.awaitRest(1), JobState.CANCELLED);
                    assertThat(sim.state().metadata().downtimes()).containsOnlyKeys(sim.key("db2"));
                    assertThat(jobs.get(1).clusters().get(0).message()).contains("end-downtime");
                });
    }

    @Test
    void theTakeoverWaitsForTheBufferPool() {
        Duration loadTime = Duration.ofSeconds(45);
        run(RollingRestartTest::addCluster, Map.of(), (sim, jobs) -> {
            sim.server("db2").restartBehavior().bufferPoolLoadTime = loadTime;

            sim.await("the takeover", () -> sim.server("db2").isWritable());

            assertThat(sim.server("db2").instance().uptime()).isGreaterThanOrEqualTo(loadTime);
        });
    }

    @Test
    void anUpgradeThatIsCancelledAfterItsTakeoverIsFinishedByANewJob() {
        run(
                sim -> {
                    addCluster(sim);
                    addHook(sim);
                },
                UPGRADE,
                (sim, jobs) -> {
                    sim.await("the takeover", () -> sim.server("db2").isWritable());
                    sim.hooks().fail(HookPoint.RESTART);
                    assertState(jobs.awaitRest(1), JobState.STOPPED);
                    jobs.cancel(1);
                    assertState(jobs.awaitRest(1), JobState.CANCELLED);
                    assertThat(sim.server("db1").isReplicating()).isFalse();

                    addHook(sim);
                    Job second = jobs.start(jobs.request(JobKind.ROLLING_RESTART, UPGRADE, "db2"));

                    assertThat(second.clusters().get(0).steps())
                            .extracting(JobStep::server)
                            .containsOnly(sim.key("db1"));
                    assertEachRestartedOnce(sim, jobs.awaitRest(second.id()), "db2");
                });
    }

    @ParameterizedTest
    @CsvSource({"MARIADB,true,,RestartProcesses", "MYSQL,false,,SHUTDOWN", "MYSQL,true,8.4,RestartProcesses"})
    void thePreviewRefusesWhatRestartCannotDo(
            Flavor flavor, boolean hasPrivilege, @Nullable String version, String remedy) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            addCluster(sim);
            sim.server("db1").restartBehavior().hasShutdownPrivilege = hasPrivilege;

            JobRequest request = start(sim, version == null ? Map.of() : Map.of("version", version));

            assertThat(new SimJobs(sim).preview(request).clusters().get(0).obstacles())
                    .singleElement()
                    .asString()
                    .contains(remedy);
        });
    }
}
