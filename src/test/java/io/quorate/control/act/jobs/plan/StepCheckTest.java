package io.quorate.control.act.jobs.plan;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.JobStep.Effect;
import io.quorate.model.jobs.StepProgress;
import io.quorate.model.jobs.WorkState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The job takes db2 out of service, restarts it and returns it. */
class StepCheckTest {

    private static final String HEALTHY = "db1 primary;+ db2;+ db3";
    private static final StepProgress DONE =
            new StepProgress(WorkState.DONE, 1, Optional.of(NOW), Optional.of(NOW), "", new TreeMap<>());

    private static JobCluster workAfter(int doneSteps) {
        List<Effect> effects = List.of(Effect.TAKES_SERVER_OUT, Effect.NONE, Effect.RETURNS_SERVER);
        List<JobStep> steps = effects.stream()
                .map(effect -> JobStep.of("step", key("db2"), effect, Map.of(), "")
                        .withProgress(effects.indexOf(effect) < doneSteps ? DONE : StepProgress.PENDING))
                .toList();
        return JobCluster.planned("c-1", "shop", key("db1"), steps, List.of());
    }

    private static Verdict check(String servers, JobCluster work, List<Finding> findings, InstanceKey... unconfirmed) {
        Topology topology = Topologies.parse(servers.replace(';', '\n'));
        ClusterSnapshot cluster = new ClusterSnapshot(
                "c-1", "shop", topology, topology.primary().orElseThrow(), ClusterPolicy.DEFAULT, List.of(), NOW);
        return StepCheck.check(cluster, work, findings, Set.of(unconfirmed));
    }

    private static List<Finding> finding(FindingSeverity severity, String host, boolean isSilenced) {
        FindingAction none = new FindingAction(FindingAction.Kind.NONE, "", Optional.empty(), Optional.empty());
        return List.of(new Finding(
                "id", "code", severity, Optional.of("shop"), Optional.of(key(host)), "", NOW, isSilenced, none));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | db1 primary;+ db2;+ db3
            false | db1 primary;+ db2
            false | db1 primary timeout;+ db2;+ db3
            false | db1 primary;+ db2;+ db3 rule=must-not
            false | db1 primary;+ db2;+ db3 delay=1h
            false | db1 primary;+ db2;+ db3 stopped
            false | db1 primary;+ db2;+ db3 timeout
            false | db1 primary;+ db2;+ db3 downtime
            false | db1 primary;+ db2;+ db3 maintenance
            false | db1 primary;+ db2;  + db3
            true  | db1 primary;+ db2 rule=must-not
            true  | db1 primary;+ db3;  + db2
            true  | db1 primary semi-sync-active clients=2;+ db2 semi-sync-replica;+ db3 semi-sync-replica
            true  | db1 primary semi-sync-active clients=1;+ db2;+ db3 semi-sync-replica
            false | db1 primary semi-sync-active clients=1;+ db2 semi-sync-replica;+ db3
            false | db1 primary semi-sync-active clients=1;+ db2 semi-sync-replica rule=must-not;+ db3
            """)
    void aServerIsTakenOutOnlyIfAnotherCanBePromotedAndAcknowledge(boolean isAllowed, String servers) {
        assertThat(check(servers, workAfter(0), List.of()).isAllowed()).isEqualTo(isAllowed);
    }

    @Test
    void aServerThatDidNotAnswerJustNowIsNoSpare() {
        assertThat(check(HEALTHY, workAfter(0), List.of(), key("db3"))).isInstanceOf(Verdict.Refused.class);
        assertThat(check(HEALTHY, workAfter(0), List.of(), key("db1"))).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void theLastCandidateIsNotKeptOutOfServiceButMayReturn() {
        String withoutSpare = "db1 primary;+ db2;+ db3 stopped";

        assertThat(check(withoutSpare, workAfter(1), List.of())).isInstanceOf(Verdict.Refused.class);
        assertThat(check(withoutSpare, workAfter(2), List.of())).isEqualTo(Verdict.allowed());
    }

    @Test
    void onlyWarningsCanBeExpectedAcceptedOrSilenced() {
        JobCluster accepting =
                workAfter(1).withAcceptedFindings(List.of(new FindingKey("code", Optional.of(key("db3")))));

        assertThat(check(HEALTHY, workAfter(0), finding(FindingSeverity.WARNING, "db2", false)))
                .isInstanceOf(Verdict.Refused.class);
        assertThat(check(HEALTHY, workAfter(1), finding(FindingSeverity.WARNING, "db2", false)))
                .isEqualTo(Verdict.allowed());
        assertThat(check(HEALTHY, workAfter(1), finding(FindingSeverity.WARNING, "db3", false)))
                .isInstanceOf(Verdict.Refused.class);
        assertThat(check(HEALTHY, workAfter(1), finding(FindingSeverity.WARNING, "db3", true)))
                .isEqualTo(Verdict.allowed());
        assertThat(check(HEALTHY, accepting, finding(FindingSeverity.WARNING, "db3", false)))
                .isEqualTo(Verdict.allowed());
        assertThat(check(HEALTHY, accepting, finding(FindingSeverity.CRITICAL, "db3", true)))
                .isInstanceOf(Verdict.Refused.class);
        assertThat(check(HEALTHY, accepting, finding(FindingSeverity.CRITICAL, "db2", true)))
                .isInstanceOf(Verdict.Refused.class);
    }
}
