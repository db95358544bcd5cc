package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.Leadership;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Verdict;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderLeaseTest {

    private final FakeLog raftLog = new FakeLog("n1", 7);
    private final LeaderLease lease = LeaderLease.acquire(raftLog);

    @Test
    void leaseIsValidOnlyWhileThisNodeIsLeaderInTheSameEpoch() {
        assertThat(lease.check().objection()).isEmpty();
        raftLog.becomeLeader(raftLog.leadership().epoch() + 1);
        assertThat(lease.check().objection()).isPresent();
        assertThat(lease.check()).isNotInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void leaseEndsWhenAnotherNodeBecomesLeader() {
        raftLog.loseLeadership();
        assertThat(lease.check().objection()).contains("leadership has changed, n2 is now the leader");
        assertThat(lease.check()).isNotInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void leaseRejectsStepsTemporarilyUntilAMajorityConfirmsTheLeader() {
        Leadership confirmedLeadership = raftLog.leadership();
        raftLog.setLeadership(new Leadership(false, confirmedLeadership.epoch(), confirmedLeadership.leader()));
        assertThat(lease.check().objection()).contains("a majority has not confirmed this node's leadership");
        assertThat(lease.check()).isInstanceOf(Verdict.Unknown.class);
        raftLog.setLeadership(confirmedLeadership);
        assertThat(lease.check().objection()).isEmpty();
    }

    @Test
    void aLeaseAcquiredOnAFollowerRejectsStepsPermanently() {
        raftLog.setLeadership(new Leadership(false, 7, Optional.of("n2")));
        assertThat(LeaderLease.acquire(raftLog).check()).isNotInstanceOf(Verdict.Unknown.class);
    }
}
