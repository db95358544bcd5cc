package io.quorate.model.gtid;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ErrantGtidsTest {

    private static final UUID PRIMARY = UUID.fromString("00000000-0000-0000-0000-00000000000a");
    private static final UUID REPLICA = UUID.fromString("00000000-0000-0000-0000-00000000000b");
    private static final UUID UNRELATED = UUID.fromString("00000000-0000-0000-0000-00000000000c");
    private static final UUID VIEW_CHANGE = UUID.fromString("00000000-0000-0000-0000-00000000000d");
    private static final Lineage LINEAGE_BELOW_PRIMARY = Lineage.none().withUuids(List.of(PRIMARY));

    @Test
    void localWritesAreErrantButNewerTransactionsOfThePrimaryAreNot() {
        assertThat(errantGtids(PRIMARY + ":1-105," + REPLICA + ":1-2", PRIMARY + ":1-100", LINEAGE_BELOW_PRIMARY))
                .isEqualTo(REPLICA + ":1-2");
    }

    @Test
    void transactionsThatThePrimaryAlsoHasAreNotErrant() {
        assertThat(errantGtids(
                        PRIMARY + ":1-100," + REPLICA + ":1-2",
                        PRIMARY + ":1-100," + REPLICA + ":1-2",
                        LINEAGE_BELOW_PRIMARY))
                .isEmpty();
    }

    @Test
    void transactionsOfAServerOutsideTheTopologyAreErrant() {
        assertThat(errantGtids(
                        PRIMARY + ":1-100," + UNRELATED + ":5-6",
                        PRIMARY + ":1-100," + UNRELATED + ":5",
                        LINEAGE_BELOW_PRIMARY))
                .isEqualTo(UNRELATED + ":6");
    }

    @Test
    void taggedTransactionsOfTheReplicaAreErrantToo() {
        assertThat(errantGtids(
                        PRIMARY + ":1-100:batch:1-3," + REPLICA + ":fix:1", PRIMARY + ":1-100", LINEAGE_BELOW_PRIMARY))
                .isEqualTo(REPLICA + ":fix:1");
    }

    @Test
    void localWritesOfACoPrimaryAreNotErrant() {
        Lineage coPrimaryLineage = LINEAGE_BELOW_PRIMARY.withUuids(Set.of(REPLICA));

        assertThat(errantGtids(PRIMARY + ":1-100," + REPLICA + ":1-9", PRIMARY + ":1-100", coPrimaryLineage))
                .isEmpty();
    }

    @Test
    void groupViewChangeTransactionsAreNotErrant() {
        String replicaGtids = PRIMARY + ":1-100," + VIEW_CHANGE + ":1-4";

        assertThat(errantGtids(replicaGtids, PRIMARY + ":1-100", LINEAGE_BELOW_PRIMARY))
                .isEqualTo(VIEW_CHANGE + ":1-4");
        assertThat(errantGtids(replicaGtids, PRIMARY + ":1-100", LINEAGE_BELOW_PRIMARY.withUuids(Set.of(VIEW_CHANGE))))
                .isEmpty();
    }

    @Test
    void errantGtidsAreUnknownWithoutComparableSourceGtids() {
        assertThat(ErrantGtids.of(GtidSet.parse(REPLICA + ":1"), OracleGtidSet.empty(), LINEAGE_BELOW_PRIMARY))
                .isEmpty();
        assertThat(ErrantGtids.of(GtidSet.parse(REPLICA + ":1"), GtidSet.parse("0-1-1"), LINEAGE_BELOW_PRIMARY))
                .isEmpty();
        assertThat(ErrantGtids.of(GtidSet.parse("0-1-1"), GtidSet.parse(REPLICA + ":1"), LINEAGE_BELOW_PRIMARY))
                .isEmpty();
        assertThat(ErrantGtids.of(OracleGtidSet.empty(), GtidSet.parse(PRIMARY + ":1"), LINEAGE_BELOW_PRIMARY))
                .contains(OracleGtidSet.empty());
    }

    @Test
    void mariaDbErrantTransactionsAreFoundByServerId() {
        Lineage lineageBelowServerOne = Lineage.none().withServerIds(Set.of(1L));

        assertThat(errantGtids("0-1-105", "0-1-100", lineageBelowServerOne)).isEmpty();
        assertThat(errantGtids("0-1-100,0-2-101", "0-1-100", lineageBelowServerOne))
                .isEqualTo("0-2-101");
        assertThat(errantGtids("0-2-90,0-1-105", "0-2-90,0-1-100", lineageBelowServerOne))
                .isEmpty();
        assertThat(errantGtids("0-1-100,7-2-1", "0-1-100", lineageBelowServerOne))
                .isEqualTo("7-2-1");
    }

    private static String errantGtids(String replicaGtids, String sourceGtids, Lineage lineage) {
        return ErrantGtids.of(GtidSet.parse(replicaGtids), GtidSet.parse(sourceGtids), lineage)
                .orElseThrow()
                .toString();
    }
}
