package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.FailoverRanking;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.diagnose.analysis.StallPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If a cluster is reported as ready, a failover promotes a predicted successor and loses no more than predicted. In the
 * tables, semicolons separate the servers, and the text before the first semicolon describes the primary {@code a}.
 * {@code LOSSLESS} stands for lossless semi-sync on a source and {@code ACK} for a semi-sync replica.
 */
class PredictionTest {

    private static final String LOSSLESS_SEMI_SYNC = "semi-sync-active semi-sync-timeout=2h";
    private static final List<String> REPLICA_ATTRIBUTES = List.of(
            "",
            "",
            "",
            "filtered",
            "errant=1",
            "dc=far",
            "rule=prefer",
            "rule=prefer_not",
            "rule=must_not",
            "version=8.4.3",
            "format=MIXED",
            "no-log-updates",
            "waits-for=lock",
            "lacks=RELOAD");

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ;+ b;+ c                                             | READY     | UNRECEIVED           | ASYNCHRONOUS
            ;+ b filtered;+ c                                    | READY     | UNRECEIVED_BY_DONORS | ASYNCHRONOUS
            ;+ b delay=1h;+ c                                    | READY     | UNRECEIVED_BY_DONORS | ASYNCHRONOUS
            semi-sync-active clients=1;+ b ACK                   | READY     | SEMI_SYNC_FALLBACK   | MAY_FALL_BACK
            LOSSLESS clients=2;+ b ACK errant=1;+ c ACK          | READY     | NONE                 | CANNOT_ACKNOWLEDGE
            LOSSLESS clients=1;+ b filtered;+ c ACK              | READY     | NONE                 | CANNOT_ACKNOWLEDGE
            LOSSLESS clients=3;+ b ACK;+ c ACK                   | READY     | UNRECEIVED           | UNCONTROLLED_REPLICAS
            LOSSLESS clients=2;+ b ACK filtered;+ c ACK          | NOT_READY | UNRECEIVED_BY_DONORS | CANNOT_ACKNOWLEDGE
            LOSSLESS clients=1;+ b ACK LOSSLESS                  | NOT_READY | UNRECEIVED           | SUCCESSOR_CANNOT_COMMIT
            """)
    void reportsTheMaximumLossAndTheStallPolicy(
            String servers, Readiness.State state, MaxLoss loss, StallPolicy.Kind stallPolicyKind) {
        Readiness readiness =
                readiness(servers.replace("LOSSLESS", LOSSLESS_SEMI_SYNC).replace("ACK", "semi-sync-replica"));

        assertThat(readiness.state()).isEqualTo(state);
        assertThat(readiness.maxLoss()).contains(loss);
        assertThat(readiness.stallPolicy().map(StallPolicy::kind)).contains(stallPolicyKind);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            ;+ b writable;+ c            | WRITABLE_REPLICA
            ;+ b errant=1                | LAST_RESORT
            ;+ b errant=1;+ c            | ERRANT_DONOR
            ;+ b filtered;+ c            | INCOMPLETE_DATA
            binlog-filter=x;+ b          | INCOMPLETE_DATA
            ;+ b version=8.4.3;+ c       | ALTERNATIVE_SUCCESSOR
            ;+ b waits-for=lock          | SLOW_PROMOTION
            ;+ b lacks=RELOAD;+ c        | MISSING_PRIVILEGE
            """)
    void isReadyWithAWarning(String servers, Warning.Kind kind) {
        Readiness readiness = readiness(servers);

        assertThat(readiness.state()).isEqualTo(Readiness.State.READY);
        assertThat(readiness.warnings()).extracting(Warning::kind).contains(kind);
        assertThat(readiness(";+ b;+ c").warnings()).isEmpty();
    }

    /** Positions at the last probes and at the crash are independent random values, as they would be under load. */
    @Test
    void thePredictionHoldsWhicheverReplicaIsAheadAtTheCrash() {
        int readyCount = 0;
        for (int seed = 0; seed < 400; seed++) {
            Random random = new Random(seed);
            List<String> replicas = Stream.of("b", "c", "d")
                    .map(name -> ";+ " + name + " semi-sync-replica " + randomAttribute(random) + " "
                            + randomAttribute(random))
                    .toList();
            String primary = random.nextBoolean() ? LOSSLESS_SEMI_SYNC + " clients=3" : "";
            Readiness readiness = readiness(primary + withRandomPositions(replicas, random, 900, 200));
            if (readiness.state() == Readiness.State.READY) {
                readyCount++;
                assertPredictionHolds(
                        readiness, topologyText(primary + " refused" + withRandomPositions(replicas, random, 1200, 3)));
            }
        }
        assertThat(readyCount).isGreaterThan(200);
    }

    private static void assertPredictionHolds(Readiness readiness, String topologyAtCrash) {
        SuccessorForecast forecast = readiness.primaryForecast().orElseThrow().successorForecast();
        List<InstanceKey> predictedSuccessors =
                new ArrayList<>(forecast.inFlightRisk().alternativeSuccessors());
        predictedSuccessors.add(forecast.successor().orElseThrow());
        assertThat(new FailoverRanking(ReadinessFixtures.RECOVER_ALL)
                        .rank(readiness.topology(), key("a"))
                        .best()
                        .map(Instance::key))
                .as(topologyAtCrash)
                .isEqualTo(forecast.successor());

        PlanResult result = new DeadPrimaryPlanner(ReadinessFixtures.RECOVER_ALL)
                .preview(new PrimaryFailure(Topologies.parse(topologyAtCrash), key("a"), Optional.empty()));

        assertThat(result).as(topologyAtCrash).isInstanceOfSatisfying(RecoveryPlan.class, plan -> {
            assertThat(plan.successor()).as(topologyAtCrash).isIn(predictedSuccessors);
            if (plan.leavesTransactionsBehind()) {
                assertThat(readiness.maxLoss()).as(topologyAtCrash).contains(MaxLoss.UNRECEIVED_BY_DONORS);
            }
        });
    }

    private static String randomAttribute(Random random) {
        return REPLICA_ATTRIBUTES.get(random.nextInt(REPLICA_ATTRIBUTES.size()));
    }

    private static String withRandomPositions(List<String> replicas, Random random, int from, int spread) {
        return replicas.stream()
                .map(replica -> replica + " gtid=1-" + (from + random.nextInt(spread)))
                .collect(Collectors.joining());
    }

    private static Readiness readiness(String servers) {
        return Readiness.of(ReadinessFixtures.of(topologyText(servers), ReadinessFixtures.RECOVER_ALL));
    }

    private static String topologyText(String servers) {
        return "a primary " + servers.replace(';', '\n');
    }
}
