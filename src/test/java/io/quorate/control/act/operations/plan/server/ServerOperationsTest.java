package io.quorate.control.act.operations.plan.server;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The steps and refusals of each single-server operation. */
class ServerOperationsTest {

    private static PlanningResult plan(String topology, Operation operation) {
        return plan(topology, operation, OperationPolicy.DEFAULTS);
    }

    private static PlanningResult plan(String topology, Operation operation, OperationPolicy policy) {
        return operation.plan(new PlanContext(Topologies.parse(topology), policy, Topologies.NOW));
    }

    private static List<String> steps(PlanningResult planningResult) {
        return planningResult.fold(
                ready -> ready.plan().stages().stream()
                        .flatMap(stage -> stage.stepsPerServer().stream())
                        .flatMap(serverSteps -> serverSteps.steps().stream())
                        .map(step -> step.key().host() + ": " + step.describe())
                        .toList(),
                refusal -> List.of("refused: " + refusal.reason()));
    }

    private static List<String> rollbackSteps(PlanningResult planningResult) {
        return planningResult.fold(
                ready -> ready.plan().stages().stream()
                        .flatMap(stage -> stage.stepsPerServer().stream())
                        .flatMap(serverSteps -> serverSteps.rollback().stream())
                        .map(step -> step.describe())
                        .toList(),
                refusal -> List.of("refused"));
    }

    private static List<String> risks(PlanningResult planningResult) {
        return planningResult.fold(ready -> ready.prediction().risks(), refusal -> List.of("refused"));
    }

    private static RefusalCode refusalCode(PlanningResult planningResult) {
        return planningResult.fold(
                ready -> {
                    throw new AssertionError("expected a refusal, but got this plan: " + ready.plan());
                },
                PlanningResult.Refusal::code);
    }

    private static OperationPolicy policy(SemiSyncRule rule, boolean useSuperReadOnly) {
        OperationPolicy defaults = OperationPolicy.DEFAULTS;
        return new OperationPolicy(
                defaults.compatibility(),
                defaults.thresholds(),
                defaults.maxConcurrency(),
                defaults.replicaTimeout(),
                defaults.catchUpTimeout(),
                rule,
                useSuperReadOnly,
                key -> false,
                defaults.pseudoGtidSettings(),
                ReplicaRanking.NONE,
                anyPrimary -> true,
                anyPrimary -> false);
    }

    @Test
    void stopsOnlyAKnownReachableReplica() {
        assertThat(steps(plan("db1\n+ db2", new StopReplica(key("db2"))))).containsExactly("db2: stop replication");
        assertThat(refusalCode(plan("db1\n+ db2", new StopReplica(key("db1"))))).isEqualTo(RefusalCode.NOT_A_REPLICA);
        assertThat(refusalCode(plan("db1\n+ db2", new StopReplica(key("db9"))))).isEqualTo(RefusalCode.UNKNOWN_SERVER);
        assertThat(refusalCode(plan("db1\n+ db2 unreachable", new StopReplica(key("db2")))))
                .isEqualTo(RefusalCode.UNREACHABLE);
    }

    /** The server is reachable, so the message must point to the account. */
    @Test
    void anAccessDeniedRefusalNamesTheTopologyAccount() {
        String reason = plan("db1\n+ db2 access-denied", new StopReplica(key("db2")))
                .fold(ready -> "planned", PlanningResult.Refusal::message);
        assertThat(reason)
                .doesNotContain("is unreachable")
                .endsWith("check the password and the privileges of MySQLTopologyUser on db2:3306");
    }

    @Test
    void startsAReplicaAndVerifiesReplication() {
        assertThat(steps(plan("db1\n+ db2 stopped", new StartReplica(key("db2"), /* isRestart= */ false))))
                .containsExactly("db2: start replication", "db2: verify replication (at most 10 s)");
    }

    @Test
    void restartsAReplica() {
        PlanningResult planningResult = plan("db1\n+ db2", new StartReplica(key("db2"), /* isRestart= */ true));
        assertThat(steps(planningResult))
                .containsExactly(
                        "db2: stop replication", "db2: start replication", "db2: verify replication (at most 10 s)");
        assertThat(rollbackSteps(planningResult)).containsExactly("start replication");
    }

    @Test
    void startingAReplicaThatHasASemiSyncPriorityEnablesReplicaSideSemiSync() {
        String topology = "db1 semi-sync-source\n+ db2 stopped semi-sync-source priority=5";
        assertThat(steps(plan(topology, new StartReplica(key("db2"), /* isRestart= */ false))))
                .containsExactly(
                        "db2: disable semi-sync as source",
                        "db2: enable semi-sync as replica",
                        "db2: start replication",
                        "db2: verify replication (at most 10 s)");
    }

