package io.quorate.operations.pseudogtid;

import java.time.Duration;

/** How long a search may go on; looked at between two pages. */
public final class TimeLimit {

    private final Duration length;
    private final long end;

    private TimeLimit(Duration length) {
        this.length = length;
        this.end = System.nanoTime() + length.toNanos();
    }

    /** From now on. */
    public static TimeLimit of(Duration length) {
        return new TimeLimit(length);
    }

    boolean isOver() {
        return System.nanoTime() - end > 0;
    }

    void check() throws Unmatched {
        if (isOver()) {
            throw new Unmatched("the log search did not finish within " + length.toSeconds() + " s");
        }
    }
}
