package io.quorate.control.route.proxy.proxysql;

import com.mysql.cj.conf.RuntimeProperty;
import com.mysql.cj.log.Log;
import com.mysql.cj.protocol.ServerSession;
import com.mysql.cj.protocol.SocketConnection;
import com.mysql.cj.protocol.StandardSocketFactory;
import io.quorate.base.tls.TlsContexts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Verifies ProxySQL's certificate against a PEM file, which the driver cannot read. The driver creates it by name. */
public final class AdminSocketFactory extends StandardSocketFactory {

    /** The connection property that holds {@link AdminLogin#caFile()}. */
    static final String CA_FILE = "quorateCaFile";

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature; it expects a Socket
    public <T extends Closeable> T performTlsHandshake(SocketConnection connection, ServerSession session, Log log)
            throws IOException {
        Optional<Path> caFile = Optional.ofNullable(connection.getPropertySet().getStringProperty(CA_FILE))
                .map(RuntimeProperty::getValue)
                .map(Path::of);
        SSLSocket socket = (SSLSocket) context(caFile)
                .getSocketFactory()
                .createSocket(rawSocket, connection.getHost(), connection.getPort(), true);
        // The certificate that ProxySQL generates for itself names no host.
        if (caFile.isEmpty()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        socket.startHandshake();
        return (T) socket;
    }

    private static SSLContext context(Optional<Path> caFile) throws SSLException {
        try {
            return TlsContexts.of(Optional.empty(), TlsContexts.trustManager(caFile, /* skipVerify= */ false));
        } catch (IllegalArgumentException e) {
            throw new SSLException(e.getMessage());
        }
    }
}
