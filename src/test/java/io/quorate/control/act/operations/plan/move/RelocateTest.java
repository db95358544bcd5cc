package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.planText;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.readyPlan;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests moving one replica to a new source. */
class RelocateTest {

    private static final String TOPOLOGY = """
            db1 primary
            + db2 gtid=1-900
            + db3 gtid=1-905
            """;

    private final Relocate move = new Relocate(key("db2"), key("db3"));

    @Test
    void movesByGtidWithoutChangingTheNewSource() {
        assertThat(planText(move, TOPOLOGY)).isEqualTo("""
                1. Place db2:3306 below db3:3306
                   db2:3306: stop replication
                   db2:3306: replicate from db3:3306, by GTID
                   db2:3306: start replication
                   db2:3306: verify replication (at most 10 s)
                   if that fails, db2:3306: stop replication
                   if that fails, db2:3306: replicate from db1:3306, by GTID
                   if that fails, db2:3306: start replication
                """);
        assertThat(readyPlan(move, TOPOLOGY).prediction().sources())
                .containsOnly(Map.entry(key("db2"), Optional.of(key("db3"))));
        assertThat(move.scope(Topologies.parse(TOPOLOGY)).serversToChange()).containsExactly(key("db2"));
    }

    @Test
    void aReplicaThatWasStoppedStaysStopped() {
        assertThat(planText(move, """
                db1 primary
                + db2 gtid=1-900 stopped
                + db3 gtid=1-905
                """)).doesNotContain("start replication").doesNotContain("verify replication");
    }

    @Test
    void restartsOnlyTheThreadThatWasRunning() {
        assertThat(planText(move, """
                db1 primary
                + db2 gtid=1-900 io-stopped
                + db3 gtid=1-905
                """)).contains("start the SQL thread").doesNotContain("start replication");
    }

    @Test
    void movesAwayFromABinlogServerViaItsSource() {
        assertThat(planText(new Relocate(key("db3"), key("db2")), """
                * no-gtid
                db1 primary
                + db2
                + relay maxscale
                  + db3
                """))
                .startsWith("""
                1. Point db3:3306 at db1:3306
                   db3:3306: stop replication
                   db3:3306: read replication position
                   db3:3306: replicate from db1:3306 starting at the executed position of db3:3306
                """)
                .contains("""
                2. Stop replication on both servers
                   db3:3306: stop replication
                """)
                .contains("db3:3306: replicate from db2:3306 starting at ");
    }

    @Test
    void movesToABinlogServerViaItsSource() {
        String topologyText = """
                * no-gtid
                db1 primary
                + db2
                  + db3
                + relay maxscale
                """;
        Relocate moveToBinlogServer = new Relocate(key("db3"), key("relay"));
        assertThat(planText(moveToBinlogServer, topologyText)).contains("""
                   db3:3306: replicate from db1:3306 starting at the executed position of db2:3306
                """).contains("""
                . Continue from relay:3306, which relays the binary log of db1:3306
                   db3:3306: stop replication
                   db3:3306: read replication position
                   db3:3306: replicate from relay:3306 starting at the executed position of db3:3306
                   db3:3306: start replication
                   db3:3306: verify replication (at most 10 s)
                   if that fails, db3:3306: stop replication
                   if that fails, db3:3306: replicate from db1:3306 again, starting at the executed position of db3:3306
                """);
        assertThat(readyPlan(moveToBinlogServer, topologyText).prediction().sources())
                .containsOnly(Map.entry(key("db3"), Optional.of(key("relay"))));
        assertThat(moveToBinlogServer.scope(Topologies.parse(topologyText)).serversToChange())
                .containsExactly(key("db2"), key("db3"));
    }

    @Test
    void movesBetweenBinlogServersViaBothSources() {
        assertThat(planText(new Relocate(key("db3"), key("relay2")), """
                * no-gtid
                db1 primary
                + db2
                  + relay2 maxscale
                + relay maxscale
                  + db3
                """))
                .contains("Point db3:3306 at db1:3306")
                .contains("db3:3306: replicate from db2:3306")
                .contains("Continue from relay2:3306");
    }

    @Test
    void bringsSiblingsToTheSamePositionBeforeAMoveWithoutGtid() {
        String topologyText = """
                * no-gtid
                db1 primary
                + db2
                + db3
                """;
        assertThat(planText(move, topologyText)).isEqualTo("""
                1. Stop replication on both servers
                   db2:3306: stop replication
                   db2:3306: read replication position
                   db3:3306: stop replication
                   db3:3306: read replication position
                2. Bring both replicas to the same position
                   db2:3306: replicate up to the executed position of db3:3306 (at most 60 s)
                   db2:3306: stop replication
                   db2:3306: read replication position
                   db3:3306: replicate up to the executed position of db2:3306 (at most 60 s)
                   db3:3306: stop replication
                   db3:3306: read replication position
                   db3:3306: read binlog coordinates
                3. Place db2:3306 below db3:3306
                   db2:3306: replicate from db3:3306 starting at the end of db3:3306's binary log
                   db2:3306: start replication
                   db2:3306: verify replication (at most 10 s)
                   if that fails, db2:3306: stop replication
                   if that fails, db2:3306: replicate from db1:3306 again, starting at the executed position of db2:3306
                   if that fails, db2:3306: start replication
                   db3:3306: start replication
                In any case
                   db2:3306: start replication
                   db3:3306: start replication
                """);
        assertThat(move.scope(Topologies.parse(topologyText)).serversToChange())
                .containsExactly(key("db2"), key("db3"));
    }

