package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.OperationPolicyFixtures.withPseudoGtid;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidPattern;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;
import io.quorate.control.act.recovery.plan.failover.FailoverRanking;
import io.quorate.model.Topologies;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the operations that move replicas by Pseudo-GTID matching.
 */
class MatchTest {

    private static final String TOPOLOGY = """
            * no-gtid pseudo-gtid
            db1 primary
            + db2
              + db4
            + db3
              + db5
            """;

    private static final PseudoGtidSettings PSEUDO_GTID =
            new PseudoGtidSettings(PseudoGtidPattern.ofSubstring("_pseudo_gtid_", "asc:"), List.of(), 10_000);

    private static PlanningResult plan(Operation operation, String topologyText) {
        return operation.plan(new PlanContext(
                Topologies.parse(topologyText),
                withPseudoGtid(
                        OperationPolicy.DEFAULTS.withRanking(FailoverRanking.of(OperationPolicy.DEFAULTS)),
                        PSEUDO_GTID),
                Topologies.NOW));
    }

    private static PlanningResult.Ready readyPlan(Operation operation, String topologyText) {
        return plan(operation, topologyText).fold(ready -> ready, refusal -> {
            throw new AssertionError("refused: " + refusal.message());
        });
    }

    private static String refusal(Operation operation, String topologyText) {
        return plan(operation, topologyText)
                .fold(
                        ready -> {
                            throw new AssertionError("expected a refusal, but got this plan:\n" + ready.plan());
                        },
                        refusal -> refusal.code().apiName() + ": " + refusal.reason());
    }

    @Test
    void comparesLogsBeforeStoppingTheReplicaAndDoesNotChangeTheSource() {
        PlanningResult.Ready ready = readyPlan(new Match(key("db4"), key("db3")), TOPOLOGY);
        assertThat(ready.plan().toString()).isEqualTo("""
                1. Place db4:3306 below db3:3306
                   db4:3306: compare its log with that of db3:3306 from the last Pseudo-GTID entry
                   db4:3306: stop replication
                   db4:3306: read replication position
                   db4:3306: find its position in the binary log of db3:3306 (at most 60 s)
                   db4:3306: replicate from db3:3306 starting at the position of db4:3306 in the binary log of db3:3306
                   db4:3306: start replication
                   db4:3306: verify replication (at most 10 s)
                   if that fails, db4:3306: stop replication
                   if that fails, db4:3306: replicate from db2:3306 again, starting at the executed position of db4:3306
                   if that fails, db4:3306: start replication
                """);
        assertThat(ready.prediction().sources()).containsOnly(Map.entry(key("db4"), Optional.of(key("db3"))));
    }

    @Test
    void relocateUsesPseudoGtidWhereAvailable() {
        assertThat(readyPlan(new Relocate(key("db4"), key("db3")), TOPOLOGY)
                        .plan()
                        .toString())
                .contains("from the last Pseudo-GTID entry");
        assertThat(refusal(new Relocate(key("db4"), key("db3")), TOPOLOGY.replace("pseudo-gtid", "")))
                .startsWith("no-move-method");
        PlanningResult.Ready bulkRelocation = readyPlan(new RelocateReplicas(key("db2"), key("db3"), ""), TOPOLOGY);
        assertThat(bulkRelocation.prediction().sources()).containsOnlyKeys(key("db4"));
        assertThat(readyPlan(new TakeSiblings(key("db2")), TOPOLOGY)
                        .prediction()
                        .sources())
                .containsOnly(Map.entry(key("db3"), Optional.of(key("db2"))));
    }

    @Test
    void refusesToMatchAGtidReplica() {
        assertThat(refusal(new Match(key("db4"), key("db3")), TOPOLOGY.replace("no-gtid", "")))
                .startsWith("wrong-state: db4:3306 replicates by GTID");
        assertThat(PlanFixtures.refusal(new Match(key("db4"), key("db3")), TOPOLOGY.replace("no-gtid", "")))
                .as("a GTID replica is refused even without a Pseudo-GTID pattern")
                .startsWith("wrong-state: db4:3306 replicates by GTID");
    }

    @Test
    void refusesToMatchWithoutAPseudoGtidPattern() {
        Operation match = new Match(key("db4"), key("db3"));
        assertThat(PlanFixtures.refusal(match, TOPOLOGY)).startsWith("no-pseudo-gtid: PseudoGTIDPattern is empty");
    }

