package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.planText;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.readyPlan;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Topologies;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests rejoining a server as a replica of its successor.
 */
class RejoinTest {

    private static final String TOPOLOGY = """
            db2 primary gtid=1-905
            + db3 gtid=1-905
            db1 gtid=1-900 read-only
            """;

    private final Rejoin rejoin = new Rejoin(key("db1"), key("db2"));

    @Test
    void setsReadOnlyAndComparesGtidsBeforeAttaching() {
        assertThat(planText(rejoin, TOPOLOGY)).isEqualTo("""
                1. Place db1:3306 below db2:3306
                   db1:3306: make it read-only
                   db1:3306: stop replication
                   db1:3306: read replication position
                   db1:3306: wait until db2:3306 has caught up with it (at most 10 s)
                   db1:3306: copy the replication account of db3:3306
                   db1:3306: replicate from db2:3306, by GTID
                   db1:3306: start replication
                   db1:3306: verify replication (at most 10 s)
                   if that fails, db1:3306: stop replication
                2. Check that db1:3306 receives all transactions
                   db1:3306: compare its transactions with those of db2:3306 (at most 10 s)
                """);
        assertThat(readyPlan(rejoin, TOPOLOGY).prediction().risks()).isEmpty();
    }

    @Test
    void onlyAServerWithoutAChannelTakesTheOptionsOfASibling() {
        String withChannel = """
                db2 primary gtid=1-905
                + db1 gtid=1-900 stopped
                + db3 gtid=1-905
                """;
        assertThat(readyPlan(rejoin, TOPOLOGY).plan().steps())
                .contains(new Step.CopyAccount(key("db1"), "", key("db3"), "", /* copiesOptions= */ true));
        assertThat(readyPlan(rejoin, withChannel).plan().steps())
                .contains(new Step.CopyAccount(key("db1"), "", key("db3"), "", /* copiesOptions= */ false));
    }

    @Test
    void changesOnlyTheRejoiningServerAndProbesTheSuccessorAndItsReplicas() {
        assertThat(rejoin.scope(Topologies.parse(TOPOLOGY)).serversToChange()).containsExactly(key("db1"));
        assertThat(rejoin.scope(Topologies.parse(TOPOLOGY)).serversToProbe()).contains(key("db2"), key("db3"));
    }

    @Test
    void refusesErrantTransactionsAndSuggestsExportingThem() {
        PlanningResult planningResult = PlanFixtures.plan(rejoin, TOPOLOGY.replace("1-900", "1-907"));
        PlanningResult.Refusal refusal = planningResult.fold(
                ready -> {
                    throw new AssertionError("expected a refusal, but got this plan:\n" + ready.plan());
                },
                refusedPlan -> refusedPlan);
        assertThat(refusal.code().apiName()).isEqualTo("errant-transactions");
        assertThat(refusal.reason())
                .startsWith("db1:3306 has transactions that db2:3306 never had: ")
                .endsWith(":906-907");
        assertThat(refusal.remedy())
                .contains("quorate-client export-transactions db1:3306")
                .contains("quorate-client rebuild db1:3306 db2:3306 --erase")
                .doesNotContain("--clone");
    }

    @Test
    void commitsThatStillWaitOnTheSuccessorAreNotErrant() {
        String uuid = "11111111-2222-3333-4444-555555555555";
        String topology = """
                db2 primary uuid=%1$s gtid=%1$s:1-5 waiting=2
                db1 gtid=%1$s:1-7 read-only
                """.formatted(uuid);

        assertThat(refusal(rejoin, topology)).startsWith(RefusalCode.TOPOLOGY_CHANGED.apiName());
        assertThat(refusal(rejoin, topology.replace(" waiting=2", ""))).startsWith("errant-transactions");
        assertThat(refusal(rejoin, topology.replace(":1-7", ":1-7," + uuid.replace('1', '9') + ":1")))
                .startsWith("errant-transactions");
    }

    @Test
    void refusesAServerWithTheServerIdOrUuidOfAnotherReplica() {
        String duplicateServerIdTopology =
                TOPOLOGY.replace("+ db3", "+ db3 server-id=77").replace("db1 ", "db1 server-id=77 ");
        assertThat(refusal(rejoin, duplicateServerIdTopology))
                .startsWith("cannot-replicate")
                .contains("db3:3306", "server_id 77");
        String uuid = "uuid=11111111-2222-3333-4444-555555555555 ";
        assertThat(refusal(rejoin, TOPOLOGY.replace("+ db3 ", "+ db3 " + uuid).replace("db1 ", "db1 " + uuid)))
                .startsWith("cannot-replicate")
                .contains("db3:3306", "server_uuid");
        assertThat(readyPlan(rejoin, duplicateServerIdTopology.replace("+ db3", "+ db4 gtid=1-905\n+ db3 timeout"))
                        .plan()
                        .isEmpty())
                .isFalse();
    }

    @Test
    void refusesAMariaDbServerThatSkippedTransactions() {
        String topologyText = """
                * mariadb
                db2 primary gtid=0-1-900,0-2-950
                + db3 gtid=0-1-900,0-2-950
                db1 gtid=0-1-5,0-2-920 read-only
                """;
        assertThat(refusal(rejoin, topologyText)).startsWith("cannot-replicate").endsWith("0-1-900");
    }

