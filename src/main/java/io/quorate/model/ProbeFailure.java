package io.quorate.model;

import java.time.Duration;
import java.util.Optional;

/**
 * Why a probe or a ping failed.
 *
 * @param message one sentence that states the attempt and its result, without secrets
 * @param isPartial whether the probe connected and read the server's variables before it failed
 * @param receiverStalledFor present if the server answers, but its I/O thread has blocked the replica status for at
 *     least this long
 */
public record ProbeFailure(Kind kind, String message, boolean isPartial, Optional<Duration> receiverStalledFor) {
    public ProbeFailure(Kind kind, String message, boolean isPartial) {
        this(kind, message, isPartial, Optional.empty());
    }

    /** The category of the failure. */
    public enum Kind {
        /** The connection was refused or reset: the host is up but the server process is not. */
        REFUSED,
        /** No answer in time: a hung server, a dead host or a broken network. */
        TIMEOUT,
        /** The host name is unknown. */
        UNKNOWN_HOST,
        /** The account or its password was refused, or lacks a privilege. */
        ACCESS_DENIED,
        /** The connection limit of the server or of the account has been reached. */
        TOO_MANY_CONNECTIONS,
        /** The TLS handshake failed. */
        TLS,
        /** The server answered with another error. */
        SERVER_ERROR
    }

    /** Whether the failure points to a server or network outage, and not to a configuration error. */
    public boolean isUnreachable() {
        return kind == Kind.REFUSED || kind == Kind.TIMEOUT;
    }
}
