package io.quorate.config;

import static io.quorate.config.keys.HttpSecurityKeys.AUTHENTICATION_METHOD;
import static io.quorate.config.keys.HttpSecurityKeys.USE_SSL;
import static io.quorate.config.keys.ProcessKeys.LISTEN_ADDRESS;

import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds unprotected ports, and secrets that would cross a network unencrypted. Each is an error, unless the
 * configuration states that the protection is off.
 */
public final class SecurityChecks {

    private static final String GUIDE = " (docs/security.md)";

    private final Configuration config;
    private final boolean areOpenPortsChosen;
    private final Findings findings = new Findings(List.of());

    private SecurityChecks(Configuration configuration, boolean areOpenPortsChosen) {
        this.config = configuration;
        this.areOpenPortsChosen = areOpenPortsChosen;
    }

    /**
     * Runs the checks. They apply only to a configuration that a node runs with, and not to commands that merely read
     * it.
     */
    public static List<Finding> of(Configuration configuration) {
        return new SecurityChecks(configuration, /* areOpenPortsChosen= */ false).run();
    }

    /**
     * Runs the checks for {@code quorate kv}. hraftd has no options for a login or TLS, so a network address on its
     * command line states open ports, unless a configuration file asks for either protection.
     */
    public static List<Finding> ofKeyValueNode(Configuration configuration) {
        boolean asksForProtection = !configuration.get(AUTHENTICATION_METHOD).isEmpty() || configuration.get(USE_SSL);
        return new SecurityChecks(configuration, !asksForProtection).run();
    }

    /** Whether other hosts can use the HTTP port with the rights of any user, without proving who they are. */
    public static boolean isOpenToOtherHosts(Configuration config) {
        return admitsOtherHosts(config) && List.of("", "proxy").contains(config.get(AUTHENTICATION_METHOD));
    }

    /** Whether the HTTP port has no login by default, and only its loopback address protects it. */
    public static boolean reliesOnLoopback(Configuration config) {
        return !config.isExplicitlySet(AUTHENTICATION_METHOD)
                && !config.get(USE_SSL)
                && config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()
                && isLoopback(config.get(LISTEN_ADDRESS));
    }

    /** Whether other hosts can send HTTP requests without a client certificate. */
    private static boolean admitsOtherHosts(Configuration config) {
        return config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()
                && !isLoopback(config.get(LISTEN_ADDRESS))
                && !(config.get(USE_SSL) && config.get(HttpSecurityKeys.USE_MUTUAL_TLS));
    }

    private List<Finding> run() {
        checkDefaultListenAddress();
        checkPassword();
        checkHttps();
        checkAnonymousAccess();
        checkPlaintextLogins();
        checkAllowedOrigins();
        checkRaftTls();
        checkStoreSecrets();
        return findings.sorted();
    }

    private boolean isAuthenticationMethodOneOf(String... methods) {
        return List.of(methods).contains(config.get(AUTHENTICATION_METHOD));
    }

    private void checkDefaultListenAddress() {
        if (config.isExplicitlySet(LISTEN_ADDRESS)
                || !config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()) {
            return;
        }
        String problem = "is not set, so the node listens only on " + config.get(LISTEN_ADDRESS);
        String remedy = "; set it to \":3000\" to serve other hosts, or to \"127.0.0.1:3000\" if none needs it" + GUIDE;
        if (mayHavePeersElsewhere()) {
            error(LISTEN_ADDRESS, problem + ", where other nodes cannot forward requests to it" + remedy);
        } else if (!isAuthenticationMethodOneOf("", "proxy") || config.get(USE_SSL)) {
            warn(LISTEN_ADDRESS, problem + remedy);
        } else {
            findings.note(Optional.empty(), LISTEN_ADDRESS.name(), LISTEN_ADDRESS + " " + problem + remedy);
        }
    }

    /** The configuration of a node on a shared backend does not tell whether other nodes exist. */
    private boolean mayHavePeersElsewhere() {
        Optional<String> advertisedUrl = config.optionalText(RaftKeys.HTTP_ADVERTISE);
        if (advertisedUrl.isPresent()) {
            return !isLoopback(advertisedUrl.get().replaceFirst(".*://", ""));
        }
        if (!config.get(RaftKeys.RAFT_ENABLED)) {
            return config.get(RaftKeys.LOG_MODE).equals("shared");
        }
        return NodeAddress.parse(config.get(RaftKeys.RAFT_ADVERTISE), 0)
                .filter(address -> List.of("127.0.0.1", "localhost").contains(address.host()))
                .isEmpty();
    }

