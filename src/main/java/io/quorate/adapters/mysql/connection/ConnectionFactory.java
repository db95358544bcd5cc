package io.quorate.adapters.mysql.connection;

import com.mysql.cj.jdbc.NonRegisteringDriver;
import io.quorate.adapters.connector.SessionSetup;
import io.quorate.adapters.connector.TlsBackoff;
import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** Opens connections with the configured account, TLS mode and timeouts. Shared by all gateways. Thread-safe. */
public final class ConnectionFactory {

    /** A placeholder: the real address comes from the {@link SocketTransport}. */
    private static final String URL = "jdbc:mysql://server:3306/";

    /** Allows multi-statement batches, and turns off driver features that cost round trips or CPU time. */
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("allowMultiQueries", "true"),
            Map.entry("useInformationSchema", "false"),
            Map.entry("jdbcCompliantTruncation", "false"),
            Map.entry("elideSetAutoCommits", "true"),
            Map.entry("dontTrackOpenResources", "true"),
            Map.entry("maintainTimeStats", "false"),
            Map.entry("openTelemetry", "DISABLED"),
            Map.entry("useReadAheadInput", "false"),
            Map.entry("useUnbufferedInput", "true"),
            Map.entry("connectionTimeZone", "UTC"),
            Map.entry("forceConnectionTimeZoneToSession", "false"),
            Map.entry("connectionAttributes", "program_name:quorate"));

    /**
     * The lowest packet limit passed to the driver. The driver also applies the limit to results, so a lower limit
     * could make the probe of a healthy server fail.
     */
    private static final int MIN_PACKET_BYTES = 1 << 20;

    private volatile MySqlSettings settings;
    private final Accounts accounts;
    private final NameService nameService;
    private final LastKnownAddresses lastKnownAddresses;
    private volatile TlsContext tls;
    private final Driver driver;
    private final Set<InstanceKey> serversWithTls = ConcurrentHashMap.newKeySet();

    private final Map<InstanceKey, AdminInterface> adminInterfaces = new ConcurrentHashMap<>();
    private final Map<InstanceKey, AbandonedStatements> abandonedStatements = new ConcurrentHashMap<>();
    private final Logins logins = new Logins();
    private final TlsBackoff tlsBackoff = new TlsBackoff(System::nanoTime);

    public ConnectionFactory(MySqlSettings settings, Accounts accounts, NameService nameService, TlsContext tls) {
        this.settings = settings;
        this.accounts = accounts;
        this.nameService = nameService;
        this.lastKnownAddresses = new LastKnownAddresses(nameService);
        this.tls = tls;
        try {
            this.driver = new NonRegisteringDriver();
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot create the JDBC driver", e);
        }
    }

    /**
     * Connects and logs in.
     *
     * @param readTimeout applies after the login
     * @param deadline supplies the timeout, which applies to each reply rather than to the whole login; a login takes
     *     about ten round trips
     * @param pendingIoListener receives a handle that interrupts the wait
     */
    public ServerConnection open(
            InstanceKey key, Duration readTimeout, CallDeadline deadline, Consumer<PendingIo> pendingIoListener)
            throws SQLException, IOException {
        return lastKnownAddresses.open(
                key,
                deadline.remaining(),
                resolvedAddresses -> openAt(resolvedAddresses, key, readTimeout, deadline, pendingIoListener));
    }

    /** Applies reloaded settings to new connections. The TLS files are read again too. */
    public void configure(MySqlSettings newSettings) {
        tls = new TlsContext(newSettings.tls());
        if (!newSettings.tls().equals(settings.tls())) {
            tlsBackoff.reset();
        }
        settings = newSettings;
    }

    /** Whether the latest connection to the server was encrypted. False for a server that was never reached. */
    public boolean usesTls(InstanceKey key) {
        return serversWithTls.contains(key);
    }

    public LastKnownAddresses lastKnownAddresses() {
        return lastKnownAddresses;
    }

    private ServerConnection openAt(
            List<InetAddress> resolvedAddresses,
            InstanceKey key,
            Duration readTimeout,
            CallDeadline deadline,
            Consumer<PendingIo> pendingIoListener)
            throws SQLException, IOException {
        List<Accounts.Account> candidates = accounts.forServer(key);
        for (Accounts.Account account : candidates.subList(0, candidates.size() - 1)) {
            try {
                return openWithAdminFallback(new Attempt(
                        key,
                        account,
                        resolvedAddresses,
                        readTimeout,
                        deadline,
                        pendingIoListener,
                        /* isAdminInterface= */ false));
            } catch (SQLException e) {
                if (!SqlErrors.isAccessDenied(e)) {
                    throw e;
                }
            }
        }
        return openWithAdminFallback(new Attempt(
                key,
                candidates.get(candidates.size() - 1),
                resolvedAddresses,
                readTimeout,
                deadline,
                pendingIoListener,
                /* isAdminInterface= */ false));
    }

    private ServerConnection openWithAdminFallback(Attempt attempt) throws SQLException, IOException {
        try {
            return open(attempt);
        } catch (SQLException e) {
            AdminInterface admin = adminInterfaces.get(attempt.key());
            if (admin == null || !SqlErrors.isTooManyConnections(e)) {
                throw e;
            }
            return openAdminInterface(attempt, admin, e);
        }
    }

    /** Records the interface to try when the server has too many connections. */
    void setAdminInterface(InstanceKey key, AdminInterface admin) {
        adminInterfaces.put(key, admin);
    }

    /** Logs in through the admin interface. If that fails too, the original "too many connections" error is thrown. */
    private ServerConnection openAdminInterface(Attempt original, AdminInterface admin, SQLException tooManyConnections)
            throws SQLException {
        try {
            Duration timeout = original.deadline().limit();
            List<InetAddress> addresses = admin.host().isEmpty()
                    ? original.addresses()
                    : withoutLoopbackIfServerIsRemote(
                            nameService.addresses(admin.host(), timeout), original.addresses());
            return open(new Attempt(
                    new InstanceKey(original.key().host(), admin.port()),
                    original.account(),
                    addresses,
                    original.readTimeout(),
                    CallDeadline.in(timeout.dividedBy(2)),
                    original.pendingIoListener(),
                    /* isAdminInterface= */ true));
        } catch (SQLException | IOException e) {
            tooManyConnections.addSuppressed(e);
            throw tooManyConnections;
        }
    }

    /** Drops loopback addresses if the server is remote, because they would connect to Quorate's own host. */
    private static List<InetAddress> withoutLoopbackIfServerIsRemote(
            List<InetAddress> adminAddresses, List<InetAddress> serverAddresses) {
        boolean isServerLocal = serverAddresses.stream().anyMatch(InetAddress::isLoopbackAddress);
        return adminAddresses.stream()
                .filter(adminAddress -> isServerLocal || !adminAddress.isLoopbackAddress())
                .toList();
    }

    private ServerConnection open(Attempt attempt) throws SQLException, IOException {
        return switch (settings.tls().use()) {
            case NEVER -> connect(attempt, /* encrypted= */ false);
            case ALWAYS -> connect(attempt, /* encrypted= */ true);
            case IF_OFFERED, OPTIONAL -> openWithTlsIfOffered(attempt);
        };
    }

    private record Attempt(
            InstanceKey key,
            Accounts.Account account,
            List<InetAddress> addresses,
            Duration readTimeout,
            CallDeadline deadline,
            Consumer<PendingIo> pendingIoListener,
            boolean isAdminInterface) {}

    /**
     * An old server may offer only protocols or ciphers that the JDK refuses. Unless certificates are in use, it counts
     * as a server without TLS: an attacker who could break the handshake could also have removed the offer.
     */
    private ServerConnection openWithTlsIfOffered(Attempt attempt) throws SQLException, IOException {
        try {
            return connect(attempt, /* encrypted= */ true);
        } catch (SQLException | SSLException tlsError) {
            if (settings.tls().verifies()
                    || settings.tls().certificate().isPresent()
                    || SqlErrors.tlsHandshakeError(tlsError).isEmpty()) {
                throw tlsError;
            }
            try {
                return connect(attempt, /* encrypted= */ false);
            } catch (SQLException plaintextError) {
                if (SqlErrors.isAccessDenied(plaintextError)) {
                    tlsError.addSuppressed(plaintextError);
                    throw tlsError;
                }
                throw plaintextError;
            }
        }
    }

    /** @param encrypted whether to use TLS; only {@code ALWAYS} refuses a server that does not offer it */
    private ServerConnection connect(Attempt attempt, boolean encrypted) throws SQLException, IOException {
        InstanceKey key = attempt.key();
        if (encrypted) {
            tlsBackoff.check(key);
        }
        Duration timeout = CallDeadline.shorter(
                attempt.deadline().limit(), settings.limits().connect());
        // With several addresses, shorten the timeout so that the next address is tried before the caller gives up.
        int connectTimeoutMillis = (int) Math.max(
                1,
                Math.min(
                        Integer.MAX_VALUE,
                        timeout.toMillis() * (attempt.addresses().size() > 1 ? 0.9 : 1)));
        Optional<SocketTransport.Trust> trust = encrypted ? Optional.of(trust()) : Optional.empty();
        SocketTransport transport = new SocketTransport(
                attempt.key().host(),
                attempt.key().port(),
                attempt.addresses(),
                connectTimeoutMillis,
                trust,
                settings.bindAddress());
        Logins.Target target = new Logins.Target(key, Set.copyOf(attempt.addresses()), attempt.account(), encrypted);
        ServerConnection connection = nameService instanceof InMemoryNetwork || nameService instanceof LocalSockets
                ? logIn(attempt, transport, encrypted)
                : logins.open(
                        target,
                        transport,
                        () -> logIn(attempt, transport, encrypted),
                        timeout,
                        attempt.pendingIoListener());
        connection.setReadTimeout(attempt.readTimeout());
        return connection;
    }

    private ServerConnection logIn(Attempt attempt, SocketTransport transport, boolean encrypted) throws SQLException {
        InstanceKey key = attempt.key();
        boolean needsTls = settings.tls().use() == MySqlSettings.Tls.Use.ALWAYS;
        boolean allowsPlaintext = settings.tls().allowsPlaintextPasswords() || !transport.crossesNetwork();
        Properties properties = properties(attempt.account());
        properties.setProperty("sslMode", encrypted ? (needsTls ? "REQUIRED" : "PREFERRED") : "DISABLED");
        SessionSetup.setPublicKeyRetrieval(properties, allowsPlaintext);
        try {
            Connection connection = TransportSocketFactory.connect(driver, URL, properties, sockets(key, transport));
            tlsBackoff.recordSuccess(key);
            if (transport.isEncrypted()) {
                serversWithTls.add(key);
            } else {
                serversWithTls.remove(key);
            }
            return new ServerConnection(
                    connection,
                    transport,
                    abandonedStatements.computeIfAbsent(key, k -> new AbandonedStatements()),
                    attempt.isAdminInterface(),
                    settings.options().isObserveOnly(),
                    allowsPlaintext || transport.isEncrypted());
        } catch (SQLException e) {
            boolean isTlsFailure = (needsTls || transport.isEncrypted())
                    && e.getErrorCode() == 0
                    && !SqlErrors.isNetworkError(e)
                    && !SqlErrors.isAccessDenied(e);
            SQLException failure = isTlsFailure ? new SQLException(new SSLException(e.getMessage(), e)) : e;
            SqlErrors.tlsHandshakeError(failure).ifPresent(reason -> tlsBackoff.recordFailure(key, reason));
            throw failure;
        }
    }

    private TransportSocketFactory.Sockets sockets(InstanceKey key, SocketTransport transport) {
        if (nameService instanceof LocalSockets local) {
            return new TransportSocketFactory.Sockets(
                    () -> transport.connectLocally(local.socketOf(key)), transport::encrypt);
        }
        return new TransportSocketFactory.Sockets(
                nameService instanceof InMemoryNetwork network ? () -> network.connect(key) : transport::rawSocket,
                transport::encrypt);
    }

    /** Wraps errors in the local TLS files, so that they are not mistaken for an unreachable server. */
    private SocketTransport.Trust trust() throws SSLException {
        try {
            return tls.trust();
        } catch (IOException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private Properties properties(Accounts.Account account) {
        Properties properties = SessionSetup.driverProperties();
        properties.putAll(PROPERTIES);
        properties.setProperty("user", account.user());
        properties.setProperty("password", account.password().reveal());

        int maxPacket = settings.options().maxPacketBytes();
        if (maxPacket > 0) {
            properties.setProperty("maxAllowedPacket", Integer.toString(Math.max(MIN_PACKET_BYTES, maxPacket)));
        }
        return properties;
    }
}
