package io.quorate.control.act.recovery.plan.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** New sources for the replicas of db2, a dead intermediate source. */
class IntermediatePlannerTest {

    private static String simulate(String topologyText, String... failingMoves) {
        return RelocationSimulator.simulate(new IntermediatePlanner(), "db2", topologyText, failingMoves);
    }

    @Test
    void movesAllReplicasToASiblingInTheSameDataCenter() {
        assertThat(simulate("""
                db1 primary dc=a
                + db2 refused dc=b
                  + db5 io-error
                  + db6 io-error
                + db3 dc=b
                + db4 dc=a rule=prefer
                """)).isEqualTo("""
                db5, db6 move below db3: a sibling of db2 in the same data center
                """);
    }

    @Test
    void ranksSiblingsByPromotionRuleThenReplicaCount() {
        String topologyText = """
                db1 primary
                + db2 refused
                  + db9 io-error
                + db3 %s
                + db4 %s
                + db5 %s
                  + db6
                """;
        assertThat(simulate(topologyText.formatted("", "rule=prefer", ""))).startsWith("db9 moves below db4");
        assertThat(simulate(topologyText.formatted("", "", ""))).startsWith("db9 moves below db5");
    }

    @Test
    void skipsIneligibleSiblings() {
        for (String fault : new String[] {
            "rule=must_not",
            "no-log-updates",
            "no-binlog",
            "stopped",
            "sql-error",
            "lag=60s",
            "refused",
            "downtime",
            "maintenance"
        }) {
            assertThat(simulate("""
                    db1 primary
                    + db2 refused
                      + db5 io-error
                    + db3 %s
                    """.formatted(fault))).as(fault).isEqualTo("db5 moves below db1: the source of db2\n");
        }
    }

    @Test
    void aServerExcludedFromPromotionGetsNoReplicas() {
        OperationPolicy policy = new OperationPolicy(
                OperationPolicy.DEFAULTS.compatibility(),
                OperationPolicy.DEFAULTS.thresholds(),
                5,
                OperationPolicy.DEFAULTS.replicaTimeout(),
                OperationPolicy.DEFAULTS.catchUpTimeout(),
                OperationPolicy.DEFAULTS.semiSync(),
                false,
                key -> key.host().equals("db3"),
                OperationPolicy.DEFAULTS.pseudoGtidSettings(),
                ReplicaRanking.NONE,
                anyPrimary -> true,
                anyPrimary -> false);
        assertThat(RelocationSimulator.simulate(
                        new IntermediatePlanner(), "db2", """
                db1 primary
                + db2 refused
                  + db5 io-error
                + db3
                """, policy, RecoveryPolicy.LostServers.DEFAULT))
                .isEqualTo("db5 moves below db1: the source of db2\n");
    }

    @Test
    void aReplicaReplacesTheDeadSourceWhenThereIsNoSibling() {
        assertThat(simulate("""
                db1 primary dc=a
                + db2 refused dc=b
                  + db5 io-error dc=b gtid=1-900
                  + db6 io-error dc=b gtid=1-905
                  + db7 io-error dc=b gtid=1-903
                """)).isEqualTo("""
                db6 moves below db1: the source of db2; it replaces db2
                db5, db7 move below db6: it has replaced their source
                """);
    }

    @Test
    void theReplicaThatReplacesTheSourceMovesBelowASiblingInAnotherDataCenter() {
        assertThat(simulate("""
                db1 primary dc=a
                + db2 refused dc=b
                  + db5 io-error dc=b
                  + db6 io-error dc=b
                + db3 dc=c
                """)).isEqualTo("""
                db5 moves below db3: a sibling of db2 in another data center; it replaces db2
                db6 moves below db5: it has replaced their source
                """);
    }

    @Test
    void aSingleReplicaMovesToTheDeadServersSource() {
        assertThat(simulate("""
                db1 primary
                + db2 refused
                  + db5 io-error
                """)).isEqualTo("db5 moves below db1: the source of db2\n");
    }

    @Test
    void triesTheNextTargetForAnIncompatibleReplica() {
        assertThat(simulate("""
                db1 primary
                + db2 refused
                  + db5 io-error gtid=1-900
                  + db6 io-error gtid=1-500
                + db3 gtid=1-1000 purged=1-600
                """)).isEqualTo("""
                db5 moves below db3: a sibling of db2 in the same data center
                db6 moves below db1: the source of db2
                """);
    }

