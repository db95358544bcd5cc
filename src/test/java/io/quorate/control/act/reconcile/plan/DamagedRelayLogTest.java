package io.quorate.control.act.reconcile.plan;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RepairProgress.Problem;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the repair may discard the unreadable relay logs of db2. */
class DamagedRelayLogTest {

    enum Decision {
        REPAIR,
        WAIT,
        GIVE_UP
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gtid=1-9 | sql-error=13121 gtid=1-5 retrieved=1-9 | gtid=1-5 | REPAIR
            gtid=1-9 | sql-error=1594 gtid=1-5 retrieved=1-9 io-stopped | gtid=1-5 | REPAIR
            no-gtid | sql-error=13121 no-gtid | no-gtid | GIVE_UP
            gtid=1-9 read-only | sql-error=13121 gtid=1-5 retrieved=1-9 | gtid=1-5 | WAIT
            gtid=1-9 refused | sql-error=13121 gtid=1-5 retrieved=1-9 | gtid=1-9 | WAIT
            gtid=1-9 | sql-error=13121 gtid=1-5 retrieved=1-10    io-stopped | gtid=1-9 | WAIT
            gtid=1-9 semi-sync-active clients=1 | sql-error=13121 gtid=1-5 retrieved=1-9 semi-sync-replica | gtid=1-9 | WAIT
            gtid=1-9 semi-sync-active clients=2 | sql-error=13121 gtid=1-5 retrieved=1-9 semi-sync-replica | gtid=1-9 semi-sync-replica | REPAIR
            gtid=1-9 semi-sync-active clients=1 | sql-error=13121 gtid=1-5 retrieved=1-9 semi-sync-replica io-stopped | gtid=1-8 semi-sync-replica | WAIT
            gtid=1-9 semi-sync-active clients=1 | sql-error=13121 gtid=1-5 retrieved=1-9 semi-sync-replica io-stopped | gtid=1-9 semi-sync-replica | REPAIR
            """)
    void neitherLosesNorBlocksCommits(String db1, String db2, String db3, Decision expected) {
        Topology topology = Topologies.parse("db1 primary " + db1 + "\n+ db2 " + db2 + "\n+ db3 " + db3);
        ReplicaRepair repair = new ReplicaRepair(
                Problem.STOPPED,
                key("db2"),
                key("db1"),
                key("db1"),
                /* mayResume= */ true,
                /* discardsRelayLogs= */ true,
                /* stopsReceivingOnly= */ false);

        assertThat(repair.obstacle(topology, topology.member(key("db1")))
                        .map(refusal -> ReplicaRepair.isTemporary(refusal) ? Decision.WAIT : Decision.GIVE_UP)
                        .orElse(Decision.REPAIR))
                .isEqualTo(expected);
    }
}
