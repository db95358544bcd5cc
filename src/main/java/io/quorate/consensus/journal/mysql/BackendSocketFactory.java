package io.quorate.consensus.journal.mysql;

import com.mysql.cj.MysqlConnection;
import com.mysql.cj.NativeSession;
import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.jdbc.NonRegisteringDriver;
import com.mysql.cj.log.Log;
import com.mysql.cj.protocol.ServerSession;
import com.mysql.cj.protocol.SocketConnection;
import com.mysql.cj.protocol.StandardSocketFactory;
import io.quorate.adapters.connector.SessionSetup;
import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.base.tls.TlsContexts;
import io.quorate.consensus.journal.store.StoreSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Gives the driver a {@link BackendSocket} that connects to an already resolved address. Also sets up TLS from PEM
 * files, which the driver cannot read. The files are read for each connection, so they can be rotated.
 */
public final class BackendSocketFactory extends StandardSocketFactory {

    /**
     * Passes the arguments to the factory. They cannot be constructor arguments, because the driver instantiates the
     * factory by class name. The driver does so on the connecting thread.
     */
    private static final ThreadLocal<@Nullable Request> REQUEST = new ThreadLocal<>();

    private record Request(
            StoreSettings.Mysql settings, List<InetAddress> addresses, List<BackendSocket> connectedSockets) {}

    private final Request request =
            Objects.requireNonNull(REQUEST.get(), "this factory may be used only through BackendSocketFactory.connect");

    static BackendConnection connect(StoreSettings.Mysql settings, Properties properties, List<InetAddress> addresses)
            throws SQLException {
        properties.setProperty("socketFactory", BackendSocketFactory.class.getName());
        properties.setProperty("connectionLifecycleInterceptors", LogoutListener.class.getName());
        if (settings.tls().required()) {
            properties.setProperty("sslMode", "REQUIRED");
        }
        SessionSetup.setPublicKeyRetrieval(
                properties,
                settings.tls().allowsPlaintextPassword()
                        || addresses.stream().allMatch(InetAddress::isLoopbackAddress));
        Request request = new Request(settings, addresses, new ArrayList<>());
        REQUEST.set(request);
        try {
            Connection connection = new NonRegisteringDriver().connect(settings.url(), properties);
            return new BackendConnection(connection, request.connectedSockets().get(0), Optional.empty());
        } finally {
            REQUEST.remove();
        }
    }

    /**
     * Closes the TCP socket directly. Closing the TLS socket on top of it would wait up to the whole read timeout for
     * the server.
     */
    static void abortSocket(Connection connection) throws SQLException {
        if (!connection.isClosed()) {
            socketsOf(connection.unwrap(JdbcConnection.class)).forEach(BackendSocket::abort);
        }
    }

    /** Empty once the driver has closed the connection. */
    static List<BackendSocket> socketsOf(MysqlConnection connection) {
        return connection.getSession() instanceof NativeSession session
                        && !session.isClosed()
                        && session.getProtocol().getSocketConnection().getSocketFactory()
                                instanceof BackendSocketFactory factory
                ? factory.request.connectedSockets()
                : List.of();
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature; it expects a Socket
    public <T extends Closeable> T connect(String name, int portNumber, PropertySet properties, int loginTimeout)
            throws IOException {
        host = name;
        port = portNumber;
        IOException failure = new UnknownHostException(name);
        for (InetAddress address : request.addresses()) {
            BackendSocket socket = new BackendSocket();
            try {
                socket.setTcpNoDelay(true);
                socket.setKeepAlive(true);
                socket.connect(
                        new InetSocketAddress(address, port),
                        Math.toIntExact(request.settings().connectTimeout().toMillis()));
                socket.startFrequentKeepalives();
                request.connectedSockets().add(socket);
                rawSocket = socket;
                sslSocket = socket;
                return (T) socket;
            } catch (IOException e) {
                socket.abort();
                failure = e;
            }
        }
        throw failure;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature; it expects a Socket
    public <T extends Closeable> T performTlsHandshake(SocketConnection connection, ServerSession session, Log log)
            throws IOException {
        StoreSettings.Tls tls = request.settings().tls();
        if (!tls.required() && tls.ca().isEmpty() && tls.certificate().isEmpty()) {
            return super.performTlsHandshake(connection, session, log);
        }
        SSLSocket socket = (SSLSocket) context(tls).getSocketFactory().createSocket(rawSocket, host, port, true);
        if (tls.verifies()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        socket.startHandshake();
        sslSocket = socket;
        return (T) socket;
    }

    private static SSLContext context(StoreSettings.Tls tls) throws SSLException {
        try {
            return TlsContexts.of(
                    optionalPath(tls.certificate())
                            .flatMap(certificate -> optionalPath(tls.privateKey())
                                    .map(key -> TlsContexts.keyManager(
                                            certificate, key, PassphrasePrompt::cachedPassphrase))),
                    TlsContexts.trustManager(optionalPath(tls.ca()), !tls.verifies()));
        } catch (IllegalArgumentException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private static Optional<Path> optionalPath(String name) {
        return Optional.of(name).filter(text -> !text.isEmpty()).map(Path::of);
    }
}
