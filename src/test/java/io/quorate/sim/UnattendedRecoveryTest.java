package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.plan.failover.ReturnAdvice;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerLocation;
import io.quorate.model.Topology;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Ordinary failures of a cluster with the recommended settings, which must need no operator. */
class UnattendedRecoveryTest {

    /** Each argument is the data center of one server, from db1 on. */
    static void run(Flavor flavor, List<String> dataCenters, Consumer<RoleChangeScript> steps) {
        run(flavor, dataCenters, sim -> {}, steps);
    }

    private static void run(
            Flavor flavor, List<String> dataCenters, Consumer<Simulation> settings, Consumer<RoleChangeScript> steps) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1");
            for (int i = 1; i < dataCenters.size(); i++) {
                sim.addReplica("db" + (i + 1), "db1");
            }
            for (int i = 0; i < dataCenters.size(); i++) {
                sim.server("db" + (i + 1)).setLocation(new ServerLocation(dataCenters.get(i), "", ""));
            }
            RecommendedConfiguration.applyTo(sim);
            settings.accept(sim);
            script.start();
            steps.accept(script);
        });
    }

    static Stream<String> acknowledgers(Simulation sim, String primary) {
        return LosslessChecks.recordOf(sim, sim.key(primary)).servers().stream().map(InstanceKey::host);
    }

    static Stream<Finding> findings(Simulation sim, String host) {
        return sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster(host)).stream();
    }

    private static Stream<FindingCode> warnings(Simulation sim, String host) {
        return findings(sim, host)
                .filter(finding -> finding.severity() != FindingSeverity.INFO)
                .map(finding -> FindingCode.valueOf(finding.code().toUpperCase(Locale.ROOT)));
    }

    private static Optional<SimServer> writer(Simulation sim) {
        return sim.servers().stream()
                .filter(server -> server.isUp() && server.isWritable())
                .findFirst();
    }

    /** Reboots the primary, and returns whether another server has taken over meanwhile. */
    private static boolean rebootPrimary(Simulation sim) {
        SimServer primary = writer(sim).orElseThrow();
        sim.faults().kill(primary.name());
        boolean isReplaced = sim.waitUntil(() -> writer(sim).isPresent(), SEVERAL_PROBES);
        sim.faults().endOutage(primary.name());
        sim.sleep(SEVERAL_PROBES);
        return isReplaced;
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aWholeClusterFailsOverAgainUpToTheHourlyLimit(Flavor flavor) {
        run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();

            assertThat(rebootPrimary(sim)).isTrue();
            assertThat(sim.readiness("db2").state()).isEqualTo(Readiness.State.READY);
            assertThat(warnings(sim, "db2")).doesNotContain(FindingCode.RECOVERY_UNACKNOWLEDGED);
            assertThat(rebootPrimary(sim)).isTrue();
            assertThat(rebootPrimary(sim)).isTrue();

            assertThat(sim.readiness("db2").state()).isEqualTo(Readiness.State.NOT_READY);
            assertThat(warnings(sim, "db2")).contains(FindingCode.RECOVERY_UNACKNOWLEDGED);
            assertThat(rebootPrimary(sim)).isFalse();
        });
    }

    @Test
    void theBlockLastsWhileTheOldPrimaryIsAway() {
        run(Flavor.MYSQL, List.of("", "", "", ""), script -> {
            Simulation sim = script.sim();
            sim.faults().kill("db1");
            script.awaitCluster("db2", "db3", "db4");
            sim.sleep(SEVERAL_PROBES);

            assertThat(rebootPrimary(sim)).isFalse();
        });
    }

    @Test
    void theBlockLastsWithoutTheSetting() {
        run(Flavor.MYSQL, List.of("", "", ""), sim -> sim.configure(DurabilityKeys.FAILOVERS_PER_HOUR, 0), script -> {
            assertThat(rebootPrimary(script.sim())).isTrue();
            assertThat(rebootPrimary(script.sim())).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theLossOfADataCenterThatAlsoHoldsAReplicaIsSurvived(Flavor flavor) {
        run(flavor, List.of("east", "east", "west", "north"), script -> {
            Simulation sim = script.sim();
            Write write = script.commit("db1");

            sim.faults().kill("db1");
            sim.faults().kill("db2");

            script.awaitCluster("db3", "db4");
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLocalReplicaAcknowledgesOnlyWhileNoRemoteOneCan(Flavor flavor) {
        run(flavor, List.of("east", "east", "west"), script -> {
            Simulation sim = script.sim();
            sim.addLoad(Duration.ofMillis(200));
            assertThat(acknowledgers(sim, "db1")).containsExactly("db3");

            sim.faults().kill("db3");
            sim.sleep(SEVERAL_PROBES.multipliedBy(2));
            script.commit("db1");
            assertThat(acknowledgers(sim, "db1")).containsExactly("db2");
            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).count()).isEqualTo(1);

            sim.faults().endOutage("db3");
            sim.sleep(SEVERAL_PROBES);
            assertThat(acknowledgers(sim, "db1")).containsExactly("db3");
        });
    }

    @Test
    void aConfigurationWithoutThePreferenceKeepsItsChoiceAndGetsAWarning() {
        run(
                Flavor.MYSQL,
                List.of("east", "east", "west", "north"),
                sim -> sim.configure(DurabilityKeys.PREFER_REMOTE, false),
                script -> {
                    assertThat(acknowledgers(script.sim(), "db1")).contains("db2");
                    assertThat(warnings(script.sim(), "db1")).contains(FindingCode.DURABILITY_AT_RISK);
                });
    }

    @Test
    void aPrimaryThatFailsDuringTheRebuildOfAnAcknowledgerIsReplaced() {
        run(Flavor.MYSQL, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            sim.network().setCloneTime(Duration.ofMinutes(1));
            sim.faults().stopReplica("db3");
            script.commit("db1");
            sim.sleep(SEVERAL_PROBES);
            CopyOptions erase = new CopyOptions(true, false, 0, Optional.empty(), false);
            var _ = sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(OperationRequest.of(new Rebuild(sim.key("db3"), sim.key("db1"), erase), "test"));
            sim.await("the erasure", () -> sim.server("db3").heldWrites().isEmpty());
            assertThat(acknowledgers(sim, "db1")).containsExactly("db2");
            Write write = script.commit("db1");

            sim.faults().kill("db1");

            script.awaitCluster("db2");
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aDowntimedReplicaLeavesTheAcknowledgersBeforeItIsShutDown(Flavor flavor) {
        run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            sim.addLoad(Duration.ofMillis(200));
            Instant now = sim.clock().instant();
            sim.commit(new MetadataChange.BeginDowntime(
                    new Downtime(sim.key("db3"), "dba", "upgrade", now, now.plus(Duration.ofHours(1)))));
            sim.sleep(SEVERAL_PROBES);

            sim.faults().kill("db3");
            sim.faults().kill("db1");

            script.awaitCluster("db2");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, ONCE, true",
        "MARIADB, ONCE, true",
        "MYSQL, WITH_A_COMMIT, false",
        "MARIADB, WITH_A_COMMIT, false",
        "MYSQL, TWICE, false",
        "MARIADB, TWICE, false"
    })
    void onlyCommitsThatWaitedAtTheCrashAreCalledUnacknowledged(Flavor flavor, Restart restart, boolean isProven) {
        run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            Write waiting = failOverDuringACommit(script);
            sim.nodeNames().forEach(node -> sim.network().cut(node, "db1"));

            sim.faults().restart("db1", /* isWritable= */ restart != Restart.ONCE, 0);
            if (restart != Restart.ONCE) {
                script.commit("db1");
            }
            if (restart == Restart.TWICE) {
                script.restart("db1", /* isWritable= */ false, 0);
            }
            sim.nodeNames().forEach(node -> sim.network().heal(node, "db1"));
            sim.sleep(SEVERAL_PROBES);

            assertThat(waiting.isAcknowledged()).isFalse();
            assertThat(warnings(sim, "db2")).contains(FindingCode.ERRANT_TRANSACTIONS);
            assertThat(findings(sim, "db2").anyMatch(finding -> finding.is(FindingCode.UNACKNOWLEDGED_TRANSACTIONS)))
                    .isEqualTo(isProven);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, false, false", "MARIADB, false, false",
        "MYSQL, false, true", "MARIADB, false, true",
        "MYSQL, true, false", "MARIADB, true, false",
        "MYSQL, true, true", "MARIADB, true, true"
    })
    void theCommitsOfAPrimaryThatWasCutOffAreUnacknowledgedUnlessItsSemiSyncWasDisabled(
            Flavor flavor, boolean isDisabled, boolean restartsAfterFence) {
        run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            Write waiting = sim.network().addClient("waiting").write(sim.server("db1"));
            sim.sleep(Duration.ofSeconds(40));
            if (isDisabled) {
                sim.server("db1").disableSemiSyncSource();
            }

            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);
            if (restartsAfterFence) {
                script.restart("db1", /* isWritable= */ false, 0);
                sim.sleep(SEVERAL_PROBES);
            }

            assertThat(waiting.isAcknowledged()).isEqualTo(isDisabled);
            assertThat(warnings(sim, "db2")).contains(FindingCode.ERRANT_TRANSACTIONS);
            assertThat(findings(sim, "db2").anyMatch(finding -> finding.is(FindingCode.UNACKNOWLEDGED_TRANSACTIONS)))
                    .isEqualTo(!isDisabled);
        });
    }

    @Test
    void aFailoverWhoseSuccessorCannotCommitAtOnceStillProvesThatNothingIsLost() {
        run(
                Flavor.MYSQL,
                List.of("", ""),
                sim -> sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block"),
                script -> {
                    Simulation sim = script.sim();
                    script.commit("db1");
                    sim.network().cut("db1", "db2");
                    var _ = sim.network().addClient("waiting").write(sim.server("db1"));
                    sim.sleep(Duration.ofMillis(10));
                    sim.faults().kill("db1");
                    sim.network().heal("db1", "db2");

                    assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                            .isFalse();

                    sim.faults().restart("db1", /* isWritable= */ false, 0);
                    sim.sleep(SEVERAL_PROBES);

                    assertThat(findings(sim, "db2"))
                            .anyMatch(finding -> finding.is(FindingCode.UNACKNOWLEDGED_TRANSACTIONS));
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatWasUnreachableInTheFailoverMayHaveAcknowledgedCommits(Flavor flavor) {
        run(flavor, List.of("", "", "", ""), script -> {
            Simulation sim = script.sim();
            sim.faults().beginOutage("db3", Faults.Outage.ISOLATE);
            sim.sleep(Duration.ofMinutes(2));
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            Write waiting = sim.network().addClient("waiting").write(sim.server("db1"));
            sim.sleep(Duration.ofSeconds(40));
            sim.network().heal("db1", "db3");
            sim.sleep(Duration.ofMinutes(3));

            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);

            assertThat(waiting.isAcknowledged()).isTrue();
            assertThat(findings(sim, "db2")).noneMatch(finding -> finding.is(FindingCode.UNACKNOWLEDGED_TRANSACTIONS));
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false, true", "MARIADB, true, true", "MARIADB, false, false"})
    void withoutAnExportDirectoryACopyIsAdvisedWhereItCanRun(Flavor flavor, boolean hasCopyHook, boolean canCopy) {
        Consumer<Simulation> settings = hasCopyHook ? SimCopyHook::installTrusting : sim -> {};
        run(flavor, List.of("", "", ""), settings, script -> {
            Simulation sim = script.sim();
            failOverDuringACommit(script);

            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.sleep(SEVERAL_PROBES);

            assertThat(findings(sim, "db2").filter(finding -> finding.is(FindingCode.ERRANT_TRANSACTIONS)))
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.action().command())
                            .get(STRING)
                            .matches(
                                    canCopy
                                            ? "quorate-client rejoin-all .* --discard-errant"
                                            : "quorate-client export-transactions db1:3306"));
        });
    }

    /** Returns the commit, which no replica has received. */
    private static Write failOverDuringACommit(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.network().cut("db1", "db2");
        sim.network().cut("db1", "db3");
        Write waiting = sim.network().addClient("waiting").write(sim.server("db1"));
        sim.sleep(Duration.ofMillis(10));
        sim.faults().kill("db1");
        sim.network().heal("db1", "db2");
        sim.network().heal("db1", "db3");
        script.awaitCluster("db2", "db3");
        return waiting;
    }

    enum Restart {
        ONCE,
        WITH_A_COMMIT,
        /** A commit in between. */
        TWICE
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, true", "MARIADB, true", "MYSQL, false"})
    void aReaderThatHoldsUpTheFailoverIsEndedOrNamed(Flavor flavor, boolean mayEnd) {
        run(
                flavor,
                List.of("", "", ""),
                sim -> sim.configure(RecoveryKeys.DISCONNECT_BLOCKING_CLIENTS, mayEnd),
                script -> {
                    Simulation sim = script.sim();
                    sim.server("db2").setReaderLock(true);
                    sim.faults().stopReplica("db3", ReplicationThreads.IO);
                    Write write = script.commit("db1");

                    sim.faults().kill("db1");

                    assertThat(sim.waitUntil(() -> writer(sim).isPresent(), SEVERAL_PROBES))
                            .isEqualTo(mayEnd);
                    assertThat(sim.timeline(sim.recoveries().get(0))).contains("session 77");
                    if (!mayEnd) {
                        assertThat(findings(sim, "db1").filter(finding -> finding.is(FindingCode.FAILOVER_RUNNING)))
                                .singleElement()
                                .satisfies(
                                        finding -> assertThat(finding.action().description())
                                                .contains("db2"));
                        assertThat(sim.readiness("db1").successor()).isPresent();
                        sim.server("db2").setReaderLock(false);
                        sim.await("a primary", () -> writer(sim).isPresent());
                    }
                    assertThat(writer(sim).orElseThrow().hasRowOf(write)).isTrue();
                });
    }

    /** MySQL repoints a locked replica without stopping its applier, and a fourth server acknowledges in its place. */
    @ParameterizedTest
    @CsvSource({
        "MARIADB, 3, true, true, false",
        "MARIADB, 3, false, false, true",
        "MARIADB, 4, true, true, true",
        "MYSQL, 3, true, true, true"
    })
    void aReaderIsEndedOnlyIfTheNewPrimarysCommitsWaitForItsReplica(
            Flavor flavor, int serverCount, boolean mayEnd, boolean commits, boolean keepsLock) {
        run(
                flavor,
                Collections.nCopies(serverCount, ""),
                sim -> {
                    sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
                    sim.configure(RecoveryKeys.DISCONNECT_BLOCKING_CLIENTS, mayEnd);
                },
                script -> {
                    Simulation sim = script.sim();
                    sim.server("db2").setReaderLock(true);
                    script.commit("db1");
                    sim.faults().kill("db1");
                    sim.await("a primary", () -> writer(sim).isPresent());

                    Write write =
                            sim.network().addClient("writer").write(writer(sim).orElseThrow());

                    sim.sleep(Duration.ofSeconds(9));
                    assertThat(sim.server("db2").hasReaderLock()).isTrue();
                    sim.sleep(Duration.ofSeconds(11));
                    assertThat(write.isAcknowledged()).isEqualTo(commits);
                    assertThat(sim.server("db2").hasReaderLock()).isEqualTo(keepsLock);
                    if (commits) {
                        assertThat(write.wasAcknowledgedByReplicas()).isTrue();
                    } else {
                        assertThat(sim.timeline(sim.recoveries().getFirst())).contains("session 77");
                    }
                    sim.server("db2").setReaderLock(false);
                    sim.await("the row on db2", () -> sim.server("db2").hasRowOf(write));
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRefusalAsksOnlyForAReplicaWhoseReturnWouldHelp(Flavor flavor) {
        run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            Supplier<List<InstanceKey>> awaited = () -> {
                Topology topology = sim.cluster("db1").topology();
                return ReturnAdvice.of(topology, topology.member(sim.key("db1")).orElseThrow())
                        .replicas();
            };
            sim.faults().beginOutage("db2", Faults.Outage.HANG);
            sim.sleep(Duration.ofSeconds(8));
            sim.faults().kill("db1");
            sim.sleep(SEVERAL_PROBES.multipliedBy(3));
            assertThat(awaited.get()).containsExactly(sim.key("db2"));

            sim.faults().endOutage("db2");
            sim.faults().kill("db2");
            sim.sleep(SEVERAL_PROBES);
            assertThat(awaited.get()).isEmpty();

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.sleep(SEVERAL_PROBES);
            assertThat(awaited.get()).isEmpty();
            assertThat(writer(sim)).isEmpty();

            sim.faults().restart("db1", /* isWritable= */ false, 0);
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCrashThatTheReplicasDoNotSeeIsConfirmedWithinSeconds(Flavor flavor) {
        run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            sim.network().cut("db1", "db2");
            sim.network().cut("db1", "db3");

            sim.faults().kill("db1");

            assertThat(sim.waitUntil(() -> writer(sim).isPresent(), Duration.ofSeconds(12)))
                    .isTrue();
        });
    }

    @Test
    void anEarlierRepointingDoesNotLengthenALongWaitForAHungMariaDbPrimary() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.PRIMARY_STALL_SECONDS, 30);
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            sim.addLoad(Duration.ofMillis(200));
            script.start();
            sim.faults().kill("db1");
            script.awaitCluster("db2", "db3");
            sim.sleep(SEVERAL_PROBES);

            sim.faults().beginOutage("db2", Faults.Outage.HANG);

            assertThat(sim.waitUntil(sim.server("db3")::isWritable, Duration.ofSeconds(40)))
                    .isTrue();
        });
    }

    @Test
    void aFencedServerThatRestartsTwiceWithinASecondIsSetReadOnly() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().kill("db1");
            script.awaitCluster("db2", "db3");
            script.restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.sleep(Duration.ofMillis(800));

            script.restart("db1", /* isWritable= */ true, 0);

            assertThat(sim.waitUntil(sim.server("db1")::isReadOnly, SEVERAL_PROBES))
                    .isTrue();
        });
    }

    /** db3 goes back to db1 and receives its commit, so only db2's commit can be proved to have reached no client. */
    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MARIADB, false", "MYSQL, true", "MARIADB, true"})
    void thePrimaryIsReopenedIfItsCandidateHoldsOnlyUnacknowledgedCommits(Flavor flavor, boolean isWaitEndedByHand) {
        Consumer<Simulation> settings =
                sim -> sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
        run(flavor, List.of("", "", ""), settings, script -> {
            Simulation sim = script.sim();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Statement.Kind.MAKE_WRITABLE),
                            () -> sim.faults().beginOutage("db2", Faults.Outage.CUT_FROM_NODES));
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            Write onPrimary = sim.network().addClient("first").write(sim.server("db1"));
            sim.await("the promotion", sim.server("db2")::isWritable);
            Write onCandidate = sim.network().addClient("second").write(sim.server("db2"));
            if (isWaitEndedByHand) {
                sim.sleep(Duration.ofMillis(100));
                sim.server("db2").disableSemiSyncSource();
            }

            sim.faults().endOutage("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES.multipliedBy(3));

            assertThat(onPrimary.isAcknowledged()).isFalse();
            assertThat(onCandidate.isAcknowledged()).isEqualTo(isWaitEndedByHand);
            assertThat(sim.server("db2").isReadOnly()).isTrue();
            assertThat(sim.server("db1").isWritable()).isEqualTo(!isWaitEndedByHand);
            if (!isWaitEndedByHand) {
                script.awaitCluster("db1", "db3");
            }
        });
    }

    /** db2's own replica may have acknowledged the commits of db2, but none can have acknowledged those of db1. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theFailoverIsCompletedIfThePrimaryHoldsOnlyUnacknowledgedCommits(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(Duration.ofSeconds(7));
            Faults faults = sim.faults();
            faults.beforeStatement(statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE, () -> {
                faults.beginOutage("db2", Faults.Outage.ISOLATE);
                faults.runAfter(Duration.ofMillis(700), () -> faults.endOutage("db1"));
                faults.runAfter(Duration.ofSeconds(7), () -> faults.endOutage("db2"));
            });

            faults.beginOutage("db1", Faults.Outage.ISOLATE);

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster("db2", "db3");
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCommitIsKeptThatARestartedReplicaAcknowledgesDuringTheCatchUp(Flavor flavor) {
        Consumer<Simulation> settings =
                sim -> sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
        run(flavor, List.of("", "", ""), settings, script -> {
            Simulation sim = script.sim();
            sim.server("db3").enableSemiSyncReplica();
            sim.faults().slowApplier("db2", Duration.ofSeconds(8));
            script.commit("db1");
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            sim.await(
                    "the choice of db2",
                    () -> sim.state().recoveries().running().stream()
                            .anyMatch(recovery -> recovery.intent()
                                    .flatMap(intent -> intent.successor())
                                    .isPresent()));
            sim.faults().endOutage("db1");
            sim.faults().beginOutage("db1", Faults.Outage.CUT_FROM_NODES);

            script.restart("db3", /* isWritable= */ false, 0);
            Write write = script.commit("db1");

            InstanceKey primary = sim.awaitRecovery().successor().orElse(sim.key("db1"));
            assertThat(sim.network().server(primary).hasRowOf(write)).isTrue();
        });
    }
}