    @Test
    void startingAReplicaThatMustNotBePromotedDisablesItsSemiSync() {
        String topology = "db1 semi-sync-source\n+ db2 stopped semi-sync-replica priority=5 rule=must_not";
        assertThat(steps(plan(topology, new StartReplica(key("db2"), /* isRestart= */ false))))
                .contains("db2: disable semi-sync as replica");
    }

    @Test
    void exactModeEnablesSemiSyncOnlyOnTheHighestPriorityReplicas() {
        String otherReplicaRanksHigher = "db1 semi-sync-source wait=1\n"
                + "+ db2 semi-sync-replica priority=9\n+ db3 stopped semi-sync-replica priority=5";
        String startedReplicaRanksHigher = "db1 semi-sync-source wait=1\n"
                + "+ db2 semi-sync-replica priority=3\n+ db3 stopped semi-sync-source priority=5";
        Operation start = new StartReplica(key("db3"), /* isRestart= */ false);
        assertThat(steps(plan(
                        otherReplicaRanksHigher, start, policy(SemiSyncRule.EXACT, /* useSuperReadOnly= */ false))))
                .contains("db3: disable semi-sync as replica");
        assertThat(steps(plan(
                        startedReplicaRanksHigher, start, policy(SemiSyncRule.EXACT, /* useSuperReadOnly= */ false))))
                .contains("db3: enable semi-sync as replica")
                .noneMatch(step -> step.startsWith("db2"));
    }

    @Test
    void startsAReplicaOfAnUnreachableSourceWithAWarning() {
        String topology = "db1 semi-sync-source unreachable\n+ db2 stopped semi-sync-replica priority=5";
        PlanningResult planningResult = plan(
                topology,
                new StartReplica(key("db2"), /* isRestart= */ false),
                policy(SemiSyncRule.EXACT, /* useSuperReadOnly= */ false));
        assertThat(steps(planningResult)).contains("db2: start replication");
        assertThat(risks(planningResult)).hasSize(2).allMatch(risk -> risk.contains("db1:3306"));
    }

    @Test
    void aGracefulStopWaitsUntilTheRelayLogsAreApplied() {
        Operation gracefulStop = new StopReplicaNicely(key("db2"), Duration.ofSeconds(60));
        assertThat(steps(plan("db1\n+ db2", gracefulStop)))
                .containsExactly(
                        "db2: stop the I/O thread",
                        "db2: wait until its relay logs are applied (at most 60 s)",
                        "db2: stop replication");
        assertThat(steps(plan("db1\n+ db2 sql-stopped", gracefulStop))).contains("db2: start the SQL thread");
        assertThat(steps(plan("db1\n+ db2 delay=1h", gracefulStop)))
                .containsExactly("db2: stop the I/O thread", "db2: stop replication");
        assertThat(rollbackSteps(plan("db1\n+ db2", gracefulStop))).containsExactly("start replication");
    }

    @Test
    void refusesAGracefulStopAfterASqlThreadError() {
        PlanningResult planningResult =
                plan("db1\n+ db2 sql-error", new StopReplicaNicely(key("db2"), Duration.ofSeconds(60)));
        assertThat(refusalCode(planningResult)).isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(steps(planningResult)).singleElement().asString().contains("1062");
    }

    @Test
    void resetsAReplicaAndWarnsThatItsAccountIsLost() {
        PlanningResult planningResult = plan("db1\n+ db2", new ResetReplica(key("db2")));
        assertThat(steps(planningResult)).containsExactly("db2: stop replication", "db2: reset replication");
        assertThat(risks(planningResult))
                .singleElement()
                .asString()
                .contains("'repl'")
                .contains("will be deleted");
        assertThat(steps(plan("db1\n+ db2", new ResetReplica(key("db1"))))).isEmpty();
    }

    @Test
    void aResetKeepsTheLastCopyOfAFailedPrimarysCommits() {
        String topology = "db1 unreachable gtid=1-905\n+ db2 stopped gtid=1-900 retrieved=1-905";
        assertThat(refusalCode(plan(topology, new ResetReplica(key("db2")))))
                .isEqualTo(RefusalCode.ERRANT_TRANSACTIONS);
        assertThat(steps(plan(topology + "\n+ db3 gtid=1-905", new ResetReplica(key("db2")))))
                .contains("db2: reset replication");
    }

    @Test
    void skipsATransactionOnlyAfterASqlThreadError() {
        assertThat(steps(plan("db1\n+ db2 sql-error", new SkipQuery(key("db2")))))
                .containsExactly(
                        "db2: skip the transaction that fails with error 1062",
                        "db2: start the SQL thread",
                        "db2: verify replication (at most 10 s)");
        assertThat(steps(plan("db1\n+ db2 sql-error io-stopped", new SkipQuery(key("db2")))))
                .containsExactly("db2: skip the transaction that fails with error 1062", "db2: start the SQL thread");
        assertThat(refusalCode(plan("db1\n+ db2", new SkipQuery(key("db2"))))).isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(refusalCode(plan("db1\n+ db2 sql-stopped", new SkipQuery(key("db2")))))
                .isEqualTo(RefusalCode.WRONG_STATE);
    }

