package io.quorate.adapters.mysql;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Settings for connecting to and probing monitored servers. One account is used for all servers unless {@link Accounts}
 * supplies another.
 *
 * @param user {@code MySQLTopologyUser}
 * @param password {@code MySQLTopologyPassword}
 * @param bindAddress {@code MySQLTopologyBindAddress}: local address of connections; chosen by the system if absent
 */
public record MySqlSettings(
        String user,
        Secret password,
        TimeLimits limits,
        Tls tls,
        Probing probing,
        NameResolution nameResolution,
        Optional<InetAddress> bindAddress,
        Options options) {

    public MySqlSettings(
            String user, Secret password, TimeLimits limits, Tls tls, Probing probing, NameResolution nameResolution) {
        this(user, password, limits, tls, probing, nameResolution, Optional.empty(), Options.DEFAULT);
    }

    /** @param address an IP address; empty to let the system choose */
    public MySqlSettings withBindAddress(String address) {
        try {
            Optional<InetAddress> localAddress =
                    address.isEmpty() ? Optional.empty() : Optional.of(InetAddress.getByName(address));
            return new MySqlSettings(user, password, limits, tls, probing, nameResolution, localAddress, options);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("MySQLTopologyBindAddress: " + address + " is not an IP address", e);
        }
    }

    public MySqlSettings with(Options newOptions) {
        return new MySqlSettings(user, password, limits, tls, probing, nameResolution, bindAddress, newOptions);
    }

    /**
     * Miscellaneous settings.
     *
     * @param maxPacketBytes {@code MySQLTopologyMaxAllowedPacket}; zero or less for the server's limit
     * @param skipBinlogServerUnresolveCheck {@code SkipBinlogServerUnresolveCheck}
     * @param isObserveOnly {@code ObserveOnly}: statements that could change a server are not sent
     */
    public record Options(int maxPacketBytes, boolean skipBinlogServerUnresolveCheck, boolean isObserveOnly) {

        public static final Options DEFAULT = new Options(-1, true, false);
    }

    /**
     * Timeouts. All but {@code connectionLifetime} must be positive.
     *
     * @param connect {@code MySQLConnectTimeoutSeconds}: for the TCP connection and each step of the handshake
     * @param probeRead {@code MySQLDiscoveryReadTimeoutSeconds}: read timeout during a probe
     * @param operationRead {@code MySQLTopologyReadTimeoutSeconds}: read timeout for statements that change the server
     * @param probe {@code ProbeTimeoutSeconds}: for a whole probe, including connecting
     * @param connectionLifetime {@code MySQLConnectionLifetimeSeconds}: the maximum age of a connection; zero for no
     *     limit
     */
    public record TimeLimits(
            Duration connect, Duration probeRead, Duration operationRead, Duration probe, Duration connectionLifetime) {

        public static final TimeLimits DEFAULT = new TimeLimits(
                Duration.ofSeconds(2),
                Duration.ofSeconds(10),
                Duration.ofSeconds(600),
                Duration.ofSeconds(10),
                Duration.ZERO);

        public TimeLimits {
            requirePositive("MySQLConnectTimeoutSeconds", connect);
            requirePositive("MySQLDiscoveryReadTimeoutSeconds", probeRead);
            requirePositive("MySQLTopologyReadTimeoutSeconds", operationRead);
            requirePositive("ProbeTimeoutSeconds", probe);
        }

        private static void requirePositive(String key, Duration value) {
            if (value.isZero() || value.isNegative()) {
                throw new IllegalArgumentException(key + ": " + value + " must be greater than zero");
            }
        }
    }

    /**
     * TLS for connections to monitored servers.
     *
     * @param ca {@code MySQLTopologySSLCAFile}, PEM
     * @param certificate {@code MySQLTopologySSLCertFile}, PEM: the client certificate with its chain
     * @param privateKey {@code MySQLTopologySSLPrivateKeyFile}, PEM
     * @param skipVerify {@code MySQLTopologySSLSkipVerify}: accept any certificate and host name
     */
    public record Tls(
            Use use, Optional<Path> ca, Optional<Path> certificate, Optional<Path> privateKey, boolean skipVerify) {

        /** When to encrypt. */
        public enum Use {
            /** {@code MySQLTopologyUseMixedTLS} is off. */
            NEVER,
            /** As {@link #IF_OFFERED}, but passwords may cross the network without TLS. */
            OPTIONAL,
            /** Encrypts if the server offers TLS. No password crosses a network without it. */
            IF_OFFERED,
            /** {@code MySQLTopologyUseMutualTLS}. Without a CA file, the JDK's trust store applies. */
            ALWAYS
        }

        public static final Tls DEFAULT =
                new Tls(Use.IF_OFFERED, Optional.empty(), Optional.empty(), Optional.empty(), false);

        /** Servers generate self-signed certificates, so none is verified unless the configuration asks for that. */
        public boolean verifies() {
            return !skipVerify && (ca.isPresent() || use == Use.ALWAYS);
        }

        public boolean allowsPlaintextPasswords() {
            return use == Use.NEVER || use == Use.OPTIONAL;
        }

        /** For a connection that one server opens to another, whose addresses only that server can resolve. */
        public boolean allowsPlaintextPasswordsTo(InstanceKey server) {
            return allowsPlaintextPasswords() || server.host().matches("localhost|::1|127\\.[\\d.]+");
        }
    }

    /**
     * The configurable parts of a probe. Each pattern is matched against the host name, and its first group is the
     * value.
     *
     * @param queries the configured queries, each of which returns one row
     * @param skipMaxScaleCheck {@code SkipMaxScaleCheck}
     * @param dataCenter {@code DataCenterPattern}
     * @param region {@code RegionPattern}
     * @param environment {@code PhysicalEnvironmentPattern}
     * @param replicationAccount {@code ReplicationUser} and {@code ReplicationPassword}: the fallback for a server
     *     that reveals no replication account
     * @param dataCenters {@code DataCenters}
     */
    public record Probing(
            Map<UserQuery, String> queries,

            boolean skipMaxScaleCheck,
            Optional<UserPattern> dataCenter,
            Optional<UserPattern> region,
            Optional<UserPattern> environment,
            Optional<ReplicationCredentials> replicationAccount,
            Map<String, String> dataCenters) {

        public static final Probing DEFAULT =
                new Probing(Map.of(), true, Optional.empty(), Optional.empty(), Optional.empty());

        public Probing {
            queries = Map.copyOf(queries);
            dataCenters = dataCenters.entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(
                            entry -> entry.getKey().toLowerCase(Locale.ROOT),
                            Map.Entry::getValue,
                            (first, second) -> second));
        }

        public Probing(
                Map<UserQuery, String> queries,
                boolean skipMaxScaleCheck,
                Optional<UserPattern> dataCenter,
                Optional<UserPattern> region,
                Optional<UserPattern> environment) {
            this(queries, skipMaxScaleCheck, dataCenter, region, environment, Optional.empty(), Map.of());
        }

        /** The server's entry in {@code DataCenters}. An entry with the port comes first. */
        public Optional<String> listedDataCenter(InstanceKey server) {
            return dataCenters.isEmpty()
                    ? Optional.empty()
                    : Stream.of(server.toUriAuthority(), server.host())
                            .flatMap(name -> Stream.ofNullable(dataCenters.get(name.toLowerCase(Locale.ROOT))))
                            .findFirst();
        }
    }

    /**
     * Host name resolution.
     *
     * @param resolve {@code HostnameResolveMethod}: applies to the names that a server reports for other servers
     * @param ownName {@code MySQLHostnameResolveMethod}: selects the name under which a probed server is known
     * @param rejectPattern {@code RejectHostnameResolvePattern}: resolved names that match are discarded
     * @param expiry {@code ExpiryHostnameResolvesMinutes}: how long a resolved name is cached
     * @param dnsTimeout for one DNS lookup
     * @param defaultPort {@code DefaultInstancePort}
     */
    public record NameResolution(
            ResolveMethod resolve,
            OwnNameSource ownName,
            Optional<UserPattern> rejectPattern,
            Duration expiry,
            Duration dnsTimeout,
            int defaultPort) {

        /** How a host name is normalized. */
        public enum ResolveMethod {
            NONE,
            /** Keeps the name, like {@link #NONE}, but remembers the name that each server reports for itself. */
            DEFAULT,
            /** The canonical name in DNS. */
            CNAME,
            /** As {@link #CNAME}, and reverse DNS for an IP address. */
            ADDR,
            /** The address in DNS, IPv4 if there is one. */
            IP
        }

        /** Where a server's own name comes from. */
        public enum OwnNameSource {
            AS_CONNECTED,
            /** {@code @@hostname}. */
            HOSTNAME,
            /** {@code @@report_host}; a server without one cannot be probed. */
            REPORT_HOST
        }

        public static final NameResolution DEFAULT = new NameResolution(
                ResolveMethod.DEFAULT,
                OwnNameSource.HOSTNAME,
                Optional.empty(),
                Duration.ofMinutes(60),
                Duration.ofSeconds(2),
                3306);
    }
}
