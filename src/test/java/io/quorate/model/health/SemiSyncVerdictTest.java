package io.quorate.model.health;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncVerdict.Protection;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SemiSyncVerdictTest {

    private static final String RECORD = " tag=acknowledgers=count:1;required:1;servers:db2:3306,db3:3306";

    private static Topology cluster(String primary, String db2, String db3) {
        return Topologies.parse("db1 dc=a semi-sync-timeout=1h clients=2 " + primary + RECORD
                + "\n+ db2 dc=b semi-sync-replica " + db2 + "\n+ db3 dc=c semi-sync-plugins " + db3);
    }

    private static Member primary(Topology topology) {
        return topology.primary().orElseThrow();
    }

    private static Instance server(Topology topology, String name) {
        return topology.member(key(name)).flatMap(Member::instance).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "semi-sync-active, LOSSLESS, 1, true",
        "semi-sync-active wait=3, LOSSLESS, 3, false",
        "semi-sync-active clients=0 after-commit, VISIBLE_BEFORE_ACKNOWLEDGED, 0, false",
        "semi-sync-active clients=0 semi-sync-timeout=59m, MAY_FALL_BACK, 0, false",
        "semi-sync-active clients=0 semi-sync-timeout=10s, MAY_FALL_BACK, 0, true",
        "semi-sync-active clients=0 no-wait-without-replicas, MAY_FALL_BACK, 0, true",
        "semi-sync-active clients=0 no-wait-without-replicas waiting=1, MAY_FALL_BACK, 0, false",
        "semi-sync-source clients=0, ASYNCHRONOUS, 0, true",
        "primary, ASYNCHRONOUS, 0, true"
    })
    void judgesASourceByItsOwnVariables(String settings, Protection protection, int guaranteed, boolean canCommit) {
        SemiSyncVerdict verdict = SemiSyncVerdict.of(server(cluster(settings, "", ""), "db1"));

        assertThat(verdict.protection()).isEqualTo(protection);
        assertThat(verdict.guaranteedCount()).isEqualTo(guaranteed);
        assertThat(verdict.canCommit()).isEqualTo(canCommit);
    }

    @ParameterizedTest
    @CsvSource({
        "semi-sync-active, semi-sync-replica, false, true, true",
        "semi-sync-active, replica, false, false, false",
        "semi-sync-active, semi-sync-replica unreachable, false, false, false",
        "semi-sync-active clients=3, replica, false, true, false",
        "semi-sync-active semi-sync-timeout=10s, replica, false, true, false",
        "semi-sync-plugins, replica, false, true, true",
        "semi-sync-plugins, replica, true, false, true"
    })
    void judgesTheAbsenceOfAReplica(
            String settings, String db3, boolean blocksWrites, boolean canCommit, boolean mayBePlanned) {
        Topology topology = cluster(settings, "", db3);

        assertThat(SemiSyncVerdict.without(
                                Set.of(key("db2")), primary(topology), topology.replicasOf(key("db1")), blocksWrites)
                        .canCommit())
                .isEqualTo(canCommit);
        assertThat(SemiSyncVerdict.forPlannedAbsence(
                                Set.of(key("db2")),
                                new SemiSyncCluster(topology, server(topology, "db1"), DurabilityPolicy.UNMANAGED))
                        .canCommit())
                .isEqualTo(mayBePlanned);
    }

    @ParameterizedTest
    @CsvSource({
        "LOSSLESS, true, replica, replica, true",
        "LOSSLESS, true, replica, unreachable, false",
        "LOSSLESS, true, replica, stopped, false",
        "LOSSLESS, true, replica, delay=1h, false",
        "LOSSLESS, false, replica, unreachable, true",
        "LOSSLESS_CROSS_DC, true, replica, dc=b, false",
        "ASYNC, true, replica, unreachable, true",
        "UNMANAGED, true, replica, replica, true",
        "UNMANAGED, true, semi-sync-source semi-sync-timeout=1h, replica, false",
        "UNMANAGED, true, semi-sync-source semi-sync-timeout=1h, semi-sync-replica, true"
    })
    void judgesASuccessor(DurabilityPolicy.Mode mode, boolean blocksWrites, String db2, String db3, boolean canCommit) {
        Topology topology = cluster("semi-sync-active", db2, db3);

        assertThat(SemiSyncVerdict.afterFailover(
                                topology,
                                primary(topology),
                                server(topology, "db2"),
                                new DurabilityPolicy(mode, 1, blocksWrites),
                                Set.of())
                        .canCommit())
                .isEqualTo(canCommit);
    }
}
