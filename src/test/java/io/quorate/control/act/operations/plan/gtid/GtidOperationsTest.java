package io.quorate.control.act.operations.plan.gtid;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Operations that change or inspect a server's GTID state. */
class GtidOperationsTest {

    private static final String ERRANT_TOPOLOGY = "db1 gtid=1-1000\n+ db2 gtid=1-990,db2:1-3";
    private static final String DB2_UUID = "00000000-0000-0000-0000-000000000002";

    private static PlanContext context(String topology) {
        return new PlanContext(Topologies.parse(topology), OperationPolicy.DEFAULTS, Topologies.NOW);
    }

    private static PlanningResult plan(String topology, Operation operation) {
        return operation.plan(context(topology));
    }

    private static List<String> steps(PlanningResult planningResult) {
        return planningResult.fold(
                ready -> ready.plan().stages().stream()
                        .flatMap(stage -> stage.stepsPerServer().stream())
                        .flatMap(serverSteps -> serverSteps.steps().stream())
                        .map(step -> step.key().host() + ": " + step.describe())
                        .toList(),
                refusal -> List.of("refused: " + refusal.message()));
    }

    private static RefusalCode refusalCode(PlanningResult planningResult) {
        return planningResult.fold(
                ready -> {
                    throw new AssertionError("expected a refusal, but got this plan: " + ready.plan());
                },
                PlanningResult.Refusal::code);
    }

    @Test
    void removesErrantGtidsWithReplicationStopped() {
        assertThat(steps(plan(ERRANT_TOPOLOGY, new ForgetErrant(key("db2"), /* isExportOptional= */ false))))
                .containsExactly(
                        "db2: stop replication",
                        "db2: reset its binary logs and remove " + DB2_UUID + ":1-3 from gtid_executed",
                        "db2: start replication");
        assertThat(steps(plan(
                        "db1 gtid=1-1000\n+ db2 gtid=1-990,db2:1-3 stopped",
                        new ForgetErrant(key("db2"), /* isExportOptional= */ false))))
                .containsExactly("db2: reset its binary logs and remove " + DB2_UUID + ":1-3 from gtid_executed");
    }

    @Test
    void refusesToRepairErrantGtidsOnMariaDbOrIfThereAreNone() {
        PlanningResult planningResult =
                plan("db1 gtid=1-1000\n+ db2 gtid=1-1010", new ForgetErrant(key("db2"), /* isExportOptional= */ false));
        assertThat(refusalCode(planningResult)).isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(steps(planningResult).get(0)).contains("no errant transactions");
        assertThat(refusalCode(plan(ERRANT_TOPOLOGY, new ForgetErrant(key("db1"), /* isExportOptional= */ false))))
                .isEqualTo(RefusalCode.NOT_A_REPLICA);
        assertThat(steps(plan("* mariadb\ndb1\n+ db2", new InjectErrant(key("db2"), 1000))))
                .containsExactly(
                        "refused: db2:3306 is a MariaDB server; errant transactions are located and repaired only on"
                                + " MySQL");
        assertThat(refusalCode(
                        plan("* mariadb\ndb1\n+ db2", new ForgetErrant(key("db2"), /* isExportOptional= */ false))))
                .isEqualTo(RefusalCode.NO_GTID);
    }

    @Test
    void refusesToResetAMultiSourceReplica() {
        PlanningResult planningResult =
                plan(ERRANT_TOPOLOGY + " also-from=db9", new ForgetErrant(key("db2"), /* isExportOptional= */ false));
        assertThat(refusalCode(planningResult)).isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(steps(planningResult).get(0)).contains("db9:3306 on channel 'second'");
    }

    @Test
    void transactionsOfAnAncestorAreNotErrant() {
        String chainTopology = "db1 gtid=1-1000\n+ db2 gtid=1-990,db2:1-3\n  + db3 gtid=1-995,db2:1-4,db3:7";
        assertThat(steps(plan(chainTopology, new ForgetErrant(key("db3"), /* isExportOptional= */ false))))
                .contains("db3: reset its binary logs and remove 00000000-0000-0000-0000-000000000003:7"
                        + " from gtid_executed");
    }

    @Test
    void restoresHistoryOnlyIfGtidExecutedIsEmpty() {
        OracleGtidSet gtidsToRestore = OracleGtidSet.parse(DB2_UUID + ":1-3");
        assertThat(steps(plan("db1\n+ db2 gtid=none stopped", new RestoreHistory(key("db2"), gtidsToRestore))))
                .containsExactly("db2: set gtid_purged to " + DB2_UUID + ":1-3", "db2: start replication");
        assertThat(refusalCode(plan(ERRANT_TOPOLOGY, new RestoreHistory(key("db2"), gtidsToRestore))))
                .isEqualTo(RefusalCode.WRONG_STATE);
    }

    @Test
    void injectsAnEmptyTransactionOnThePrimaryForEachErrantGtid() {
        assertThat(steps(plan(ERRANT_TOPOLOGY, new InjectErrant(key("db2"), 3))))
                .containsExactly(
                        "db1: commit an empty transaction as " + DB2_UUID + ":1",
                        "db1: commit an empty transaction as " + DB2_UUID + ":2",
                        "db1: commit an empty transaction as " + DB2_UUID + ":3");
    }

    @Test
    void refusesToInjectMoreTransactionsThanTheLimit() {
        PlanningResult planningResult = plan(ERRANT_TOPOLOGY, new InjectErrant(key("db2"), 2));
        assertThat(refusalCode(planningResult)).isEqualTo(RefusalCode.BAD_ARGUMENT);
        assertThat(steps(planningResult).get(0))
                .contains("3 errant transactions")
                .contains("?limit=3");
    }

