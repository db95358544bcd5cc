package io.quorate.control.diagnose.analysis;

import io.quorate.model.ReplicaStall;
import io.quorate.model.ThreadState;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.util.Optional;

/** Why a replica's replication threads make no progress. */
public record ThreadFacts(Facts facts) {

    boolean isApplierBlockedBySemiSync() {
        return facts.isReachable()
                && facts.member()
                        .instance()
                        .filter(SemiSyncVerdict::blocksApplier)
                        .isPresent();
    }

    /** Whether a replication thread is stopped and neither thread has an error, as after {@code STOP REPLICA}. */
    boolean isReplicationStoppedManually() {
        return facts.member()
                .channel()
                .filter(c -> c.ioThread() == ThreadState.STOPPED || c.sqlThread() == ThreadState.STOPPED)
                .filter(c -> !c.ioError().isPresent() && !c.sqlError().isPresent())
                .isPresent();
    }

    /** Evidence that the server is a replica with pending work that makes no progress. */
    Optional<Evidence> stallEvidence() {
        Duration duration = facts.settings().stuckAfter();
        return storageStall()
                .map(stall -> new Evidence(
                        facts.key(),
                        facts.member().observation().lastChecked().orElse(facts.now()),
                        "is stalled: " + stall.describe()))
                .or(() -> facts.isReachable() && !duration.isZero()
                        ? facts.memory().stallEvidence(facts.member(), duration)
                        : Optional.empty());
    }

    /** Present if the server is a replica that its disk holds up. Unlike other stalls, this needs no time to be certain. */
    public Optional<ReplicaStall> storageStall() {
        return ReplicaStall.of(facts.member()).filter(ReplicaStall::isStorageFault);
    }

    /**
     * For a replica that is known to be stuck, whether the I/O thread rather than the SQL thread is the cause. That is
     * the case if the replica has applied everything that it received.
     */
    boolean isIoThreadStuck() {
        return facts.member()
                .channel()
                .filter(channel -> channel.isReplicating() && channel.isSqlThreadUpToDate())
                .isPresent();
    }
}
