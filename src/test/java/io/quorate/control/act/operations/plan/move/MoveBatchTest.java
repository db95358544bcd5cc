package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.planText;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.readyPlan;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.Topologies;
import org.junit.jupiter.api.Test;

/** Tests operations on several replicas. */
class MoveBatchTest {

    private static final String TOPOLOGY = """
            db1 primary
            + db2 gtid=1-900
            + db3 gtid=1-900
            + db4 gtid=1-900 timeout
            + db5 gtid=1-900 version=9.1.0
              + db6 gtid=1-900
            """;

    private final RelocateReplicas relocation = new RelocateReplicas(key("db1"), key("db2"), "");

    @Test
    void movesReplicasIndividuallyAndReportsSkippedReplicas() {
        PlanningResult.Ready ready = readyPlan(relocation, TOPOLOGY);
        assertThat(ready.prediction().sources()).containsOnlyKeys(key("db3"), key("db5"));
        assertThat(ready.prediction().skipped()).containsOnlyKeys(key("db4"));
        assertThat(ready.plan().stages().get(0).maxConcurrency()).isEqualTo(5);
    }

    @Test
    void movesOnlyReplicasThatMatchThePattern() {
        assertThat(readyPlan(new RelocateReplicas(key("db1"), key("db2"), "db[34]"), TOPOLOGY)
                        .prediction()
                        .sources())
                .containsOnlyKeys(key("db3"));
        assertThat(refusal(new RelocateReplicas(key("db1"), key("db2"), "db[3"), TOPOLOGY))
                .startsWith("bad-argument: pattern 'db[3' is not a valid regular expression");
    }

    @Test
    void skipsAnAncestorOfTheNewSource() {
        PlanningResult.Ready ready = readyPlan(new RelocateReplicas(key("db1"), key("db6"), ""), """
                * version=8.0.31
                db1 primary
                + db2 gtid=1-900
                + db5 gtid=1-900
                  + db6 gtid=1-900
                """);
        assertThat(ready.prediction().sources()).containsOnlyKeys(key("db2"));
        assertThat(ready.prediction().skipped().get(key("db5"))).contains("db6:3306 replicates from db5:3306");
    }

    @Test
    void thePlanIsEmptyIfThereAreNoReplicasToMove() {
        assertThat(readyPlan(new RelocateReplicas(key("db3"), key("db2"), ""), TOPOLOGY)
                        .plan()
                        .isEmpty())
                .isTrue();
    }

    @Test
    void refusesWhenNoReplicaCanBeMoved() {
        assertThat(refusal(relocation, """
                db1 primary
                + db2 gtid=1-900 no-log-updates
                + db3 gtid=1-900
                """))
                .startsWith("cannot-replicate: none of the replicas can be moved: db3:3306: ");
    }

    @Test
    void movesReplicasUpTogetherWithoutGtid() {
        assertThat(planText(new MoveReplicasUp(key("db2"), ""), """
                * no-gtid
                db1 primary
                + db2
                  + db3
                  + db4
                """)).isEqualTo("""
                1. Stop db2:3306 and its replicas
                   db2:3306: stop replication
                   db2:3306: read replication position
                   db2:3306: read binlog coordinates
                   db3:3306: stop replication
                   db4:3306: stop replication
                2. Place replicas of db2:3306 below db1:3306
                   db3:3306: replicate up to the end of db2:3306's binary log (at most 60 s)
                   db3:3306: stop replication
                   db3:3306: read replication position
                   db3:3306: replicate from db1:3306 starting at the executed position of db2:3306
                   db3:3306: start replication
                   db3:3306: verify replication (at most 10 s)
                   if that fails, db3:3306: stop replication
                   if that fails, db3:3306: replicate from db2:3306 again, starting at the executed position of db3:3306
                   if that fails, db3:3306: start replication
                   db4:3306: replicate up to the end of db2:3306's binary log (at most 60 s)
                   db4:3306: stop replication
                   db4:3306: read replication position
                   db4:3306: replicate from db1:3306 starting at the executed position of db2:3306
                   db4:3306: start replication
                   db4:3306: verify replication (at most 10 s)
                   if that fails, db4:3306: stop replication
                   if that fails, db4:3306: replicate from db2:3306 again, starting at the executed position of db4:3306
                   if that fails, db4:3306: start replication
                In any case
                   db3:3306: start replication
                   db4:3306: start replication
                   db2:3306: start replication
                """);
    }

    @Test
    void takeSiblingsMovesSiblingsBelowTheReplica() {
        TakeSiblings takeSiblings = new TakeSiblings(key("db2"));
        assertThat(readyPlan(takeSiblings, TOPOLOGY).prediction().sources()).containsOnlyKeys(key("db3"), key("db5"));
        assertThat(takeSiblings.scope(Topologies.parse(TOPOLOGY)).serversToChange())
                .containsExactly(key("db3"), key("db4"), key("db5"));
    }

    @Test
    void takeSourceSwapsAReplicaWithItsSource() {
        TakeSource swap = new TakeSource(key("db6"));
        String topologyText = """
                db1 primary
                + db5 gtid=1-900
                  + db6 gtid=1-900
                """;
        assertThat(readyPlan(swap, topologyText).prediction().sources().toString())
                .isEqualTo("{db5:3306=Optional[db6:3306], db6:3306=Optional[db1:3306]}");
        assertThat(refusal(new TakeSource(key("db5")), topologyText))
                .startsWith("not-a-replica: db1:3306, the source of db5");
    }

    @Test
    void regroupsBelowTheMostAdvancedReplica() {
        PlanningResult.Ready ready = readyPlan(new Regroup(key("db1")), """
                db1 primary seen=3s
                + db2 gtid=1-900
                + db3 gtid=1-905
                + db4 gtid=1-890
                """);
        assertThat(ready.prediction().selectedServer()).contains(key("db3"));
        assertThat(ready.prediction().sources()).containsOnlyKeys(key("db2"), key("db4"));
        assertThat(refusal(new Regroup(key("db1")), "db1 primary"))
                .isEqualTo("no-suitable-server: db1:3306 has no replicas");
    }

    @Test
    void makePrimaryRequiresADeadPrimaryAndTheMostAdvancedReplica() {
        assertThat(refusal(new MakePrimary(key("db2")), TOPOLOGY))
                .isEqualTo("wrong-state: db1:3306 is reachable and is still the primary");
        assertThat(planText(new MakePrimary(key("db2")), """
                db1 primary timeout
                + db2 gtid=1-900 io-error
                + db3 gtid=1-900 io-error
                """))
                .contains("db2:3306: detach it from db1:3306")
                .contains("db3:3306: replicate from db2:3306, by GTID")
                .contains("db2:3306: make it writable");
        assertThat(refusal(new MakePrimary(key("db2")), """
                db1 primary timeout
                + db2 gtid=1-900 io-error
                + db3 gtid=1-905 io-error
                """))
                .startsWith("wrong-state: db3:3306 has transactions that db2:3306 lacks");
    }

    @Test
    void detachesAndReattachesToTheSameSource() {
        assertThat(planText(new Detach(key("db2")), TOPOLOGY)).contains("detach it from db1:3306");
        assertThat(planText(new Reattach(key("db2")), """
                db1 primary
                + db2 detached gtid=1-900
                """))
                .contains("replicate from db1:3306, by GTID")
                .contains("start replication");
        assertThat(refusal(new Reattach(key("db2")), TOPOLOGY)).startsWith("wrong-state: db2:3306 is not detached");
    }
}