    @Test
    void stopsBothThreadsToSkipATransactionOnMariaDb() {
        assertThat(steps(plan("* mariadb\ndb1\n+ db2 sql-error", new SkipQuery(key("db2")))))
                .containsExactly(
                        "db2: stop replication",
                        "db2: skip the transaction that fails with error 1062",
                        "db2: start replication",
                        "db2: verify replication (at most 10 s)");
    }

    @Test
    void setsTheDelayAndRestoresTheThreadStates() {
        Operation delay = new DelayReplication(key("db2"), Duration.ofSeconds(30));
        assertThat(steps(plan("db1\n+ db2", delay)))
                .containsExactly(
                        "db2: stop the SQL thread",
                        "db2: set the replication delay to 30 s",
                        "db2: start the SQL thread");
        assertThat(steps(plan("db1\n+ db2 stopped", delay))).containsExactly("db2: set the replication delay to 30 s");
        assertThat(steps(plan("* mariadb\ndb1\n+ db2 sql-stopped", delay)))
                .containsExactly(
                        "db2: stop the I/O thread",
                        "db2: set the replication delay to 30 s",
                        "db2: start the I/O thread");
        assertThat(steps(plan("db1\n+ db2 delay=30s", delay))).isEmpty();
        assertThat(refusalCode(plan("db1\n+ db2", new DelayReplication(key("db2"), Duration.ofSeconds(-1)))))
                .isEqualTo(RefusalCode.BAD_ARGUMENT);
    }

    @Test
    void switchesSemiSyncAndReconnectsARunningIoThread() {
        String topology = "db1 semi-sync-source\n+ db2 semi-sync-source\n+ db3 semi-sync-replica io-stopped";
        assertThat(steps(plan(topology, new SwitchSemiSync(key("db2"), Side.REPLICA, true))))
                .containsExactly(
                        "db2: enable semi-sync as replica", "db2: stop the I/O thread", "db2: start the I/O thread");
        assertThat(steps(plan(topology, new SwitchSemiSync(key("db3"), Side.REPLICA, false))))
                .containsExactly("db3: disable semi-sync as replica");
        assertThat(steps(plan(topology, new SwitchSemiSync(key("db1"), Side.SOURCE, true))))
                .isEmpty();
    }

    @Test
    void enablesSemiSyncBeforeAllowingWritesAndDisablesItAfterSettingReadOnly() {
        String topology = "db1 semi-sync-replica priority=3";
        assertThat(steps(plan(topology, new SwitchReadOnly(key("db1"), /* readOnly= */ false))))
                .containsExactly("db1: enable semi-sync as source", "db1: make it writable");
        assertThat(steps(plan(topology, new SwitchReadOnly(key("db1"), /* readOnly= */ true))))
                .containsExactly("db1: make it read-only", "db1: disable semi-sync as source");
        assertThat(steps(plan(
                        "db1",
                        new SwitchReadOnly(key("db1"), /* readOnly= */ true),
                        policy(SemiSyncRule.ALL, /* useSuperReadOnly= */ true))))
                .containsExactly("db1: make it super-read-only");
    }

    @Test
    void warnsOfASecondWritableServer() {
        assertThat(risks(plan("db1\n+ db2", new SwitchReadOnly(key("db2"), /* readOnly= */ false))))
                .hasSize(2)
                .anyMatch(risk -> risk.contains("db1:3306 is writable too"));
    }

    /** Group Replication keeps a secondary read-only, because no other member would receive its writes. */
    @Test
    void refusesToMakeAGroupSecondaryWritable() {
        String topology = "db1 group=g\n+ db2 group=g group-role=SECONDARY";
        assertThat(refusalCode(plan(topology, new SwitchReadOnly(key("db2"), /* readOnly= */ false))))
                .isEqualTo(RefusalCode.GROUP_MEMBER);
        assertThat(steps(plan(topology, new SwitchReadOnly(key("db2"), /* readOnly= */ true))))
                .containsExactly("db2: make it read-only");
    }

    @Test
    void warnsBeforeMakingTheLastWritableServerReadOnly() {
        assertThat(risks(plan("db1\n+ db2", new SwitchReadOnly(key("db1"), /* readOnly= */ true))))
                .containsExactly("no other server of the cluster is writable: writes will be unavailable");
        assertThat(risks(plan("db1\n+ db2 writable", new SwitchReadOnly(key("db1"), /* readOnly= */ true))))
                .isEmpty();
        assertThat(risks(plan("db1\n+ db2", new SwitchReadOnly(key("db2"), /* readOnly= */ true))))
                .isEmpty();
    }