    @Test
    void refusesAServerThatAlreadyReplicates() {
        assertThat(refusal(new Rejoin(key("db3"), key("db2")), TOPOLOGY))
                .isEqualTo("wrong-state: db3:3306 replicates from db2:3306");
    }

    @Test
    void rejoinsAReplicaWhoseSourceIsUnreachable() {
        assertThat(planText(new Rejoin(key("db3"), key("db2")), """
                db2 primary gtid=1-905
                db1 gtid=1-900 timeout
                + db3 gtid=1-900 io-error
                """))
                .contains("db3:3306: replicate from db2:3306, by GTID");
    }

    @Test
    void warnsThatTheServerIsWritableAndHasReplicas() {
        assertThat(readyPlan(rejoin, """
                db2 primary gtid=1-905
                db1 gtid=1-900
                + db4 gtid=1-900
                """).prediction().risks())
                .containsExactly(
                        "db1:3306 is writable now; its writers will get errors",
                        "1 replica of db1:3306 will rejoin with it");
    }

    @Test
    void usesTheServersOwnCredentialsIfTheSuccessorHasNoReplica() {
        assertThat(planText(rejoin, """
                db2 primary gtid=1-905
                db1 gtid=1-900 read-only
                """))
                .contains("db1:3306: set the replication account from the credentials on the server")
                .doesNotContain("copy the replication account");
    }

    @Test
    void refusesWithoutAReplicationAccount() {
        assertThat(refusal(rejoin, """
                db2 primary gtid=1-905
                db1 gtid=1-900 read-only no-credentials
                """))
                .isEqualTo("no-suitable-server: the replication account for db1:3306 is unknown: it cannot be read from"
                        + " any running replica of db2:3306");
    }

    @Test
    void refusesToRejoinBelowItsOwnReplica() {
        assertThat(refusal(new Rejoin(key("db1"), key("db2")), """
                db1 gtid=1-900
                + db2 gtid=1-905 io-error
                """)).startsWith("replication-cycle: ");
    }

    @Test
    void refusesIfTheSuccessorPurgedTransactionsThatTheServerLacks() {
        assertThat(refusal(rejoin, TOPOLOGY.replace("gtid=1-905\n+", "gtid=1-905 purged=1-902\n+")))
                .startsWith("purged: ");
    }

    /**
     * The successor's sequence number advances with any write, so a higher number does not prove that it has the
     * rejoining server's transactions.
     */
    @Test
    void onMariaDbRefusesTransactionsMissingFromTheBinlogStateOfTheSuccessor() {
        String topologyText = """
                * mariadb
                db2 primary gtid=0-1-900,0-2-950
                + db3 gtid=0-1-900,0-2-950
                db1 gtid=0-1-900 read-only
                """;
        assertThat(planText(rejoin, topologyText))
                .contains("db1:3306: add the GTIDs in its binary log to gtid_slave_pos")
                .contains("db1:3306: replicate from db2:3306, by GTID");
        assertThat(refusal(rejoin, topologyText.replace("db1 gtid=0-1-900", "db1 gtid=0-1-907")))
                .startsWith("errant-transactions: db1:3306 has executed up to 0-1-907, and the binary log of db2:3306");
        assertThat(refusal(rejoin, topologyText.replace("gtid=0-1-900,0-2-950", "gtid=0-2-950")))
                .startsWith("errant-transactions: ");
    }

    @Test
    void refusesAServerWithoutGtids() {
        assertThat(refusal(rejoin, TOPOLOGY.replace("db1 gtid=1-900", "db1 gtid-mode=OFF")))
                .startsWith("no-gtid: ");
    }

    @Test
    void disablesScheduledEventsAndSwitchesSemiSyncToTheReplicaSide() {
        String topologyText = """
   db2 primary gtid=1-905 semi-sync-source
   + db3 gtid=1-905
   db1 gtid=1-900 read-only semi-sync-source runs-event=job
   """;
        assertThat(readyPlan(rejoin, topologyText)
                        .plan()
                        .stages()
                        .get(0)
                        .stepsPerServer()
                        .get(0)
                        .steps())
                .containsSubsequence(
                        new SettingStep.SetEventsEnabled(
                                key("db1"), List.of(new ScheduledEvents.Name("app", "job")), false),
                        new Step.ReadPositions(key("db1")),
                        new Step.SetSemiSync(key("db1"), Step.SetSemiSync.Side.SOURCE, false),
                        new Step.SetSemiSync(key("db1"), Step.SetSemiSync.Side.REPLICA, true));
    }

    @Test
    void refusesADelayedReplicaWhoseRelayLogHoldsTheOnlyCopyOfTransactions() {
        assertThat(refusal(
                        rejoin,
                        "db2 primary gtid=1-905\ndb0 refused\n+ db1 io-error delay=1h gtid=1-100 retrieved=1-907"))
                .startsWith("errant-transactions");
    }
}
