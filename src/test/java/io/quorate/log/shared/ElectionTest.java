package io.quorate.log.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.journal.shared.Lease;
import io.quorate.journal.shared.LogPosition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionTest {

    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final long MS = 1_000_000;
    private static final Lease FREE = new Lease(0, 0, "", "", 0, 0, LogPosition.START);

    private final Election a = new Election("a", LEASE);
    private final Election b = new Election("b", LEASE.dividedBy(10));

    private Lease electA() {
        a.observe(FREE, "db", 0);
        Lease lease = a.nextLease(7);
        a.committed(lease, 0, 300 * MS);
        b.observe(lease, "db", 0);
        return lease;
    }

    @Test
    void theLeaseEndsBeforeANodeWithAShorterLeaseSettingMayAcquireIt() {
        electA();
        assertThat(a.leads(799 * MS)).isTrue();
        assertThat(a.leads(800 * MS)).isFalse();
        assertThat(b.mayAcquire(999 * MS)).isFalse();
        assertThat(b.mayAcquire(1000 * MS)).isTrue();
    }

    @Test
    void aLateRenewalKeepsTheEpochButALongOutageEndsIt() {
        Lease renewedLease = electA().renewed(LogPosition.START);
        a.committed(renewedLease, 1500 * MS, 1500 * MS);
        assertThat(a.leads(1500 * MS)).isTrue();
        a.committed(renewedLease.renewed(LogPosition.START), 3400 * MS, 3500 * MS);
        assertThat(a.leads(3500 * MS)).isFalse();
        assertThat(a.mayAcquire(3500 * MS)).isTrue();
        assertThat(a.nextLease(0).epoch()).isEqualTo(8);
    }

    @Test
    void aBackendServerChangeEndsTheEpochAndRestartsTheWait() {
        Lease lease = electA();
        a.observe(lease, "other", 500 * MS);
        b.observe(lease, "other", 500 * MS);
        assertThat(a.leads(500 * MS)).isFalse();
        assertThat(b.mayAcquire(1499 * MS)).isFalse();
    }

    @Test
    void aReleasedLeaseIsReservedForTheSuccessorForOneDuration() {
        Lease released = electA().releasedTo("b");
        a.observe(released, "db", 400 * MS);
        b.observe(released, "db", 400 * MS);
        assertThat(b.mayAcquire(400 * MS)).isTrue();
        assertThat(a.mayAcquire(1399 * MS)).isFalse();
        assertThat(a.mayAcquire(1400 * MS)).isTrue();
    }

    @Test
    void aStaleLeaseRowDoesNotAllowImmediateAcquisition() {
        Lease old = electA();
        for (Lease stale : List.of(old, old.releasedTo(""))) {
            a.observe(b.nextLease(50), "db", 0);
            a.observe(stale, "replica", 0);
            assertThat(a.mayAcquire(999 * MS)).isFalse();
            assertThat(a.nextLease(0).epoch()).isEqualTo(51);
        }
    }
}
