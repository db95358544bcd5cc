package io.quorate.control.act.operations.plan.move;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.gtid.EnableGtid;
import io.quorate.control.act.operations.plan.gtid.RestoreHistory;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.plan.server.ResetReplica;
import io.quorate.model.Annotations;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each operation is planned when the facts are known, and refused when one of them is missing. */
class UnknownFactsTest {

    private static final String HEALTHY = "db1 primary gtid=1-900\n+ db2 gtid=1-900\n+ db3 gtid=1-900";
    private static final String DEAD_PRIMARY = HEALTHY.replace("primary", "primary unreachable");

    private static PlanningResult plan(
            Operation operation, String text, String server, UnaryOperator<Instance> change) {
        Topology known = Topologies.parse(text);
        List<Observation> observations = known.members().stream()
                .map(member -> member.key().equals(key(server))
                        ? member.observation()
                                .withInstance(change.apply(member.instance().orElseThrow()))
                        : member.observation())
                .toList();
        Topology topology = Topology.of(known.name(), observations, _ -> Annotations.NONE);
        return operation.plan(
                new PlanContext(topology, PlanFixtures.context(text).policy(), Topologies.NOW));
    }

    private static Instance withoutExecuted(Instance server) {
        GtidState gtid = server.gtid();
        return server.withGtid(new GtidState(gtid.mode(), Optional.empty(), gtid.purged(), gtid.errant()));
    }

    private static Instance withoutPurged(Instance server) {
        GtidState gtid = server.gtid();
        return server.withGtid(new GtidState(gtid.mode(), gtid.executed(), Optional.empty(), gtid.errant()));
    }

    private static void assertRefused(Operation operation, String text, RefusalCode code) {
        assertThat(PlanFixtures.plan(operation, text))
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
    }

    static List<Arguments> operationsThatCompareGtids() {
        CopyOptions fromDb2 = new CopyOptions(true, false, 0, Optional.of(key("db2")), false);
        return List.of(
                Arguments.of(new Regroup(key("db1")), DEAD_PRIMARY, "db2"),
                Arguments.of(new Regroup(key("db1")), DEAD_PRIMARY, "db3"),
                Arguments.of(new MoveByGtid(key("db2"), key("db3")), HEALTHY, "db2"),
                Arguments.of(new MoveByGtid(key("db2"), key("db3")), HEALTHY, "db3"),
                Arguments.of(new Repoint(key("db2"), Optional.empty()), HEALTHY, "db2"),
                Arguments.of(new MakePrimary(key("db2")), DEAD_PRIMARY + " read=bin.999999:4", "db3"),
                Arguments.of(new EnableGtid(key("db2")), "db1 primary\n+ db2 no-gtid gtid-mode=ON", "db1"),
                Arguments.of(new EnableGtid(key("db2")), "db1 primary\n+ db2 no-gtid gtid-mode=ON", "db2"),
                Arguments.of(
                        new Rebuild(
                                key("db3"), key("db1"), new CopyOptions(true, true, 0, Optional.of(key("db1")), false)),
                        HEALTHY + " read-only stopped",
                        "db1"),
                Arguments.of(new Rebuild(key("db3"), key("db1"), fromDb2), HEALTHY + " read-only stopped", "db2"));
    }

    @ParameterizedTest
    @MethodSource("operationsThatCompareGtids")
    void anUnknownGtidSetRefuses(Operation operation, String topology, String server) {
        assertThat(PlanFixtures.plan(operation, topology)).isInstanceOf(PlanningResult.Ready.class);
        assertThat(plan(operation, topology, server, UnknownFactsTest::withoutExecuted))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void aMoveNeedsWhatAMySqlSourceHasPurged() {
        assertThat(plan(new MoveByGtid(key("db2"), key("db3")), HEALTHY, "db3", UnknownFactsTest::withoutPurged))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void anUnknownGtidSetIsNotTakenForAnEmptyOne() {
        Operation restore =
                new RestoreHistory(key("db2"), OracleGtidSet.parse("00000000-0000-0000-0000-000000000001:1-5"));
        assertThat(plan(restore, HEALTHY, "db2", UnknownFactsTest::withoutExecuted))
                .isInstanceOf(Refusal.class);
    }

    /** MariaDB shows no {@code Gtid_IO_Pos} until its I/O thread has run. */
    @Test
    void unappliedRelayLogsWithUnknownGtidsAreKept() {
        String topology = """
                * mariadb
                db1 primary gtid=0-1-900 %s
                + db2 gtid=0-1-900
                + db3 gtid=0-1-900 read-only stopped read=bin.000002:900 exec=bin.000002:%s
                """;
        for (Operation operation : List.of(new Detach(key("db3")), new Rejoin(key("db3"), key("db2")))) {
            assertThat(PlanFixtures.plan(operation, topology.formatted("unreachable", 900)))
                    .isInstanceOf(PlanningResult.Ready.class);
            assertRefused(operation, topology.formatted("unreachable", 500), RefusalCode.ERRANT_TRANSACTIONS);
        }
        for (Operation operation : List.of(new Detach(key("db3")), new Rejoin(key("db3"), key("db1")))) {
            assertThat(PlanFixtures.plan(operation, topology.formatted("", 500)))
                    .isInstanceOf(PlanningResult.Ready.class);
        }
    }

    @Test
    void theRelayLogsOfAReplicaWithoutGtidsAreNotChecked() {
        String topology = "* no-gtid\ndb1 primary unreachable\n+ db2 stopped read=bin.000002:900 exec=bin.000002:500";
        assertThat(PlanFixtures.plan(new Detach(key("db2")), topology)).isInstanceOf(PlanningResult.Ready.class);
    }

    @Test
    void aPromotionKeepsTheReplicasOwnRelayLogs() {
        assertRefused(new MakePrimary(key("db3")), DEAD_PRIMARY + " retrieved=1-920", RefusalCode.ERRANT_TRANSACTIONS);
    }

    private static PlanningResult planWithUnmonitoredSource(Operation operation, String replicaState) {
        Topology topology = Topologies.parse("db1 primary\n+ db2 gtid=1-900 " + replicaState);
        Topology alone = Topology.of(
                topology.name(),
                List.of(topology.member(key("db2")).orElseThrow().observation()),
                _ -> Annotations.NONE);
        return operation.plan(new PlanContext(alone, OperationPolicy.DEFAULTS, Topologies.NOW));
    }

    @Test
    void anUnmonitoredSourceHasTheRelayLogsTransactionsOnlyWhileItIsConnected() {
        Operation reset = new ResetReplica(key("db2"));
        assertThat(planWithUnmonitoredSource(reset, "retrieved=1-920 exec=bin.000001:4"))
                .isInstanceOf(PlanningResult.Ready.class);
        assertThat(planWithUnmonitoredSource(reset, "retrieved=1-920 io-error exec=bin.000001:4"))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void anUnmonitoredSourceIsNotDeadWhileItIsConnected() {
        Operation promotion = new MakePrimary(key("db2"));
        assertThat(planWithUnmonitoredSource(promotion, "io-error")).isInstanceOf(PlanningResult.Ready.class);
        assertThat(planWithUnmonitoredSource(promotion, "")).isInstanceOf(Refusal.class);
    }
}