    @Test
    void flushesBinaryLogsTheRequestedNumberOfTimes() {
        assertThat(steps(plan("db1", new FlushLogs(key("db1"), 1)))).containsExactly("db1: rotate the binary log");
        assertThat(steps(plan("db1", new FlushLogs(key("db1"), 0)))).isEmpty();
        assertThat(refusalCode(plan("db1", new FlushLogs(key("db1"), -1)))).isEqualTo(RefusalCode.BAD_ARGUMENT);
        assertThat(refusalCode(plan("db1 no-binlog", new FlushLogs(key("db1"), 1))))
                .isEqualTo(RefusalCode.WRONG_STATE);
    }

    @Test
    void flushesUntilTheGivenBinlogIsCurrent() {
        assertThat(steps(plan("db1 binlog=m.000003:4", new FlushLogsUntil(key("db1"), "m.000005"))))
                .containsExactly("db1: rotate the binary log 2 times");
        assertThat(steps(plan("db1 binlog=m.000003:4", new FlushLogsUntil(key("db1"), "m.000003"))))
                .isEmpty();
        for (String invalidFile : List.of("m.000002", "other.000005", "m", "m.999999999")) {
            assertThat(refusalCode(plan("db1 binlog=m.000003:4", new FlushLogsUntil(key("db1"), invalidFile))))
                    .as(invalidFile)
                    .isEqualTo(RefusalCode.BAD_ARGUMENT);
        }
    }

    private static PurgeLogs purge(String file) {
        return new PurgeLogs(key("db1"), Optional.of(file), /* isForced= */ false);
    }

    @Test
    void purgesBinlogsThatAllReplicasHaveExecuted() {
        String topology = "db1 binlog=bin.1000000:500\n+ db2 exec=bin.1000000:200";
        assertThat(steps(plan(topology, purge("bin.999999"))))
                .containsExactly(
                        "db1: delete its binary logs before bin.999999, if no more than 1 connection(s) read them");
        assertThat(steps(plan(topology, new PurgeLogs(key("db1"), Optional.empty(), /* isForced= */ false))))
                .containsExactly(
                        "db1: delete its binary logs before bin.1000000, if no more than 1 connection(s) read them");
    }

    @Test
    void refusesToPurgeBinlogsThatAReplicaNeedsUnlessForced() {
        String laggingReplicaTopology = "db1 binlog=bin.1000000:500\n+ db2 exec=bin.999999:200";
        assertThat(refusalCode(plan(laggingReplicaTopology, purge("bin.1000000"))))
                .isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(steps(plan(laggingReplicaTopology, purge("bin.1000000"))).get(0))
                .contains("db2:3306 has executed up to bin.999999:200 only");
        String unreachableReplicaTopology = "db1 binlog=bin.000007:500\n+ db2 exec=bin.000007:200 unreachable";
        assertThat(steps(plan(unreachableReplicaTopology, purge("bin.000007"))).get(0))
                .contains("db2:3306 is unreachable");
        assertThat(steps(plan(
                        laggingReplicaTopology,
                        new PurgeLogs(key("db1"), Optional.of("bin.1000000"), /* isForced= */ true))))
                .containsExactly("db1: delete its binary logs before bin.1000000, even if they are being read");
    }

    @Test
    void refusesToPurgeToAnUnknownFile() {
        String topology = "db1 binlog=bin.000007:500";
        assertThat(refusalCode(plan(topology, purge("bin.000008")))).isEqualTo(RefusalCode.BAD_ARGUMENT);
        assertThat(refusalCode(plan(topology, purge("other.000003")))).isEqualTo(RefusalCode.BAD_ARGUMENT);
        assertThat(refusalCode(plan(topology, purge("x'; DROP")))).isEqualTo(RefusalCode.BAD_ARGUMENT);
    }

    @Test
    void setsTheReplicationAccountOnlyOnAStoppedReplica() {
        assertThat(steps(plan("db1\n+ db2 stopped", new RenewAccount(key("db2")))))
                .containsExactly("db2: set the replication account from the credentials on the server");
        assertThat(refusalCode(plan("db1\n+ db2", new RenewAccount(key("db2")))))
                .isEqualTo(RefusalCode.WRONG_STATE);
    }

    @Test
    void killsAQueryOnlyForAValidConnectionId() {
        assertThat(steps(plan("db1", new EndQuery(key("db1"), 17))))
                .containsExactly("db1: kill the query of connection 17");
        assertThat(risks(plan("db1", new EndQuery(key("db1"), 17))))
                .singleElement()
                .asString()
                .contains("SHOW PROCESSLIST on db1:3306");
        assertThat(refusalCode(plan("db1", new EndQuery(key("db1"), 0)))).isEqualTo(RefusalCode.BAD_ARGUMENT);
    }
}
