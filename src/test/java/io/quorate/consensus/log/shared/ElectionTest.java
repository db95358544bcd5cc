package io.quorate.consensus.log.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.SharedLogPosition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionTest {

    private static final Duration LEASE_DURATION = Duration.ofSeconds(1);
    private static final long NANOS_PER_MS = 1_000_000;
    private static final Lease UNOWNED_LEASE = new Lease(0, 0, "", "", 0, 0, SharedLogPosition.START);

    private final Election nodeA = new Election("a", LEASE_DURATION);
    private final Election nodeB = new Election("b", LEASE_DURATION.dividedBy(10));

    private Lease electNodeA() {
        nodeA.observe(UNOWNED_LEASE, "db", 0);
        Lease lease = nodeA.nextLease(7);
        nodeA.onLeaseCommitted(lease, 0, 300 * NANOS_PER_MS);
        nodeB.observe(lease, "db", 0);
        return lease;
    }

    @Test
    void aNodeWithAShorterLeaseSettingStillWaitsForTheLeadersLeaseToExpire() {
        electNodeA();
        assertThat(nodeA.isLeader(799 * NANOS_PER_MS)).isTrue();
        assertThat(nodeA.isLeader(800 * NANOS_PER_MS)).isFalse();
        assertThat(nodeB.mayAcquire(999 * NANOS_PER_MS)).isFalse();
        assertThat(nodeB.mayAcquire(1000 * NANOS_PER_MS)).isTrue();
    }

    @Test
    void aLateRenewalKeepsTheEpochButALongOutageEndsIt() {
        Lease renewedLease = electNodeA().renewed(SharedLogPosition.START);
        nodeA.onLeaseCommitted(renewedLease, 1500 * NANOS_PER_MS, 1500 * NANOS_PER_MS);
        assertThat(nodeA.isLeader(1500 * NANOS_PER_MS)).isTrue();
        nodeA.onLeaseCommitted(renewedLease.renewed(SharedLogPosition.START), 3400 * NANOS_PER_MS, 3500 * NANOS_PER_MS);
        assertThat(nodeA.isLeader(3500 * NANOS_PER_MS)).isFalse();
        assertThat(nodeA.mayAcquire(3500 * NANOS_PER_MS)).isTrue();
        assertThat(nodeA.nextLease(0).epoch()).isEqualTo(8);
    }

    @Test
    void switchingBackendServersEndsTheEpochAndRestartsTheLeaseTimeout() {
        Lease lease = electNodeA();
        nodeA.observe(lease, "other", 500 * NANOS_PER_MS);
        nodeB.observe(lease, "other", 500 * NANOS_PER_MS);
        assertThat(nodeA.isLeader(500 * NANOS_PER_MS)).isFalse();
        assertThat(nodeB.mayAcquire(1499 * NANOS_PER_MS)).isFalse();
    }

    @Test
    void aReleasedLeaseIsReservedForTheSuccessorForOneLeaseDuration() {
        Lease releasedLease = electNodeA().releasedTo("b");
        nodeA.observe(releasedLease, "db", 400 * NANOS_PER_MS);
        nodeB.observe(releasedLease, "db", 400 * NANOS_PER_MS);
        assertThat(nodeB.mayAcquire(400 * NANOS_PER_MS)).isTrue();
        assertThat(nodeA.mayAcquire(1399 * NANOS_PER_MS)).isFalse();
        assertThat(nodeA.mayAcquire(1400 * NANOS_PER_MS)).isTrue();
    }

    @Test
    void aStaleLeaseRowDoesNotAllowImmediateAcquisition() {
        Lease oldLease = electNodeA();
        for (Lease staleLease : List.of(oldLease, oldLease.releasedTo(""))) {
            nodeA.observe(nodeB.nextLease(50), "db", 0);
            nodeA.observe(staleLease, "replica", 0);
            assertThat(nodeA.mayAcquire(999 * NANOS_PER_MS)).isFalse();
            assertThat(nodeA.nextLease(0).epoch()).isEqualTo(51);
        }
    }
}
