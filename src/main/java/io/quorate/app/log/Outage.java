package io.quorate.app.log;

import java.time.Duration;

/**
 * How long the journal's database has been out of reach. Time in which the process itself stood still does not count:
 * nobody looked. Not thread-safe.
 */
final class Outage {

    /** What is to be done about it. */
    enum Verdict {
        /** Nothing. */
        WAIT,
        /** Another node should lead; told once for each outage. */
        HAND_OVER,
        /** The node should end. */
        END
    }

    /** Of the limit: the old systems give up leading after 5 s, and end after 30 s. */
    private static final int HAND_OVER_PART = 6;

    private final long limitNanos;
    private final long pauseNanos;
    private long goodAt;
    private long lookedAt;
    private boolean handedOver;

    /** @param interval between two looks; a look that comes three of them late was kept by a pause of the process */
    Outage(Duration limit, Duration interval, long nowNanos) {
        this.limitNanos = limit.toNanos();
        this.pauseNanos = interval.multipliedBy(3).toNanos();
        this.goodAt = nowNanos;
        this.lookedAt = nowNanos;
    }

    /** The database answered. */
    void isOver(long nowNanos) {
        goodAt = nowNanos;
        handedOver = false;
    }

    /** To be asked once an interval. */
    Verdict look(long nowNanos) {
        long since = nowNanos - lookedAt;
        lookedAt = nowNanos;
        if (since > pauseNanos) {
            goodAt += since;
        }
        long lasting = nowNanos - goodAt;
        if (lasting >= limitNanos) {
            return Verdict.END;
        }
        if (lasting >= limitNanos / HAND_OVER_PART && !handedOver) {
            handedOver = true;
            return Verdict.HAND_OVER;
        }
        return Verdict.WAIT;
    }
}
