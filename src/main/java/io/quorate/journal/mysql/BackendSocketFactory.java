package io.quorate.journal.mysql;

import com.mysql.cj.log.Log;
import com.mysql.cj.protocol.ServerSession;
import com.mysql.cj.protocol.SocketConnection;
import com.mysql.cj.protocol.StandardSocketFactory;
import io.quorate.journal.store.StoreSettings;
import io.quorate.tls.PassphrasePrompt;
import io.quorate.tls.TlsContexts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** TLS to the backend from PEM files, which the driver cannot read. They are read at each connection, so they can be rotated. */
public final class BackendSocketFactory extends StandardSocketFactory {

    private static final String CA = "quorateCa";
    private static final String CERTIFICATE = "quorateCertificate";
    private static final String KEY = "quoratePrivateKey";
    private static final String SKIP_VERIFY = "quorateSkipVerify";

    /** The driver creates the factory by name, so the settings travel as connection properties. */
    static void configure(Properties properties, StoreSettings.Tls tls) {
        if (tls.required()) {
            properties.setProperty("sslMode", "REQUIRED");
            properties.setProperty("socketFactory", BackendSocketFactory.class.getName());
            properties.setProperty(CA, tls.ca());
            properties.setProperty(CERTIFICATE, tls.certificate());
            properties.setProperty(KEY, tls.privateKey());
            properties.setProperty(SKIP_VERIFY, Boolean.toString(tls.skipVerify()));
        }
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature; it expects a Socket
    public <T extends Closeable> T performTlsHandshake(SocketConnection connection, ServerSession session, Log log)
            throws IOException {
        Properties properties = connection.getPropertySet().exposeAsProperties();
        boolean skipVerify = Boolean.parseBoolean(properties.getProperty(SKIP_VERIFY));
        SSLSocket socket = (SSLSocket)
                context(properties, skipVerify).getSocketFactory().createSocket(rawSocket, host, port, true);
        if (!skipVerify) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        socket.startHandshake();
        sslSocket = socket;
        return (T) socket;
    }

    private static SSLContext context(Properties properties, boolean skipVerify) throws SSLException {
        try {
            return TlsContexts.of(
                    file(properties, CERTIFICATE)
                            .flatMap(certificate -> file(properties, KEY)
                                    .map(key -> TlsContexts.identity(certificate, key, PassphrasePrompt::entered))),
                    TlsContexts.trust(file(properties, CA), skipVerify));
        } catch (IllegalArgumentException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private static Optional<Path> file(Properties properties, String name) {
        return Optional.of(properties.getProperty(name, ""))
                .filter(text -> !text.isEmpty())
                .map(Path::of);
    }
}
