package io.quorate.raft.actor;

import java.time.Duration;
import java.util.Optional;

/**
 * How long appending to the log takes. Everything that is agreed on waits for it, so a slow disk is worth a warning; one
 * for each spell of slowness, which ends after a minute without a slow append. Not thread-safe.
 */
final class AppendTimes {

    /** A spell has begun or ended; for the node's log. */
    record News(boolean isSlow, String sentence) {}

    /** Several hundred times what a disk needs that is fit for this. */
    static final Duration SLOW = Duration.ofMillis(500);

    private static final Duration SPELL_ENDS_AFTER = Duration.ofMinutes(1);

    private DiskSpeed speed = DiskSpeed.UNKNOWN;
    private boolean underWay;
    private long begunAt;
    private long slowAt;
    private long slowInSpell;
    private Duration worst = Duration.ZERO;

    DiskSpeed speed() {
        return speed;
    }

    void begin(long nowNanos) {
        underWay = true;
        begunAt = nowNanos;
    }

    /** The append under way is on disk. */
    Optional<News> done(long nowNanos) {
        if (!underWay) {
            return Optional.empty();
        }
        underWay = false;
        Duration time = Duration.ofNanos(nowNanos - begunAt);
        boolean isSlow = time.compareTo(SLOW) >= 0;
        speed = new DiskSpeed(Optional.of(time), speed.slowAppends() + (isSlow ? 1 : 0), speed.slowest());
        if (!isSlow) {
            return Optional.empty();
        }
        slowInSpell++;
        return slow(nowNanos, time, "took");
    }

    /** To be called now and then: an append may hang, and a spell ends by nothing happening. */
    Optional<News> look(long nowNanos) {
        if (underWay && nowNanos - begunAt >= SLOW.toNanos()) {
            return slow(nowNanos, Duration.ofNanos(nowNanos - begunAt), "has taken");
        }
        if (speed.slowest().isPresent() && nowNanos - slowAt >= SPELL_ENDS_AFTER.toNanos()) {
            String sentence = "Appending to the Raft log is no longer slow: " + slowInSpell
                    + (slowInSpell == 1 ? " append took " : " appends took ") + SLOW.toMillis()
                    + " ms or more, the slowest " + worst.toMillis() + " ms";
            speed = new DiskSpeed(speed.last(), speed.slowAppends(), Optional.empty());
            slowInSpell = 0;
            worst = Duration.ZERO;
            return Optional.of(new News(false, sentence));
        }
        return Optional.empty();
    }

    private Optional<News> slow(long nowNanos, Duration time, String took) {
        boolean isNews = speed.slowest().isEmpty();
        slowAt = nowNanos;
        worst = worst.compareTo(time) < 0 ? time : worst;
        speed = new DiskSpeed(speed.last(), speed.slowAppends(), Optional.of(worst));
        return isNews
                ? Optional.of(new News(
                        true,
                        "Appending to the Raft log " + took + " " + time.toMillis() + " ms (threshold "
                                + SLOW.toMillis()
                                + " ms): the disk or database is too slow, or the process was paused. Writes are"
                                + " delayed, and a leader may lose leadership"))
                : Optional.empty();
    }
}
