package io.quorate.control.act.recovery.plan.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** New sources for the asynchronous replicas of db2, a dead member of a replication group. */
class GroupMemberPlannerTest {

    private static String simulate(String topologyText, String... failingMoves) {
        return RelocationSimulator.simulate(new GroupMemberPlanner(), "db2", topologyText, failingMoves);
    }

    @Test
    void movesReplicasToASecondaryInTheSameDataCenter() {
        assertThat(simulate("""
                db1 primary group=g group-role=PRIMARY group-state=ONLINE dc=b
                + db2 refused group=g group-role=SECONDARY group-state=ONLINE dc=b
                  + db5 io-error
                  + db6 io-error
                + db3 group=g group-role=SECONDARY group-state=ONLINE dc=b
                + db4 group=g group-role=SECONDARY group-state=ONLINE dc=a
                """))
                .isEqualTo("db5, db6 move below db3: an online member of the same replication group\n");
    }

    @Test
    void skipsMembersThatAreUnreachableOrNotOnline() {
        assertThat(simulate("""
                db1 primary group=g group-role=PRIMARY group-state=ONLINE
                + db2 refused group=g group-role=SECONDARY group-state=ONLINE
                  + db5 io-error
                + db3 group=g group-role=SECONDARY group-state=RECOVERING
                + db4 refused group=g group-role=SECONDARY group-state=ONLINE
                + db7
                """)).isEqualTo("db5 moves below db1: an online member of the same replication group\n");
    }

    @Test
    void reportsThatNoMemberIsOnline() {
        assertThat(simulate("""
                db1 primary group=g group-role=PRIMARY group-state=OFFLINE
                + db2 refused group=g group-role=SECONDARY group-state=ONLINE
                  + db5 io-error
                """))
                .isEqualTo("db5 stays: no other member of the replication group of db2 is reachable and online\n");
    }
}
