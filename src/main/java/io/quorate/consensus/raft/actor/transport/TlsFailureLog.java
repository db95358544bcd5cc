package io.quorate.consensus.raft.actor.transport;

import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected TLS connections, once per reason because the peer retries every few seconds. The peer's address is not
 * available here, so the message uses the names in its certificate. Thread-safe.
 */
final class TlsFailureLog {

    private static final Logger LOG = LoggerFactory.getLogger(TlsFailureLog.class);

    /** Bounds memory use if a peer keeps causing new errors. */
    private static final int MAX_REASONS = 1_000;

    private final Set<String> loggedReasons = ConcurrentHashMap.newKeySet();

    /** Logs a failed inbound connection. */
    void logRefusedConnection(SSLException failure) {
        String reason = describe(failure);
        if (rememberIfNew(reason)) {
            LOG.warn("Refused a Raft peer connection (repeats are not logged): {}", reason);
        }
    }

    /**
     * Logs that this node's own certificate is invalid. Otherwise the problem would appear only in the logs of the
     * nodes that reject this node.
     */
    void logInvalidOwnCertificate(X509Certificate certificate, String reason) {
        if (rememberIfNew(certificate + reason)) {
            LOG.error("The certificate of this node is not valid, so other nodes refuse it: {}", reason);
        }
    }

    private boolean rememberIfNew(String key) {
        return loggedReasons.size() < MAX_REASONS && loggedReasons.add(key);
    }

    static String describe(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DiagnosticTrustManager.UntrustedCertificateException untrustedCertificate) {
                return untrustedCertificate.description();
            }
        }
        String message = String.valueOf(failure.getMessage());
        if (message.contains("Empty client certificate chain")) {
            return "the peer presented no certificate";
        }
        if (message.contains("ecognized SSL message")) {
            return "the peer does not use TLS; RaftTLSEnabled must be the same on all nodes";
        }
        return message.contains("Received fatal alert")
                ? "the peer does not accept this node's certificate or TLS parameters (" + message + ")"
                : message;
    }
}
