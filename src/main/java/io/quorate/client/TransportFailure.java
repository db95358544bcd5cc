package io.quorate.client;

import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import javax.net.ssl.SSLException;

/** Describes why a request got no response. Many exceptions of the JDK's HTTP client have no message. */
public final class TransportFailure {

    private TransportFailure() {}

    public static String sentence(Throwable failure) {
        if (failure instanceof SSLException
                && String.valueOf(failure.getMessage()).contains("PKIX path building")) {
            return "the node's certificate has no certification path to a trusted CA (see QUORATE_CA)";
        }
        String message = String.valueOf(failure.getMessage());
        if (message.contains("header parser received no bytes")) {
            return "the node closed the connection without a response; if it uses TLS, connect with https://";
        }
        if (message.contains("Unsupported or unrecognized SSL message")) {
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
