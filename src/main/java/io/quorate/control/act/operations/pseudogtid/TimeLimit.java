package io.quorate.control.act.operations.pseudogtid;

import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import java.time.Duration;

/** The deadline of a log search, checked after each batch of events that is read. */
public final class TimeLimit {

    private final Deadline deadline;

    private TimeLimit(Deadline deadline) {
        this.deadline = deadline;
    }

    /** Starts the time limit now. */
    public static TimeLimit of(Tasks tasks, Duration duration) {
        return new TimeLimit(tasks.deadline(duration));
    }

    boolean isExpired() {
        return deadline.isExpired();
    }

    void check() throws CorrelationException {
        if (isExpired()) {
            throw new CorrelationException(
                    "the log search did not finish within " + deadline.limit().toSeconds() + " s");
        }
    }
}
