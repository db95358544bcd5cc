package io.quorate.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.log.Leadership;
import io.quorate.readmodel.FakeLog;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderLeaseTest {

    private final FakeLog log = new FakeLog("n1", 7);
    private final LeaderLease lease = LeaderLease.now(log);

    @Test
    void leaseHoldsOnlyWhileThisNodeLeadsInTheSameEpoch() {
        assertThat(lease.objection()).isEmpty();
        log.becomeLeader(log.leadership().epoch() + 1);
        assertThat(lease.objection()).isPresent();
        assertThat(lease.isInDoubt()).isFalse();
    }

    @Test
    void leaseEndsWhenAnotherNodeBecomesLeader() {
        log.loseLeadership();
        assertThat(lease.objection()).contains("leadership has changed, n2 is now the leader");
        assertThat(lease.isInDoubt()).isFalse();
    }

    @Test
    void leaseIsInDoubtUntilAMajorityConfirmsTheLeader() {
        Leadership confirmed = log.leadership();
        log.setLeadership(new Leadership(false, confirmed.epoch(), confirmed.leader()));
        assertThat(lease.objection()).contains("a majority has not confirmed this node's leadership");
        assertThat(lease.isInDoubt()).isTrue();
        log.setLeadership(confirmed);
        assertThat(lease.objection()).isEmpty();
    }

    @Test
    void aLeaseTakenOnAFollowerIsNeverInDoubt() {
        log.setLeadership(new Leadership(false, 7, Optional.of("n2")));
        assertThat(LeaderLease.now(log).isInDoubt()).isFalse();
    }
}
