package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.LostCommits;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerLocation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each statement of a failover and of a takeover is in turn lost or delayed, in a lossless cluster under load. */
class LateStatementTest {

    private static final Duration DELAY = Duration.ofSeconds(8);

    enum Fault {
        LOST_REPLY,
        DELAYED,
        DELAYED_AND_LEADER_DIES
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, true, LOST_REPLY",
        "MARIADB, true, DELAYED",
        "MYSQL, true, DELAYED_AND_LEADER_DIES",
        "MARIADB, true, DELAYED_AND_LEADER_DIES",
        "MARIADB, false, LOST_REPLY",
        "MYSQL, false, DELAYED",
        "MYSQL, false, DELAYED_AND_LEADER_DIES",
        "MARIADB, false, DELAYED_AND_LEADER_DIES"
    })
    void writesResumeWithinTenSeconds(Flavor flavor, boolean isFailover, Fault fault) {
        int number = 1;
        while (disturb(flavor, isFailover, fault, number)) {
            number++;
        }
        assertThat(number).isGreaterThan(10);
    }

    /** Returns whether the role change has that many statements. */
    private static boolean disturb(Flavor flavor, boolean isFailover, Fault fault, int number) {
        AtomicInteger remaining = new AtomicInteger(number);
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.addLoad(Duration.ofMillis(200));
            sim.network().setStatementDelay(DELAY);
            sim.start();
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            sim.sleep(Duration.ofSeconds(6));
            LosslessChecks commits = new LosslessChecks(sim);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.claim().kind() == WriteClaim.Kind.RECOVERY
                                    && remaining.decrementAndGet() == 0,
                            () -> {
                                if (fault == Fault.DELAYED_AND_LEADER_DIES) {
                                    sim.faults()
                                            .runAfter(
                                                    Duration.ofMillis(1),
                                                    () -> sim.faults().crashLeader(Duration.ofSeconds(1)));
                                }
                            });
            sim.faults()
                    .onStatement(
                            statement -> remaining.get() == 0,
                            fault == Fault.LOST_REPLY ? StatementOutcome.LOSE_REPLY : StatementOutcome.DELAY);

            if (isFailover) {
                sim.faults().kill("db1");
            } else {
                var _ = sim.takeOver("db1", Optional.of("db2"));
            }
            sim.sleep(Duration.ofSeconds(10));

            List<SimServer> writers =
                    sim.servers().stream().filter(SimServer::isWritable).toList();
            assertThat(writers)
                    .as("writers after a fault at statement %d", number)
                    .hasSize(1);
            Write write = sim.network().addClient("application").write(writers.get(0));
            assertThat(sim.waitUntil(write::isAcknowledged, Duration.ofMillis(100)))
                    .isTrue();
            sim.settle();
            commits.check();
            assertThat(sim.servers())
                    .filteredOn(server -> server.isUp() && !server.isWritable())
                    .allMatch(SimServer::isReplicating);
        });
        return remaining.get() == 0;
    }

    @Test
    void commitsOfAPrimaryThatReturnsDuringADelayedPromotionAreReported() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db3").enableSemiSyncReplica();
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.faults().beginOutage("db3", Faults.Outage.CUT_FROM_NODES);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.RESET_REPLICATION,
                            () -> sim.faults().endOutage("db1"));
            sim.faults()
                    .onStatement(
                            statement -> statement.kind() == Statement.Kind.RESET_REPLICATION,
                            StatementOutcome.LOSE_REPLY);
            sim.faults().beginOutage("db1", Faults.Outage.HANG);

            RecoveryRecord.Result result = sim.awaitRecovery().result().orElseThrow();

            assertThat(sim.network().writes())
                    .anyMatch(write -> write.wasAcknowledgedByReplicas()
                            && !sim.server("db2").hasRowOf(write));
            assertThat(result.successor()).contains(sim.key("db2"));
            assertThat(result.isSuccessful()).isFalse();
            assertThat(sim.tags("db2")).containsKey(LostCommits.TAG);
        });
    }

    @Test
    void aPrimaryThatReturnsWhileAStatementIsRepeatedKeepsItsRole() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            Predicate<Statement> beginsPromotion = statement -> statement.text().equals("STOP REPLICA");
            sim.faults().beforeStatement(beginsPromotion, () -> sim.faults().restart("db1", /* isWritable= */ true, 0));
            sim.faults().onStatement(beginsPromotion, StatementOutcome.LOSE_REQUEST);
            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.settle();
            assertThat(sim.server("db1").isWritable()).isTrue();
            assertThat(List.of(sim.server("db2"), sim.server("db3"))).allMatch(SimServer::isReplicating);
        });
    }

    @Test
    void aStepThatTheNextLeaderKillsCountsAsInterrupted() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.network().setStatementDelay(DELAY);
            sim.start();
            sim.faults().beforeStatement(statement -> true, sim.faults()::transferLeadership);
            sim.faults().onStatement(statement -> true, StatementOutcome.DELAY);
            sim.network().hideSessions();

            OperationReport report = sim.await(sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(OperationRequest.of(new SwitchReadOnly(sim.key("db1"), /* readOnly= */ true), "dba"))
                    .toCompletableFuture());

            assertThat(((OperationReport.FinishedRun) report)
                            .report()
                            .mayContinue()
                            .objection())
                    .isPresent();
            sim.sleep(DELAY);
            assertThat(sim.server("db1").isWritable()).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "LOSE_REPLY, 6000, false",
        "LOSE_REPLY, 3500, false",
        "LOSE_REPLY, 6000, true",
        "DELAY, 6000, false",
        "DELAY, 6000, true",
        "DELAY, 20000, false"
    })
    void anIsolationFenceWithAnUnknownResultEndsWithTheIsolation(
            StatementOutcome outcome, int isolationMillis, boolean crashesNode, @TempDir Path directory) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.server("db1").setLocation(new ServerLocation("east", "", ""));
            sim.server("db2").setLocation(new ServerLocation("west", "", ""));
            sim.configure(RecoveryKeys.FENCE_ISOLATED_PRIMARY, true);
            sim.guardIsolation(directory);
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.MUST_NOT);
            sim.network().setStatementDelay(Duration.ofSeconds(40));
            AtomicBoolean isSent = new AtomicBoolean();
            Predicate<Statement> isFence = statement -> statement.kind() == Statement.Kind.SET_READ_ONLY;
            sim.faults().beforeStatement(isFence, () -> isSent.set(true));
            sim.faults().onStatement(isFence, outcome);

            sim.faults().isolateDataCenter("node1", sim.checkedClusters().get(0), Duration.ofMillis(isolationMillis));
            sim.await("the fence", isSent::get);
            if (crashesNode) {
                sim.faults().crash("node1", Duration.ofSeconds(1));
            }
            sim.sleep(Duration.ofMinutes(1));

            assertThat(sim.server("db1").isWritable()).isTrue();
        });
    }
}
