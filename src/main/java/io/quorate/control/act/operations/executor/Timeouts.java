package io.quorate.control.act.operations.executor;

import java.time.Duration;

/**
 * Time limits for the calls of a step.
 *
 * @param grace how long a call may exceed its step's timeout before its connection is closed. If the call is still
 * running after twice this time, the executor stops waiting for it.
 * @param pingInterval how often the server is pinged during a call
 */
record Timeouts(Duration grace, Duration pingInterval) {

    static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(2));
}
