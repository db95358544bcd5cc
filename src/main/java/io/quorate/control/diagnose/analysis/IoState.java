package io.quorate.control.diagnose.analysis;

import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import java.util.Optional;
import java.util.regex.Pattern;

/** The state of the connection from a replica's I/O thread to its source. */
public enum IoState {
    /** The server is not a replica. */
    NONE,
    RUNNING,
    /** The thread is connecting, with no error so far or with an error that says nothing about the source. */
    CONNECTING,
    /** The thread tried to reach the source and failed. */
    LOST_CONNECTION,
    /** The thread has another error, such as a rejection by a reachable source. */
    OTHER_ERROR,
    /** The thread is stopped without an error, as after {@code STOP REPLICA}. */
    STOPPED;

    /**
     * Matches all three wordings of the connection error. MySQL changed the wording in 8.0.26 and again in 9.0; MariaDB
     * uses the oldest wording.
     */
    private static final Pattern FAILED_TO_CONNECT =
            Pattern.compile("error (re)?connecting to (master|source)", Pattern.CASE_INSENSITIVE);

    static IoState of(Instance instance) {
        Optional<ReplicationChannel> channel = instance.channel();
        return channel.isPresent() ? of(channel.get()) : NONE;
    }

    /**
     * A stopped thread with a lost-connection error counts as {@link #LOST_CONNECTION}. A successful connection clears
     * the error, so the thread either used up its retries or was stopped while disconnected.
     */
    static IoState of(ReplicationChannel channel) {
        if (channel.ioThread().isRunning()) {
            return RUNNING;
        }
        if (indicatesUnreachableSource(channel.ioError())) {
            return LOST_CONNECTION;
        }
        boolean hasOtherError = channel.ioError().isPresent() && !isDnsOrTlsError(channel.ioError());
        if (channel.ioThread() == ThreadState.CONNECTING) {
            return hasOtherError ? OTHER_ERROR : CONNECTING;
        }
        return channel.ioError().isPresent() ? OTHER_ERROR : STOPPED;
    }

    /** An unresolvable host name or a failed TLS handshake does not show whether the source is alive. */
    private static boolean indicatesUnreachableSource(ReplicationError error) {
        return error.isLostConnection() && !isDnsOrTlsError(error);
    }

    private static boolean isDnsOrTlsError(ReplicationError error) {
        return isUnknownHost(error) || error.number() == 2026; // CR_SSL_CONNECTION_ERROR
    }

    static boolean isUnknownHost(ReplicationError error) {
        return error.number() == 2005; // CR_UNKNOWN_HOST
    }

    /** Orchestrator's test for "failing to connect": any error while connecting, with the SQL thread running. */
    static boolean isFailingToConnect(ReplicationChannel channel) {
        return !channel.ioThread().isRunning()
                && channel.sqlThread().isRunning()
                && channel.ioError().isPresent()
                && (channel.ioError().isLostConnection()
                        || FAILED_TO_CONNECT
                                .matcher(channel.ioError().message())
                                .find());
    }
}
