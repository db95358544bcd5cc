package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.route.proxy.ProxyException;
import java.time.Duration;

/** Waits for the connections through a proxy to end. */
final class ConnectionDrain {

    @FunctionalInterface
    interface Counter {
        int openConnections() throws ProxyException;
    }

    /** Short at first, because most transactions end within milliseconds and new connections are waiting. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(2);

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(20);

    private ConnectionDrain() {}

    /** Returns the number of connections that are still open at the deadline. */
    static int await(Tasks tasks, Deadline deadline, Counter counter) throws ProxyException {
        Duration pause = FIRST_PAUSE;
        int open = counter.openConnections();
        while (open > 0 && !deadline.isExpired()) {
            tasks.sleep(pause);
            pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.plus(FIRST_PAUSE) : pause;
            open = counter.openConnections();
        }
        return open;
    }
}
