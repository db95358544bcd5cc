package io.quorate.jmx;

import io.quorate.model.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.rmi.server.RMIClientSocketFactory;
import java.rmi.server.RMIServerSocketFactory;
import java.rmi.server.UnicastRemoteObject;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.management.MBeanServer;
import javax.management.remote.JMXAuthenticator;
import javax.management.remote.JMXConnectorServer;
import javax.management.remote.JMXPrincipal;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnectorServer;
import javax.management.remote.rmi.RMIJRMPServerImpl;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import javax.rmi.ssl.SslRMIClientSocketFactory;
import javax.security.auth.Subject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The remote connector: the RMI registry and the JMX server on one port, protected by a password. */
public final class RemoteJmx implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteJmx.class);

    /** The classes that JMX calls need. Without a filter, RMI would deserialize any class on the class path. */
    private static final String ARGUMENT_CLASSES = "maxdepth=20;java.lang.*;java.math.*;java.util.*;javax.management.*;"
            + "javax.management.openmbean.*;javax.management.relation.*;java.rmi.MarshalledObject;javax.security.auth.Subject;!*";

    /** The listen address, and the single account that may log in. */
    public record Listener(
            String host, int port, String user, Secret password, boolean isReadOnly, Optional<SSLContext> tls) {}

    private final Registry registry;
    private final RMIConnectorServer connector;
    private final int port;

    public RemoteJmx(Listener listener, MBeanServer server) throws IOException {
        InetAddress address = InetAddress.getByName(listener.host());
        if (!address.isAnyLocalAddress()) {
            // After the registry lookup, a client opens a second connection to the host that RMI advertises, so
            // advertise the listen address.
            System.getProperties().putIfAbsent("java.rmi.server.hostname", listener.host());
        }
        // Prevent other processes from binding objects in the RMI registry. By default any local process may replace
        // an entry, and could then collect the clients' passwords.
        System.getProperties().putIfAbsent("sun.rmi.registry.registryFilter", "java.lang.String;!*");

        ServerSocket socket = listener.tls()
                .<ServerSocketFactory>map(SSLContext::getServerSocketFactory)
                .orElseGet(ServerSocketFactory::getDefault)
                .createServerSocket(listener.port(), 0, address);
        port = socket.getLocalPort();
        RMIServerSocketFactory serverSocketFactory = ignored -> socket;
        RMIClientSocketFactory clientSocketFactory =
                listener.tls().isPresent() ? new SslRMIClientSocketFactory() : null;
        Map<String, Object> environment = Map.of(
                JMXConnectorServer.AUTHENTICATOR,
                (JMXAuthenticator) credentials -> authenticate(listener, credentials),
                RMIConnectorServer.CREDENTIALS_FILTER_PATTERN,
                "maxarray=16;java.lang.String;!*",
                RMIConnectorServer.SERIAL_FILTER_PATTERN,
                ARGUMENT_CLASSES);
        RMIJRMPServerImpl rmi = new RMIJRMPServerImpl(port, clientSocketFactory, serverSocketFactory, environment);
        registry = LocateRegistry.createRegistry(port, clientSocketFactory, serverSocketFactory);
        connector = new RMIConnectorServer(
                new JMXServiceURL("rmi", "localhost", port),
                environment,
                rmi,
                new RemoteAccess(server, listener.user(), listener.isReadOnly()).guardedServer());
        connector.start();
        registry.rebind("jmxrmi", rmi.toStub());
        LOG.info("Remote JMX listens on {}:{}", listener.host(), port);
    }

    private static Subject authenticate(Listener listener, @Nullable Object credentials) {
        if (credentials instanceof String[] userAndPassword
                && userAndPassword.length == 2
                && userAndPassword[1] != null
                && listener.password().equals(Secret.of(userAndPassword[1]))
                && listener.user().equals(userAndPassword[0])) {
            return new Subject(true, Set.of(new JMXPrincipal(listener.user())), Set.of(), Set.of());
        }
        throw new SecurityException("Authentication failed; log in with JmxUser and JmxPassword");
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        try {
            UnicastRemoteObject.unexportObject(registry, true);
            connector.stop();
        } catch (IOException e) {
            LOG.warn("Failed to stop remote JMX: {}", e.toString());
        }
    }
}
