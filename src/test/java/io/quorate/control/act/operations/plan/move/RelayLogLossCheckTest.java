package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.operations.plan.gtid.DisableGtid;
import io.quorate.control.act.operations.plan.server.DelayReplication;
import io.quorate.control.act.operations.plan.server.SkipQuery;
import io.quorate.control.act.operations.plan.server.StartReplica;
import io.quorate.control.act.operations.plan.server.StopReplicaNicely;
import io.quorate.control.act.operations.plan.server.SwitchSemiSync;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class RelayLogLossCheckTest {

    private static final String MYSQL_TOPOLOGY = """
            db1 primary gtid=1-920 %s
            + db2 gtid=1-900 retrieved=1-920 %s
            """;
    private static final String MARIADB_TOPOLOGY = """
            * mariadb
            db1 primary gtid=0-1-920 %s
            + db2 gtid=0-1-900 retrieved=0-1-920 %s
            """;
    private static final List<Operation> SOURCE_CHANGES = List.of(
            new Relocate(key("db2"), key("db3")), new Repoint(key("db2"), Optional.empty()), new Detach(key("db2")));

    @ParameterizedTest
    @CsvSource({
        "unreachable, 1-900, 1-900, true",
        "unreachable, 1-900, 1-919, true",
        "unreachable, 1-900, 1-920, false",
        "unreachable, 1-920, 1-900, false",
        "'', 1-900, 1-900, false"
    })
    void refusesASourceChangeOnlyIfTheRelayLogHoldsTheLastCopyOfATransaction(
            String primaryState, String executedOnReplica, String executedOnSibling, boolean isRefused) {
        String topologyText = """
                db1 primary gtid=1-910 %s
                + db2 gtid=%s retrieved=1-920
                + db3 gtid=%s
                """.formatted(primaryState, executedOnReplica, executedOnSibling);
        for (Operation operation : SOURCE_CHANGES) {
            assertThat(refusalOf(operation, topologyText))
                    .as(operation.name())
                    .isEqualTo(isRefused ? Optional.of(RefusalCode.ERRANT_TRANSACTIONS) : Optional.empty());
        }
    }

    static List<Arguments> operationsOnOneReplica() {
        InstanceKey replica = key("db2");
        Operation removeDelay = new DelayReplication(replica, Duration.ZERO);
        Operation stopAfterApplyingRelayLogs = new StopReplicaNicely(replica, Duration.ofMinutes(1));
        Operation disableSemiSync = new SwitchSemiSync(replica, Side.REPLICA, false);
        return List.of(
                Arguments.of(removeDelay, MARIADB_TOPOLOGY, "delay=1h", true),
                Arguments.of(removeDelay, MYSQL_TOPOLOGY, "delay=1h io-stopped", true),
                Arguments.of(removeDelay, MYSQL_TOPOLOGY, "delay=1h", false),
                Arguments.of(new SkipQuery(replica), MARIADB_TOPOLOGY, "sql-error", true),
                Arguments.of(new SkipQuery(replica), MYSQL_TOPOLOGY, "sql-error", false),
                Arguments.of(stopAfterApplyingRelayLogs, MARIADB_TOPOLOGY, "sql-stopped", true),
                Arguments.of(stopAfterApplyingRelayLogs, MARIADB_TOPOLOGY, "", false),
                Arguments.of(stopAfterApplyingRelayLogs, MYSQL_TOPOLOGY, "sql-stopped", false),
                Arguments.of(disableSemiSync, MARIADB_TOPOLOGY, "semi-sync-replica sql-stopped", true),
                Arguments.of(disableSemiSync, MARIADB_TOPOLOGY, "semi-sync-replica", false),
                Arguments.of(new DisableGtid(replica), MYSQL_TOPOLOGY, "", true),
                Arguments.of(new StartReplica(replica, /* isRestart= */ true), MARIADB_TOPOLOGY, "", true),
                Arguments.of(new StartReplica(replica, /* isRestart= */ false), MARIADB_TOPOLOGY, "stopped", true),
                Arguments.of(new StartReplica(replica, /* isRestart= */ false), MARIADB_TOPOLOGY, "sql-stopped", false),
                Arguments.of(new StartReplica(replica, /* isRestart= */ true), MYSQL_TOPOLOGY, "", false));
    }

    @ParameterizedTest
    @MethodSource("operationsOnOneReplica")
    void anOperationThatDeletesTheRelayLogsIsRefusedOnlyIfTheyHoldTheLastCopy(
            Operation operation, String topologyTemplate, String replicaState, boolean deletesRelayLogs) {
        assertThat(refusalOf(operation, topologyTemplate.formatted("unreachable", replicaState)))
                .isEqualTo(deletesRelayLogs ? Optional.of(RefusalCode.ERRANT_TRANSACTIONS) : Optional.empty());
        assertThat(refusalOf(operation, topologyTemplate.formatted("", replicaState)))
                .isEmpty();
    }

    private static Optional<RefusalCode> refusalOf(Operation operation, String topologyText) {
        return plan(operation, topologyText).fold(ready -> Optional.empty(), refusal -> Optional.of(refusal.code()));
    }
}