    /** A stated empty password shows no choice, because orchestrator's samples have it. */
    private void checkPassword() {
        if (isAuthenticationMethodOneOf("basic", "multi", "token")
                && !config.get(HttpSecurityKeys.HTTP_AUTH_USER).isEmpty()
                && config.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).isEmpty()) {
            error(
                    HttpSecurityKeys.HTTP_AUTH_PASSWORD,
                    "is empty, so the user name alone would grant write access; set a password");
        }
    }

    private void checkHttps() {
        if (!config.get(USE_SSL)) {
            return;
        }
        if (config.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                && config.get(HttpSecurityKeys.SSL_CA_FILE).isEmpty()) {
            error(
                    HttpSecurityKeys.SSL_CA_FILE,
                    "is not set, so UseMutualTLS would accept every CA that Java trusts; set it to your own CA file");
        }
        if (config.get(HttpSecurityKeys.SSL_SKIP_VERIFY)) {
            warn(
                    HttpSecurityKeys.SSL_SKIP_VERIFY,
                    "lets this node forward credentials to an unverified leader; use SSLCAFile instead");
        }
    }

    private void checkAnonymousAccess() {
        if (!admitsOtherHosts(config)) {
            return;
        }
        String exposure = "\"" + config.get(LISTEN_ADDRESS) + "\" is reachable from other hosts";
        String remedy = ", or bind to 127.0.0.1" + GUIDE;
        if (isAuthenticationMethodOneOf("") && !isChosen(AUTHENTICATION_METHOD)) {
            error(
                    AUTHENTICATION_METHOD,
                    "is not set, but ListenAddress " + exposure
                            + "; set it to \"users\" or \"basic\", or to \"none\" to let every client in" + GUIDE);
        } else if (isAuthenticationMethodOneOf("", "oauth", "token", "multi")) {
            boolean allowsWrites = isAuthenticationMethodOneOf("") && !config.get(HttpSecurityKeys.READ_ONLY);
            warn(
                    LISTEN_ADDRESS,
                    exposure + ", and any client can " + (allowsWrites ? "change" : "read")
                            + " topologies and key-value data without authentication; set AuthenticationMethod to \"basic\""
                            + remedy);
        } else if (isAuthenticationMethodOneOf("proxy")) {
            warn(
                    LISTEN_ADDRESS,
                    exposure + ", and any client can claim any user name in the header "
                            + config.get(HttpSecurityKeys.AUTH_USER_HEADER) + "; set UseMutualTLS" + remedy);
        }
    }

    private void checkPlaintextLogins() {
        if (isAuthenticationMethodOneOf("basic", "multi", "token", "users")) {
            if (admitsOtherHosts(config)) {
                requireTls(USE_SSL, "logins at ListenAddress cross the network unencrypted");
            } else if (config.get(RaftKeys.RAFT_JOIN).stream().anyMatch(SecurityChecks::isRemoteWithoutScheme)) {
                requireTls(USE_SSL, "HTTPAuthPassword goes to the nodes in RaftJoin unencrypted");
            }
        }
        if (config.optionalText(ProcessKeys.JMX_LISTEN_ADDRESS)
                .filter(address -> !isLoopback(address))
                .isPresent()) {
            requireTls(USE_SSL, "logins at JmxListenAddress cross the network unencrypted");
        }
    }

    private void checkAllowedOrigins() {
        for (String origin : config.get(HttpSecurityKeys.HTTP_ALLOWED_ORIGINS)) {
            if (origin.equals("*")) {
                warn(
                        HttpSecurityKeys.HTTP_ALLOWED_ORIGINS,
                        "contains \"*\", so any web page can request changes; list trusted origins");
            } else if (!origin.matches("(?i)https?://[^/?#*@\\s]+/?")) {
                warn(
                        HttpSecurityKeys.HTTP_ALLOWED_ORIGINS,
                        "contains \"" + origin + "\"; expected scheme://host[:port]");
            }
        }
    }

    /** A stated {@code UseSSL} is no choice for this port, whose messages bypass every HTTP login. */
    private void checkRaftTls() {
        String address = config.get(RaftKeys.RAFT_BIND);
        if (config.get(RaftKeys.RAFT_ENABLED) && !isLoopback(address)) {
            requireTls(
                    RaftKeys.RAFT_TLS_ENABLED,
                    "any host that reaches RaftBind \"" + address + "\" can read and change the replicated state");
        }
    }

    /** Switching to HTTPS unasked would silently stop the publishing to a store without TLS. */
    private void checkStoreSecrets() {
        if (!config.get(PublishingKeys.CONSUL_ACL_TOKEN).isEmpty()
                && !config.isExplicitlySet(PublishingKeys.CONSUL_SCHEME)
                && isRemoteWithoutScheme(config.get(PublishingKeys.CONSUL_ADDRESS))) {
            error(
                    PublishingKeys.CONSUL_SCHEME,
                    "is not set, so ConsulAclToken would cross the network unencrypted; set it to \"https\", or to"
                            + " \"http\" to accept that");
        }
        if (!config.get(PublishingKeys.ETCD_USER).isEmpty()
                && Stream.of(config.get(PublishingKeys.ETCD_ADDRESS).split(",", -1))
                        .anyMatch(SecurityChecks::isRemoteWithoutScheme)) {
            error(
                    PublishingKeys.ETCD_ADDRESS,
                    "has an entry without a scheme, so EtcdPassword would cross the network unencrypted; begin each"
                            + " entry with https://, or with http:// to accept that");
        }
    }

    private void requireTls(Key<Boolean> tlsSwitch, String consequence) {
        if (config.get(tlsSwitch)) {
            return;
        }
        if (isChosen(tlsSwitch)) {
            warn(tlsSwitch, "is off, so " + consequence + "; turn it on, or bind to 127.0.0.1" + GUIDE);
        } else {
            error(tlsSwitch, "is not set, so " + consequence + "; set it to true, or to false to accept that" + GUIDE);
        }
    }

    private boolean isChosen(Key<?> key) {
        return config.isExplicitlySet(key) || (areOpenPortsChosen && !key.equals(USE_SSL));
    }

    private static boolean isRemoteWithoutScheme(String address) {
        return !address.isBlank() && !address.contains("://") && !isLoopback(address);
    }

    private static boolean isLoopback(String address) {
        return NodeAddress.parse(address, 0).filter(NodeAddress::isLoopback).isPresent();
    }

    private void error(Key<?> key, String problem) {
        findings.error(config.location(key), key.name(), key + " " + problem);
    }

    private void warn(Key<?> key, String problem) {
        findings.warning(config.location(key), key.name(), key + " " + problem);
    }
}
