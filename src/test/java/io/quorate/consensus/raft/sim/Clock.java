package io.quorate.consensus.raft.sim;

/** A machine's clocks: a monotonic clock with its own rate, and a wall clock with an offset. */
final class Clock {

    private final Schedule schedule;
    private final double rate;
    private long bootedAt;
    private long monotonicAtBoot;
    private long wallOffsetMillis;

    Clock(Schedule schedule, double rate, long wallOffsetMillis) {
        this.schedule = schedule;
        this.rate = rate;
        this.wallOffsetMillis = wallOffsetMillis;
    }

    /**
     * Restarts the monotonic clock at an arbitrary value, because its readings are not comparable between processes.
     */
    void boot(long monotonicNanos) {
        bootedAt = schedule.now();
        monotonicAtBoot = monotonicNanos;
    }

    long nanos() {
        return monotonicAtBoot + (long) ((schedule.now() - bootedAt) * rate);
    }

    long wallMillis() {
        return 1_700_000_000_000L + schedule.now() / Schedule.MILLI + wallOffsetMillis;
    }

    void jumpWallClock(long millis) {
        wallOffsetMillis += millis;
    }
}
