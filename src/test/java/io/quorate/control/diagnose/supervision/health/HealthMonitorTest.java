package io.quorate.control.diagnose.supervision.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the monitor of node n1, which is the Raft leader. Nodes n2 and n3 are followers. */
class HealthMonitorTest implements HealthMonitor.Host, MemberReports {

    private static final int MANY_TICKS = 300;

    private final FakeNodeCluster raftCluster = FakeNodeCluster.ofThree().ledBy("n1");
    private final Map<String, Report> reports = new HashMap<>();
    private Optional<HealthProblem> localProblem = Optional.empty();
    private boolean isRecovering;
    private final HealthMonitor monitor = new HealthMonitor(this, raftCluster, this, List.of(() -> localProblem));

    @BeforeEach
    void makeAllNodesHealthy() {
        setActive("n3", true);
        setReport("n2");
        setReport("n3");
    }

    @ParameterizedTest
    @EnumSource(names = {"JOURNAL_UNWRITABLE", "LOG_STALLED", "HOOKS_CANNOT_START", "PROBES_STALLED"})
    void anUnhealthyLeaderTransfersLeadershipToAHealthyNode(Code code) {
        setLocalProblem(code);
        setReport("n2", Code.HOOKS_CANNOT_START);
        tick(LeadershipTransferPolicy.CANNOT_FAIL_OVER_TICKS);
        assertThat(raftCluster.calls).containsExactly("transfer to n3");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROBES_LATE", "LOG_OUTPUT_BLOCKED", "CLOCK_SKEW"})
    void aWarningIsReportedButCausesNoLeadershipTransfer(Code code) {
        setLocalProblem(code);
        tick(MANY_TICKS);
        assertThat(problemCodes()).containsExactly(code);
        assertThat(monitor.problems()).noneMatch(HealthProblem::preventsRequests);
        assertThat(raftCluster.calls).isEmpty();
    }

    @Test
    void keepsTheLeadershipIfNoOtherNodeIsHealthy() {
        setLocalProblem(Code.HOOKS_CANNOT_START);
        setReport("n2", Code.HOOKS_CANNOT_START);
        kill("n3");
        tick(MANY_TICKS);
        assertThat(raftCluster.calls).isEmpty();
        assertThat(monitor.health().canFailOver()).isFalse();
    }

    @Test
    void aFailedTransferIsRepeatedWithTheNextNode() {
        raftCluster.failWith(new IllegalStateException("refused"));
        setLocalProblem(Code.PROBES_STALLED);
        tick(LeadershipTransferPolicy.CANNOT_FAIL_OVER_TICKS + LeadershipTransferPolicy.RETRY_TICKS);
        assertThat(raftCluster.calls).containsExactly("transfer to n2", "transfer to n3");
    }

    @Test
    void aRecoveryDelaysTheTransferOnlyBriefly() {
        isRecovering = true;
        setLocalProblem(Code.HOOKS_CANNOT_START);
        tick(LeadershipTransferPolicy.RECOVERY_TICKS - 1);
        assertThat(raftCluster.calls).isEmpty();
        tick(1);
        assertThat(raftCluster.calls).hasSize(1);
    }

    @Test
    void aMemberThatFailsAndReturnsCausesNoLeadershipTransfer() {
        tick(1);
        assertThat(monitor.health().survivableFailures()).isEqualTo(1);
        kill("n3");
        tick(MemberChecks.UNREACHABLE_TICKS + 10);
        setReport("n2", Code.MEMBER_UNREACHABLE);
        tick(MANY_TICKS);
        assertThat(problemCodes()).containsExactly(Code.MEMBER_UNREACHABLE);
        assertThat(monitor.health().survivableFailures()).isZero();
        assertThat(monitor.health().canFailOver()).isTrue();

        setReport("n2");
        tick(10);
        makeAllNodesHealthy();
        tick(MANY_TICKS);
        assertThat(problemCodes()).isEmpty();
        assertThat(raftCluster.calls).isEmpty();
    }

    @Test
    void transfersLeadershipAfterTheRecoveryIfOnlyTheLeaderCannotReachAMember() {
        kill("n3");
        isRecovering = true;
        tick(MANY_TICKS);
        assertThat(raftCluster.calls).isEmpty();
        isRecovering = false;
        tick(LeadershipTransferPolicy.DISCONNECTED_TICKS);
        assertThat(raftCluster.calls).containsExactly("transfer to n2");
    }

    @Test
    void transfersLeadershipToANodeOfAnOlderReleaseOnlyIfTheLeaderIsUnhealthy() {
        reports.put("n2", new Report(/* isReachable= */ true, Optional.empty()));
        kill("n3");
        tick(MANY_TICKS);
        assertThat(raftCluster.calls).isEmpty();
        setLocalProblem(Code.HOOKS_CANNOT_START);
        tick(LeadershipTransferPolicy.CANNOT_FAIL_OVER_TICKS);
        assertThat(raftCluster.calls).containsExactly("transfer to n2");
    }

    @Test
    void anUnhealthyFollowerRequestsNoLeadershipTransfer() {
        raftCluster.ledBy("n2");
        setLocalProblem(Code.HOOKS_CANNOT_START);
        tick(MANY_TICKS);
        assertThat(raftCluster.calls).isEmpty();
    }

    @Test
    void withoutALeaderNoFailoverIsPossible() {
        raftCluster.withoutLeader();
        tick(MemberChecks.LEADERLESS_TICKS);
        assertThat(problemCodes()).containsExactly(Code.NO_LEADER);
        assertThat(monitor.health().canFailOver()).isFalse();
    }

    @Test
    void aNodeThatCannotStartHooksStillCountsTowardsTheQuorum() {
        setReport("n3", Code.HOOKS_CANNOT_START);
        assertThat(monitor.health().survivableFailures()).isEqualTo(1);
        setReport("n2", Code.HOOKS_CANNOT_START);
        assertThat(monitor.health().survivableFailures()).isZero();
        setReport("n2");
        setReport("n3", Code.LOG_STALLED);
        assertThat(monitor.health().survivableFailures()).isZero();
    }

    private void setLocalProblem(Code code) {
        localProblem = Optional.of(new HealthProblem(code, "injected problem"));
    }

    private void setReport(String id, Code... codes) {
        reports.put(
                id,
                new Report(
                        true,
                        Optional.of(Stream.of(codes)
                                .map(code -> new HealthProblem(code, ""))
                                .toList())));
    }

    private void kill(String id) {
        reports.remove(id);
        setActive(id, false);
    }

    private void setActive(String id, boolean isActive) {
        raftCluster.putMember(id, id + ":10008", "http://" + id, isActive);
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            monitor.tick();
        }
    }

    private List<Code> problemCodes() {
        return monitor.problems().stream().map(HealthProblem::code).toList();
    }

    @Override
    public String token() {
        return "token";
    }

    @Override
    public Optional<HealthProblem> failure() {
        return Optional.empty();
    }

    @Override
    public boolean isRecovering() {
        return isRecovering;
    }

    @Override
    public void exchange(List<HealthProblem> problems, List<MemberStatus> otherMembers, boolean isUrgent) {}

    @Override
    public Report of(MemberStatus member) {
        return reports.getOrDefault(member.id(), Report.NONE);
    }
}
