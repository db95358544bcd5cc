package io.quorate.control.act.jobs.plan.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.jobs.plan.ClusterPlan;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.SpareServerCheck.Risk;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RollingPlannerTest {

    private static final String THREE_SERVERS = "db1 primary\n+ db2\n+ db3\n";
    private static final Map<String, String> UPGRADE = Map.of("version", "8.4");

    private static JobRequest request(Map<String, String> parameters) {
        return JobRequest.of(JobKind.ROLLING_RESTART, List.of("id"), parameters);
    }

    private static ClusterPlan plan(String servers, Map<String, String> parameters) {
        return plan(servers, parameters, ClusterPolicy.DEFAULT);
    }

    private static ClusterPlan plan(String servers, Map<String, String> parameters, ClusterPolicy policy) {
        Topology topology = Topologies.parse(servers);
        ClusterSnapshot cluster = new ClusterSnapshot(
                "id", "shop", topology, topology.primary().orElseThrow(), policy, List.of(), Topologies.NOW);
        return new RollingPlanner().plan(request(parameters), cluster);
    }

    /** The steps without those that only wait. */
    private static List<String> changes(ClusterPlan plan) {
        assertThat(plan.obstacles()).isEmpty();
        return plan.steps().stream()
                .filter(step ->
                        !List.of(RollingSteps.RETURN, RollingSteps.WARM_UP).contains(step.type()))
                .map(step -> step.type() + " " + step.server().host())
                .toList();
    }

    @Test
    void theTargetComesFirstAndEachReplicaBeforeItsSource() {
        ClusterPlan plan = plan("""
                db1 primary
                + db2
                  + db4
                    + db5
                + db3 rule=prefer
                + db6 delay=1h lag=1h
                """, Map.of("back", "true"));

        assertThat(changes(plan))
                .containsExactly(
                        "restart db3",
                        "restart db5",
                        "restart db4",
                        "restart db2",
                        "restart db6",
                        "takeover db3",
                        "restart db1",
                        "takeover db1");
    }

    @Test
    void onlyAnUpgradeToAnotherSeriesLeavesTheOldPrimaryStopped() {
        assertThat(changes(plan(THREE_SERVERS, UPGRADE))).contains("takeover-by-newer db2");
        assertThat(changes(plan(THREE_SERVERS, Map.of("version", "8.0.40")))).contains("takeover db2");
    }

    @Test
    void aSecondUpgradeDoesOnlyWhatIsLeft() {
        assertThat(changes(plan("db1 primary\n+ db2 version=8.4.2\n+ db3 rule=prefer", UPGRADE)))
                .containsExactly("restart db3", "takeover-by-newer db3", "restart db1");
        assertThat(changes(plan("* version=8.4.2\ndb2 primary\n+ db3\n+ db1 version=8.0.31 stopped", UPGRADE)))
                .containsExactly("restart db1");
        assertThat(plan("* version=8.4.2\n" + THREE_SERVERS, UPGRADE)).isEqualTo(ClusterPlan.NOTHING_TO_DO);
    }

    @Test
    void aReplicaInDowntimeIsSkippedByARestartAndPreventsAnUpgrade() {
        String servers = THREE_SERVERS + "+ db4 downtime stopped";

        assertThat(changes(plan(servers, Map.of()))).doesNotContain("restart db4");
        assertThat(plan(servers, UPGRADE).obstacles())
                .singleElement()
                .asString()
                .contains("db4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"unreachable", "stopped", "maintenance", "version=9.1.0", "also-from=other"})
    void aServerThatTheJobCannotHandleIsAnObstacle(String keywords) {
        assertThat(plan(THREE_SERVERS + "+ db4 " + keywords, UPGRADE).obstacles())
                .isNotEmpty()
                .allMatch(obstacle -> obstacle.contains("db4"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db1 primary",
                "db1 primary\n+ db2\n+ db3 downtime",
                "db1 primary semi-sync-source clients=1\n+ db2 semi-sync-replica",
                "db1 primary\n+ db2 rule=must_not\n+ db3 rule=must_not",
                "db1 primary\n+ db2 no-credentials\n+ db3 no-credentials",
                "db1 primary semi-sync-source clients=1\n+ db2 semi-sync-replica\n+ db3"
            })
    void aClusterWithoutASpareOrASuccessorIsRefused(String servers) {
        assertThat(plan(servers, Map.of()).obstacles()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'',db2 db1", "+ db3 rule=must_not,db2 db1", "+ db3,''"})
    void onlyAClusterThatCannotHaveASpareAcceptsTimeWithoutAFailover(String thirdServer, String expectedHosts) {
        ClusterPlan plan = plan("db1 primary\n+ db2\n" + thirdServer, Map.of());

        assertThat(plan.obstacles()).isEmpty();
        assertThat(plan.steps().stream()
                        .filter(Risk.NO_FAILOVER::isAcceptedBy)
                        .map(step -> step.server().host())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expectedHosts);
    }

    @Test
    void theOnlyAcknowledgerTakesTheFailoverWithIt() {
        RecoveryPolicy policy = RecoveryPolicyFixtures.withDurability(
                RecoveryPolicy.DEFAULT, new DurabilityPolicy(DurabilityPolicy.Mode.LOSSLESS_CROSS_DC, 1, false));

        ClusterPlan plan = plan("""
                db1 primary dc=east semi-sync-active semi-sync-timeout=50d clients=1
                + db2 dc=west semi-sync-replica
                + db3 dc=east
                """, Map.of(), PoliciesFixtures.uniform(policy).of("id"));

        assertThat(plan.steps())
                .filteredOn(
                        step -> step.server().host().equals("db2") && Risk.FEWER_ACKNOWLEDGEMENTS.isAcceptedBy(step))
                .isNotEmpty()
                .allMatch(step -> Risk.NO_FAILOVER.isAcceptedBy(step));
    }

    @ParameterizedTest
    @CsvSource({"rule=must_not,true,true", "rule=must_not,false,false", "downtime,false,true"})
    void whatWouldStopTheJobAfterItsTakeoverIsAnObstacle(String keywords, String back, boolean isRefused) {
        ClusterPlan plan = plan("db1 primary " + keywords + "\n+ db2\n+ db3", Map.of("back", back));

        assertThat(plan.obstacles()).hasSize(isRefused ? 1 : 0).allMatch(obstacle -> obstacle.contains("db1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db1:3306", "db4:3306", "db5:3306", "db6:3306", "unknown:3306"})
    void anUnsuitableTargetIsRefused(String target) {
        String servers = THREE_SERVERS + "  + db4\n+ db5 delay=1h lag=1h\n+ db6 rule=must_not";

        assertThat(plan(servers, Map.of("target", target)).obstacles())
                .isNotEmpty()
                .allMatch(obstacle -> obstacle.contains(target));
    }

    @ParameterizedTest
    @CsvSource({
        "version,8",
        "version,8.4; reboot",
        "version,''",
        "back,yes",
        "target,db:port",
        "warmUpSeconds,-1",
        "timeoutSeconds,0",
        "timeoutSeconds,99999999999999999999"
    })
    void aMalformedParameterIsNamed(String name, String value) {
        assertThat(new RollingPlanner().problems(request(Map.of(name, value)), List.of()))
                .singleElement()
                .asString()
                .startsWith(name);
    }
}
