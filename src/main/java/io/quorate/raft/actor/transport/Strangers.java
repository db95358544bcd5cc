package io.quorate.raft.actor.transport;

import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells in the log who was not let in, and why: once for each reason, since a stranger tries again every few seconds. The
 * address of the other side is not known here, but the names in its certificate are. Any thread may call.
 */
final class Strangers {

    private static final Logger LOG = LoggerFactory.getLogger(Strangers.class);

    /** Reasons that are remembered; whoever has more of them is playing with us. */
    private static final int MOST = 1_000;

    private final Set<String> told = ConcurrentHashMap.newKeySet();

    /** Somebody connected, and no connection came of it. */
    void refused(SSLException failure) {
        String why = sentence(failure);
        if (isNew(why)) {
            LOG.warn("Refused a Raft peer connection (repeats are not logged): {}", why);
        }
    }

    /** The others refuse a node whose certificate is not valid, and each of them says so in its own log only. */
    void ownIsNotValid(X509Certificate own, String why) {
        if (isNew(own + why)) {
            LOG.error("The certificate of this node is not valid, so other nodes refuse it: {}", why);
        }
    }

    private boolean isNew(String reason) {
        return told.size() < MOST && told.add(reason);
    }

    static String sentence(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NamingTrust.NotTrusted named) {
                return named.sentence();
            }
        }
        String said = String.valueOf(failure.getMessage());
        if (said.contains("Empty client certificate chain")) {
            return "it presented no certificate";
        }
        if (said.contains("ecognized SSL message")) {
            return "it does not speak TLS; RaftTLSEnabled must be the same on all nodes";
        }
        return said.contains("Received fatal alert")
                ? "it does not accept the certificate of this node, or its TLS parameters (" + said + ")"
                : said;
    }
}
