package io.quorate.jmx;

import io.quorate.model.Secret;
import io.quorate.model.users.Identity;
import io.quorate.model.users.Permissions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.rmi.server.RMIClientSocketFactory;
import java.rmi.server.RMIServerSocketFactory;
import java.rmi.server.UnicastRemoteObject;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.management.MBeanServer;
import javax.management.remote.JMXAuthenticator;
import javax.management.remote.JMXConnectorServer;
import javax.management.remote.JMXPrincipal;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnection;
import javax.management.remote.rmi.RMIConnectorServer;
import javax.management.remote.rmi.RMIJRMPServerImpl;
import javax.net.ssl.SSLContext;
import javax.rmi.ssl.SslRMIClientSocketFactory;
import javax.security.auth.Subject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The remote connector: the RMI registry and the JMX server on one port, protected by a password or an API token. */
public final class RemoteJmx implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteJmx.class);

    /** The classes that JMX calls need. Without a filter, RMI would deserialize any class on the class path. */
    private static final String ARGUMENT_CLASSES = "maxdepth=20;java.lang.*;java.math.*;java.util.*;javax.management.*;"
            + "javax.management.openmbean.*;javax.management.relation.*;java.rmi.MarshalledObject;javax.security.auth.Subject;!*";

    /** The listen address, and the account that may log in without an API token. */
    public record Listener(
            String host, int port, String user, Secret password, boolean isReadOnly, Optional<SSLContext> tls) {}

    private final Registry registry;
    private final RMIConnectorServer connector;
    private final int port;

    /** For a node without named users. */
    public RemoteJmx(Listener listener, MBeanServer server) throws IOException {
        this(listener, server, secret -> Optional.empty());
    }

    /** @param apiTokens verifies an API token, which a client sends as its password */
    public RemoteJmx(Listener listener, MBeanServer server, Function<String, Optional<Identity>> apiTokens)
            throws IOException {
        InetAddress address = InetAddress.getByName(listener.host());
        if (!address.isAnyLocalAddress()) {
            // After the registry lookup, a client opens a second connection to the host that RMI advertises, so
            // advertise the listen address.
            System.getProperties().putIfAbsent("java.rmi.server.hostname", listener.host());
        }
        // Prevent other processes from binding objects in the RMI registry. By default any local process may replace
        // an entry, and could then collect the clients' passwords.
        System.getProperties().putIfAbsent("sun.rmi.registry.registryFilter", "java.lang.String;!*");

        ServerSocket socket = new ServerSocket(listener.port(), 0, address) {
            /* An {@code SSLServerSocket} would keep the certificate that it began with. */
            @Override
            public Socket accept() throws IOException {
                Socket plain = super.accept();
                return listener.tls().isEmpty()
                        ? plain
                        : listener.tls().get().getSocketFactory().createSocket(plain, null, /* autoClose= */ true);
            }
        };
        port = socket.getLocalPort();
        RMIServerSocketFactory serverSocketFactory = ignored -> socket;
        RMIClientSocketFactory clientSocketFactory =
                listener.tls().isPresent() ? new SslRMIClientSocketFactory() : null;
        Map<String, Object> environment = Map.of(
                JMXConnectorServer.AUTHENTICATOR,
                (JMXAuthenticator) credentials -> authenticate(listener, apiTokens, credentials),
                RMIConnectorServer.CREDENTIALS_FILTER_PATTERN,
                "maxarray=16;java.lang.String;!*",
                RMIConnectorServer.SERIAL_FILTER_PATTERN,
                ARGUMENT_CLASSES);
        RMIJRMPServerImpl rmi = new RMIJRMPServerImpl(port, clientSocketFactory, serverSocketFactory, environment) {
            /* A connection keeps the MBean server that is set at its creation, so each gets its own client's roles. */
            @Override
            protected synchronized RMIConnection makeClient(String connectionId, Subject subject) throws IOException {
                Login login =
                        subject.getPrivateCredentials(Login.class).iterator().next();
                setMBeanServer(new RemoteAccess(server, login, listener.isReadOnly()).guardedServer());
                return super.makeClient(connectionId, subject);
            }
        };
        registry = LocateRegistry.createRegistry(port, clientSocketFactory, serverSocketFactory);
        connector = new RMIConnectorServer(
                new JMXServiceURL("rmi", "localhost", port),
                environment,
                rmi,
                new RemoteAccess(server, Optional::empty, listener.isReadOnly()).guardedServer());
        connector.start();
        registry.rebind("jmxrmi", rmi.toStub());
        LOG.info("Remote JMX listens on {}:{}", listener.host(), port);
    }

    /** The client of one connection; empty once its credentials are no longer valid. */
    private interface Login extends Supplier<Optional<JmxCaller>> {}

    private static Subject authenticate(
            Listener listener, Function<String, Optional<Identity>> apiTokens, @Nullable Object credentials) {
        if (credentials instanceof String[] userAndPassword
                && userAndPassword.length == 2
                && userAndPassword[1] != null) {
            String password = userAndPassword[1];
            boolean isJmxUser = listener.password().equals(Secret.of(password))
                    && listener.user().equals(userAndPassword[0]);
            Login login = isJmxUser
                    ? () -> Optional.of(new JmxCaller("jmx:" + listener.user(), Permissions.ADMIN))
                    : () -> apiTokens
                            .apply(password)
                            .map(owner -> new JmxCaller("jmx:" + owner.name(), owner.permissions()));
            Optional<JmxCaller> caller = login.get();
            if (caller.isPresent()) {
                return new Subject(true, Set.of(new JMXPrincipal(caller.get().name())), Set.of(), Set.of(login));
            }
        }
        throw new SecurityException(
                "Authentication failed; log in with JmxUser and JmxPassword, or with an API token as the password");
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
