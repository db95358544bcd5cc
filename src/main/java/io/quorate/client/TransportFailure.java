package io.quorate.client;

import java.net.ConnectException;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import javax.net.ssl.SSLException;

/** Describes why a request got no response. Many exceptions of the JDK's HTTP client have no message. */
public final class TransportFailure {

    private static final String NO_RESPONSE = "the node closed the connection without a response";

    private static final String USE_HTTPS = "; if it uses TLS, connect with https://";

    private TransportFailure() {}

    /** Like {@link #sentence(Throwable)}, but does not advise HTTPS for an address that has it already. */
    public static String sentence(Throwable failure, URI address) {
        return "https".equalsIgnoreCase(address.getScheme()) && isUnanswered(failure) ? NO_RESPONSE : sentence(failure);
    }

    private static boolean isUnanswered(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("header parser received no bytes");
    }

    /** Whether the node speaks plain HTTP. The JDK's sockets and its HTTP client word that differently. */
    static boolean isPlainText(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("nrecognized SSL message");
    }

    public static String sentence(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof SSLException) {
            if (message.contains("PKIX path building") || message.contains("does not chain with any of the trust")) {
                return "the node's certificate has no certification path to a trusted CA; name the CA's certificate"
                        + " with --ca or QUORATE_CA, or in Java with ClientSettings.withTls";
            }
            if (message.contains("validity check failed") || message.matches("(?s).*Not(After|Before): .*")) {
                return "the node's certificate has expired or is not valid yet; renew it, or correct this host's clock";
            }
            if (message.contains("No name matching") || message.contains("No subject alternative")) {
                return "the node's certificate is for another host (" + message
                        + "); connect with a name that the certificate lists";
            }
        }
        if (isUnanswered(failure)) {
            return NO_RESPONSE + USE_HTTPS;
        }
        if (isPlainText(failure)) {
            return "the node does not use TLS; connect with http://";
        }
        if (failure.getMessage() != null && !failure.getMessage().isBlank()) {
            return failure.getMessage();
        }
        boolean isUnknownHost = failure.getCause() instanceof UnresolvedAddressException
                || (failure.getCause() != null && failure.getCause().getCause() instanceof UnresolvedAddressException);
        if (isUnknownHost) {
            return "the name of the host cannot be resolved";
        }
        return failure instanceof ConnectException
                ? "connection refused"
                : failure.getClass().getSimpleName();
    }
}
