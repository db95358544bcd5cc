package io.quorate.adapters.mysql.connection;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * A handle through which other threads observe and cancel a call's wait for the server.
 *
 * @param interrupt ends the wait with an error
 * @param replyWaitTime how long the call has been waiting for a reply
 */
public record PendingIo(Runnable interrupt, Supplier<Duration> replyWaitTime) {}
