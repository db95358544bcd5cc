package io.quorate.consensus.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * The leader's heartbeat rounds. Every request from the leader carries the current round and the response echoes it, so
 * a response proves that the peer heard from this leader after the round began.
 */
final class Rounds {

    private record StartedRound(long round, long startedAt) {}

    private long current;
    private long confirmed;
    private OptionalLong confirmedRoundStartedAt = OptionalLong.empty();
    private long lastRoundWithoutLease;
    private final Deque<StartedRound> unconfirmedRounds;

    Rounds() {
        this(new ArrayDeque<>());
    }

    private Rounds(Deque<StartedRound> unconfirmedRounds) {
        this.unconfirmedRounds = unconfirmedRounds;
    }

    Rounds copy() {
        Rounds copy = new Rounds(new ArrayDeque<>(unconfirmedRounds));
        copy.current = current;
        copy.confirmed = confirmed;
        copy.confirmedRoundStartedAt = confirmedRoundStartedAt;
        copy.lastRoundWithoutLease = lastRoundWithoutLease;
        return copy;
    }

    long current() {
        return current;
    }

    /** The newest round that a majority has acknowledged; 0 before the first. */
    long confirmed() {
        return confirmed;
    }

    /** When the confirmed round began. */
    OptionalLong confirmedRoundStartedAt() {
        return confirmedRoundStartedAt;
    }

    /** When the confirmed round began; empty if that round does not count for the lease. */
    OptionalLong leaseStart() {
        return confirmed > lastRoundWithoutLease ? confirmedRoundStartedAt : OptionalLong.empty();
    }

    void begin(long now) {
        current++;
        unconfirmedRounds.addLast(new StartedRound(current, now));
    }

    /** Records that a majority has acknowledged this round or a later one. */
    void confirm(long round) {
        while (!unconfirmedRounds.isEmpty() && unconfirmedRounds.getFirst().round <= round) {
            StartedRound startedRound = unconfirmedRounds.removeFirst();
            confirmed = startedRound.round;
            confirmedRoundStartedAt = OptionalLong.of(startedRound.startedAt);
        }
    }

    /** Excludes all rounds started so far from the lease. */
    void invalidateLease() {
        lastRoundWithoutLease = current;
    }

    /** Raises the current round number to at least {@code round}, and excludes all rounds so far from the lease. */
    void skipTo(long round) {
        current = Math.max(current, round);
        invalidateLease();
    }
}