    @Test
    void injectsOnlyOnAReachableWritablePrimary() {
        assertThat(refusalCode(plan(ERRANT_TOPOLOGY.replace("db1", "db1 read-only"), new InjectErrant(key("db2"), 9))))
                .isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(refusalCode(
                        plan(ERRANT_TOPOLOGY.replace("db1", "db1 unreachable"), new InjectErrant(key("db2"), 9))))
                .isEqualTo(RefusalCode.UNREACHABLE);
    }

    @Test
    void injectsTaggedGtidsOnlyIfThePrimarySupportsTags() {
        String topologyTemplate = "* version=%s\ndb1 gtid=1-1000\n+ db2 gtid=1-990," + DB2_UUID + ":backup:5";
        assertThat(steps(plan(topologyTemplate.formatted("8.4.6"), new InjectErrant(key("db2"), 9))))
                .containsExactly("db1: commit an empty transaction as " + DB2_UUID + ":backup:5");
        assertThat(refusalCode(plan(topologyTemplate.formatted("8.0.31"), new InjectErrant(key("db2"), 9))))
                .isEqualTo(RefusalCode.NO_GTID);
    }

    @Test
    void refusesToLocatePurgedErrantTransactions() {
        assertThat(new LocateErrantGtids(key("db2"))
                        .errantGtids(context(ERRANT_TOPOLOGY))
                        .value())
                .contains(OracleGtidSet.parse(DB2_UUID + ":1-3"));
        assertThat(new LocateErrantGtids(key("db2"))
                        .errantGtids(context(ERRANT_TOPOLOGY + " purged=db2:1-2"))
                        .refusal())
                .hasValueSatisfying(refusal -> assertThat(refusal.code()).isEqualTo(RefusalCode.PURGED));
    }

    @Test
    void locatesBinlogsByTheirPreviousGtids() {
        List<GtidLogLocator.LogStart> logs = List.of(
                new GtidLogLocator.LogStart("bin.1", OracleGtidSet.parse("")),
                new GtidLogLocator.LogStart("bin.2", OracleGtidSet.parse(DB2_UUID + ":1-2")),
                new GtidLogLocator.LogStart("bin.3", OracleGtidSet.parse(DB2_UUID + ":1-2")),
                new GtidLogLocator.LogStart("bin.4", OracleGtidSet.parse(DB2_UUID + ":1-5")));
        assertThat(GtidLogLocator.locate(logs, OracleGtidSet.parse(DB2_UUID + ":2-5")))
                .containsExactly("bin.1", "bin.3");
        assertThat(GtidLogLocator.locate(logs, OracleGtidSet.parse(DB2_UUID + ":6")))
                .containsExactly("bin.4");
        assertThat(GtidLogLocator.locate(List.of(), OracleGtidSet.parse(DB2_UUID + ":6")))
                .isEmpty();
    }

    @Test
    void enablesGtidOnlyIfBothServersSupportIt() {
        String filePositionTopology = "* gtid-mode=ON\ndb1 no-gtid\n+ db2 no-gtid";
        assertThat(steps(plan(filePositionTopology, new EnableGtid(key("db2")))))
                .containsExactly(
                        "db2: wait until it has executed 00000000-0000-0000-0000-000000000001:1-1000 (at most 30 s)",
                        "db2: stop replication",
                        "db2: replicate from db1:3306, by GTID",
                        "db2: start replication",
                        "db2: verify replication (at most 10 s)");
        assertThat(refusalCode(plan("db1\n+ db2", new EnableGtid(key("db2"))))).isEqualTo(RefusalCode.WRONG_STATE);
        assertThat(refusalCode(plan("db1 no-gtid\n+ db2 no-gtid", new EnableGtid(key("db2")))))
                .isEqualTo(RefusalCode.NO_GTID);
    }

    @Test
    void enablesGtidOnlyOnceTheReplicaHasAllGtidsOfItsSource() {
        String topology = "* gtid-mode=ON\ndb1 no-gtid gtid=1-1000\n+ db2 no-gtid gtid=501-1000";

        assertThat(((PlanningResult.Ready) plan(topology, new EnableGtid(key("db2"))))
                        .plan()
                        .steps())
                .first()
                .isInstanceOfSatisfying(
                        Step.AwaitExecuted.class, wait -> assertThat(wait.key()).isEqualTo(key("db2")));
        assertThat(refusalCode(plan(topology + " stopped", new EnableGtid(key("db2")))))
                .isEqualTo(RefusalCode.WRONG_STATE);
    }

    @Test
    void refusesToEnableGtidIfTheSourcePurgedTransactionsThatTheReplicaLacks() {
        String purgedTopology = "* gtid-mode=ON\ndb1 no-gtid gtid=1-1000 purged=1-500\n+ db2 no-gtid gtid=1-400";
        assertThat(refusalCode(plan(purgedTopology, new EnableGtid(key("db2")))))
                .isEqualTo(RefusalCode.PURGED);
    }

    @Test
    void disablesGtidAtTheExecutedPosition() {
        assertThat(steps(plan("db1\n+ db2 stopped", new DisableGtid(key("db2")))))
                .containsExactly(
                        "db2: stop replication",
                        "db2: read replication position",
                        "db2: replicate from db1:3306 starting at the executed position of db2:3306");
        assertThat(refusalCode(plan("db1\n+ db2 no-gtid", new DisableGtid(key("db2")))))
                .isEqualTo(RefusalCode.WRONG_STATE);
    }
}
