package io.quorate.service;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** Records when this node first saw the current leader. */
public final class LeaderChangeTracker implements AutoCloseable {

    private record LeaderChange(Leadership leadership, Instant since) {}

    private final InstantSource clock;
    private final ReplicatedLog.Subscription subscription;
    private volatile LeaderChange lastChange;

    public LeaderChangeTracker(ReplicatedLog log, InstantSource clock) {
        this.clock = clock;
        this.lastChange = new LeaderChange(log.leadership(), clock.instant());
        this.subscription = log.onLeadership(this::onLeadership);
    }

    private synchronized void onLeadership(Leadership leadership) {
        boolean isSameLeader =
                leadership.leader().equals(lastChange.leadership().leader())
                        && leadership.epoch() == lastChange.leadership().epoch();
        if (!isSameLeader) {
            lastChange = new LeaderChange(leadership, clock.instant());
        }
    }

    /** Empty while there is no leader. */
    public Optional<Instant> leaderSince() {
        LeaderChange change = lastChange;
        return change.leadership().leader().map(leader -> change.since());
    }

    @Override
    public void close() {
        subscription.close();
    }
}
