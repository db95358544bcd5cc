package io.quorate.adapters.mysql.connection;

import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.log.Log;
import com.mysql.cj.protocol.ServerSession;
import com.mysql.cj.protocol.SocketConnection;
import com.mysql.cj.protocol.SocketFactory;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Makes the driver use a {@link SocketTransport}. The driver instantiates this class by name on the connecting thread,
 * so the sockets are passed in a thread-local variable.
 *
 * <p>This keeps keys and certificates in memory, whereas the driver itself needs key store files. It also keeps host
 * names out of the JDBC URL, where they could inject connection properties.
 */
public final class TransportSocketFactory implements SocketFactory {

    private static final ThreadLocal<@Nullable Sockets> CURRENT_SOCKETS = new ThreadLocal<>();

    private @Nullable Sockets sockets;

    interface Opener {
        Socket open() throws IOException;
    }

    /** Supplies the driver with the plain socket and, later, with the TLS socket that wraps it. */
    record Sockets(Opener plain, Opener encrypted) {}

    /** Called by the driver through reflection. */
    public TransportSocketFactory() {}

    /** Opens a JDBC connection over the given sockets. */
    static Connection connect(Driver driver, String url, Properties properties, Sockets sockets) throws SQLException {
        properties.setProperty("socketFactory", TransportSocketFactory.class.getName());
        CURRENT_SOCKETS.set(sockets);
        try {
            return driver.connect(url, properties);
        } finally {
            CURRENT_SOCKETS.remove();
        }
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature; it expects a Socket
    public <T extends Closeable> T connect(String host, int port, PropertySet properties, int loginTimeout)
            throws IOException {
        sockets = CURRENT_SOCKETS.get();
        return (T) requireSockets().plain().open();
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature
    public <T extends Closeable> T performTlsHandshake(SocketConnection connection, ServerSession session)
            throws IOException {
        return (T) requireSockets().encrypted().open();
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the driver's signature
    public <T extends Closeable> T performTlsHandshake(SocketConnection connection, ServerSession session, Log log)
            throws IOException {
        return performTlsHandshake(connection, session);
    }

    @Override
    public boolean isLocallyConnected(com.mysql.cj.Session session) {
        return false;
    }

    private Sockets requireSockets() throws IOException {
        if (sockets == null) {
            throw new IOException("No transport is set for this thread");
        }
        return sockets;
    }
}