    @Test
    void matchesByRelayLogsIfLogReplicaUpdatesIsOff() {
        String topologyText = TOPOLOGY.replace("+ db4", "+ db4 no-log-updates");
        assertThat(readyPlan(new Match(key("db4"), key("db3")), topologyText)
                        .prediction()
                        .risks())
                .containsExactly(
                        "db4:3306 is matched by its relay logs, which may no longer contain a Pseudo-GTID entry");
    }

    @Test
    void appliesRelayLogsFirstWhenTheSourceIsDead() {
        String topologyText = TOPOLOGY.replace("+ db2", "+ db2 timeout");
        assertThat(readyPlan(new MatchUp(key("db4")), topologyText).plan().toString())
                .contains(
                        "db4:3306: wait until its relay logs are applied (at most 10 s)\n   db4:3306: stop replication")
                .contains("replicate from db1:3306 starting at the position of db4:3306 in the binary log of db1:3306");
    }

    @Test
    void aStoppedReplicaStaysStopped() {
        String topologyText = TOPOLOGY.replace("+ db4", "+ db4 stopped");
        PlanningResult.Ready ready = readyPlan(new Rematch(key("db4")), topologyText);
        assertThat(ready.plan().toString()).doesNotContain(": start ").doesNotContain("verify replication");
        assertThat(ready.prediction().risks()).contains("db4:3306 is stopped and stays stopped");
    }

    @Test
    void refusesATargetThatIsInMaintenance() {
        String topologyText = TOPOLOGY.replace("+ db3", "+ db3 maintenance");
        assertThat(refusal(new Match(key("db4"), key("db3")), topologyText))
                .startsWith("locked: db3:3306 is in maintenance");
    }

    @Test
    void matchesSeveralReplicasIndividually() {
        PlanningResult.Ready matchUp =
                readyPlan(new MatchReplicasUp(key("db2"), ""), TOPOLOGY.replace("+ db5", "+ db5 timeout"));
        assertThat(matchUp.prediction().sources()).containsOnly(Map.entry(key("db4"), Optional.of(key("db1"))));
        assertThat(matchUp.prediction().selectedServer()).contains(key("db1"));
        PlanningResult.Ready matchBelow = readyPlan(new MatchReplicas(key("db1"), key("db2"), ""), TOPOLOGY);
        assertThat(matchBelow.prediction().sources()).containsOnly(Map.entry(key("db3"), Optional.of(key("db2"))));
    }

    @Test
    void aReplicaReplacesItsDeadIntermediateSource() {
        String deadSourceTopology = """
                * no-gtid pseudo-gtid
                db1 primary
                + db2 timeout
                  + db3
                  + db4
                """;
        PlanningResult.Ready ready = readyPlan(new MakeLocalSource(key("db3")), deadSourceTopology);
        assertThat(ready.prediction().sources())
                .containsOnly(
                        Map.entry(key("db3"), Optional.of(key("db1"))), Map.entry(key("db4"), Optional.of(key("db3"))));
    }

    @Test
    void regroupsBelowTheMostAdvancedReplica() {
        String deadSourceTopology = """
                * no-gtid pseudo-gtid
                db1 primary timeout
                + db2 exec=bin.000003:500
                + db3 exec=bin.000003:700
                + db4 exec=bin.000003:600
                """;
        PlanningResult.Ready ready = readyPlan(new RegroupByMatching(key("db1")), deadSourceTopology);
        assertThat(ready.prediction().selectedServer()).contains(key("db3"));
        assertThat(ready.prediction().sources()).containsOnlyKeys(key("db2"), key("db4"));
        assertThat(readyPlan(new Regroup(key("db1")), deadSourceTopology)
                        .prediction()
                        .sources())
                .containsOnlyKeys(key("db2"), key("db4"));
    }

    @Test
    void regroupsReplicasOfBinlogServersToo() {
        String deadSourceTopology = """
                * no-gtid pseudo-gtid
                db1 primary timeout
                + db2 exec=bin.000003:500
                + db3 exec=bin.000003:700
                + relay maxscale
                  + db4 exec=bin.000003:600
                """;
        RegroupByMatching regroup = new RegroupByMatching(key("db1"));
        PlanningResult.Ready ready = readyPlan(regroup, deadSourceTopology);
        assertThat(ready.prediction().selectedServer()).contains(key("db3"));
        assertThat(ready.prediction().sources()).containsOnlyKeys(key("db2"), key("db4"));
        assertThat(ready.prediction().skipped()).isEmpty();
        assertThat(regroup.scope(Topologies.parse(deadSourceTopology)).serversToChange())
                .containsExactly(key("db2"), key("db3"), key("db4"));
    }
}