    @Test
    void movingUpWithoutGtidStartsAtTheExecutedPositionOfTheOldSource() {
        String topologyText = """
                * no-gtid
                db1 primary
                + db3
                  + db2
                """;
        Relocate moveUp = new Relocate(key("db2"), key("db1"));
        assertThat(planText(moveUp, topologyText))
                .contains("db2:3306: replicate up to the end of db3:3306's binary log")
                .contains("db2:3306: replicate from db1:3306 starting at the executed position of db3:3306");
        assertThat(moveUp.scope(Topologies.parse(topologyText)).serversToChange())
                .containsExactly(key("db2"), key("db3"));
    }

    @Test
    void relocatingToTheCurrentSourceRepointsTheReplica() {
        assertThat(planText(new Relocate(key("db2"), key("db1")), TOPOLOGY))
                .startsWith("1. Point db2:3306 at db1:3306")
                .contains("db2:3306: replicate from db1:3306, by GTID");
    }

    @Test
    void refusesAMoveToAnotherBranchWithoutGtid() {
        assertThat(refusal(move, """
                * no-gtid
                db1 primary
                + db2
                + db4
                  + db3
                """))
                .startsWith("no-move-method: db2:3306 replicates by file and position from db1:3306");
    }

    @Test
    void refusesAReplicationCycle() {
        assertThat(refusal(new Relocate(key("db3"), key("db2")), """
                db1 primary
                + db3
                  + db4
                    + db2
                """))
                .isEqualTo("replication-cycle: db2:3306 replicates from db3:3306, directly or indirectly");
        assertThat(refusal(new Relocate(key("db2"), key("db2")), TOPOLOGY))
                .isEqualTo("replication-cycle: db2:3306 cannot replicate from itself");
    }

    @Test
    void refusesASourceThatPurgedTransactionsThatTheReplicaLacks() {
        assertThat(refusal(move, """
                db1 primary
                + db2 gtid=1-900
                + db3 gtid=1-1000 purged=1-950
                """))
                .startsWith("purged: db3:3306 has purged transactions that db2:3306 never executed: ");
    }

    @Test
    void refusesUnknownOrUnreachableServersAndNonReplicas() {
        assertThat(refusal(new Relocate(key("db2"), key("db9")), TOPOLOGY))
                .isEqualTo("unknown-server: db9:3306 is not known");
        assertThat(refusal(move, """
                db1 primary
                + db2
                + db3 timeout
                """)).startsWith("unreachable: db3:3306 is unreachable");
        assertThat(refusal(new Relocate(key("db1"), key("db3")), TOPOLOGY))
                .isEqualTo("not-a-replica: db1:3306 is not a replica: it has no source");
    }

    @Test
    void refusesASourceWithoutLogReplicaUpdates() {
        assertThat(refusal(move, """
                db1 primary
                + db2
                + db3 no-log-updates
                """))
                .startsWith("cannot-replicate: db2:3306 cannot replicate from db3:3306: db3:3306 does not log");
    }

    @Test
    void refusesAMoveByPositionIfAReplicaIsStoppedOrLags() {
        assertThat(refusal(move, """
                * no-gtid
                db1 primary
                + db2 lag=60s
                + db3
                """)).startsWith("lags: db2:3306 lags 60 s");
        assertThat(refusal(move, """
                * no-gtid
                db1 primary
                + db2
                + db3 sql-stopped
                """)).startsWith("wrong-state: db3:3306 does not replicate");
    }

    @Test
    void warnsOfErrantTransactionsOnTheMovedReplica() {
        assertThat(readyPlan(move, """
                db1 primary
                + db2 gtid=1-900 errant=5
                + db3 gtid=1-905
                """).prediction().risks())
                .singleElement()
                .asString()
                .startsWith("db2:3306 has errant transactions");
    }

    @Test
    void warnsThatTheReplicaWillExecuteErrantTransactionsOfTheNewSource() {
        assertThat(readyPlan(move, """
                db1 primary gtid=1-905
                + db2 gtid=1-900
                + db3 gtid=1-905 errant=7
                """).prediction().risks())
                .singleElement()
                .asString()
                .startsWith("db3:3306 has errant transactions, and db2:3306 will execute them too: ")
                .endsWith(":7");
        assertThat(readyPlan(move, TOPOLOGY).prediction().risks()).isEmpty();
    }

    @Test
    void warnsThatTheMoveClearsTheSqlThreadError() {
        assertThat(readyPlan(move, """
                db1 primary
                + db2 gtid=1-900 sql-error
                + db3 gtid=1-905
                """).prediction().risks())
                .containsExactly(
                        "the SQL thread of db2:3306 has stopped with error 1062: the applier stopped with error"
                                + " 1062; the thread stays stopped, and changing the source clears this error message");
    }

    @Test
    void warnsThatAPrimaryWillExecuteErrantTransactionsOfItsNewCoPrimary() {
        assertThat(readyPlan(new MakeCoPrimary(key("db3")), """
                db1 primary gtid=1-905
                + db3 gtid=1-905 errant=7
                """).prediction().risks())
                .singleElement()
                .asString()
                .contains("db1:3306 will execute them too: ");
    }
}