    @Test
    void retriesAFailedMoveOnlyWithOtherTargets() {
        String topologyText = """
                db1 primary
                + db2 refused
                  + db5 io-error
                  + db6 io-error
                + db3
                """;
        assertThat(simulate(topologyText, "db6 below db3")).isEqualTo("""
                db5, db6 move below db3: a sibling of db2 in the same data center
                db6 moves below db1: the source of db2
                """);
        assertThat(simulate(topologyText, "db6 below db3", "db6 below db1")).endsWith("""
                db6 moves below db1: the source of db2
                db6 stays
                """);
    }

    @Test
    void theOtherReplicasMoveUpIfTheirIntendedSourceCannotBeMoved() {
        assertThat(simulate("""
                db1 primary
                + db2 refused
                  + db5 io-error
                  + db6 io-error
                """, "db5 below db1")).isEqualTo("""
                db5 moves below db1: the source of db2; it replaces db2
                db6 moves below db1: the source of db2
                db5 stays
                """);
    }

    @Test
    void replicasWithoutGtidAreNotMovedAndTheReasonNamesTheRemedy() {
        assertThat(simulate("""
                db1 primary
                + db2 refused
                  + db5 io-error
                  + db6 io-error no-gtid
                + db3
                """)).isEqualTo("""
                db5 moves below db3: a sibling of db2 in the same data center
                db6 stays: cannot move below db3: it replicates by file and position; run enable-gtid, or move it step by step; cannot move below\
                 db1: it replicates by file and position; run enable-gtid, or move it step by step
                """);
    }

    @Test
    void suggestsAutoPseudoGtidIfTheBinaryLogsMayContainPseudoGtidEntries() {
        assertThat(simulate("""
                * no-gtid pseudo-gtid
                db1 primary
                + db2 refused
                  + db5 io-error
                + db3
                """))
                .startsWith("db5 stays: cannot move below db3: ")
                .contains("set AutoPseudoGTID");
    }

    @Test
    void reportsUnreachableReplicas() {
        assertThat(simulate("""
                db1 primary
                + db2 refused
                  + db5 io-error
                  + db6 refused
                + db3
                """)).isEqualTo("""
                db5 moves below db3: a sibling of db2 in the same data center
                db6 stays: it is unreachable
                """);
    }

    @Test
    void movesLaggingAndDelayedReplicasLast() {
        String topologyText = """
                db1 primary
                + db2 refused
                  + db5 io-error delay=1h
                  + db6 io-error delay=5m
                  + db7 io-error
                  + db8 io-error lag=11m
                + db3
                """;
        assertThat(RelocationSimulator.simulate(
                        new IntermediatePlanner(),
                        "db2",
                        topologyText,
                        OperationPolicy.DEFAULTS,
                        new RecoveryPolicy.LostServers(
                                true, Duration.ZERO, "me", Duration.ofSeconds(1), Optional.of(Duration.ofMinutes(10)))))
                .isEqualTo("""
                        db6, db7 move below db3: a sibling of db2 in the same data center
                        db5, db8 move below db3: a sibling of db2 in the same data center
                        """);
    }

    @Test
    void reportsThatNoTargetIsAvailable() {
        assertThat(simulate("""
                db1 primary refused
                + db2 refused
                  + db5 io-error
                + db3 stopped
                """)).isEqualTo("""
                db5 stays: the source of db2 is unreachable, and no sibling is eligible as a source (db3: it\
                 does not replicate: I/O thread STOPPED, SQL thread STOPPED)
                """);
    }

    @Test
    void startsAReplicaThatGaveUpReconnectingButNotAManuallyStoppedReplica() {
        RelocationState state = RelocationSimulator.initialState(
                "db2", """
                db1 primary
                + db2 refused
                  + db5 io-error io-stopped
                  + db6 stopped
                + db3
                """, OperationPolicy.DEFAULTS, RecoveryPolicy.LostServers.DEFAULT);
        RelocationRound round = new IntermediatePlanner()
                .next(state.withRestartableReplicas(state, List.of()), List.of())
                .orElseThrow();
        assertThat(round.plan().toString())
                .contains("db5:3306: start replication")
                .doesNotContain("db6:3306: start");
        RelocationRound resumedRound = new IntermediatePlanner()
                .next(state.withRestartableReplicas(state, List.of(Topologies.key("db6"))), List.of())
                .orElseThrow();
        assertThat(resumedRound.plan().toString()).contains("db6:3306: start replication");
    }
}
