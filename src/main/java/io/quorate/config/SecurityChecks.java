package io.quorate.config;

import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import java.util.List;
import java.util.stream.Stream;

/** Warns about unprotected ports, and about protections that are configured but have no effect. */
public final class SecurityChecks {

    private final Configuration config;
    private final Findings findings = new Findings(List.of());

    private SecurityChecks(Configuration configuration) {
        this.config = configuration;
    }

    /**
     * Runs the checks. Only {@code check-config} and the commands that start a node call this method; commands that
     * merely read the configuration do not need the warnings.
     */
    public static List<Finding> of(Configuration configuration) {
        SecurityChecks checks = new SecurityChecks(configuration);
        checks.checkAuthentication();
        checks.checkHttps();
        checks.checkHttpPort();
        checks.checkAllowedOrigins();
        checks.checkRaftTls();
        checks.checkOutgoingTls();
        return checks.findings.sorted();
    }

    private boolean isAuthenticationMethodOneOf(String... methods) {
        return List.of(methods).contains(config.get(HttpSecurityKeys.AUTHENTICATION_METHOD));
    }

    private void checkAuthentication() {
        boolean hasUser = !config.get(HttpSecurityKeys.HTTP_AUTH_USER).isEmpty();
        boolean hasPassword =
                !config.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).reveal().isEmpty();
        if (isAuthenticationMethodOneOf("", "none") && (hasUser || hasPassword)) {
            warn(
                    hasUser ? HttpSecurityKeys.HTTP_AUTH_USER : HttpSecurityKeys.HTTP_AUTH_PASSWORD,
                    "has no effect, and the node asks for no password; set AuthenticationMethod to \"basic\"");
        }
        if (isAuthenticationMethodOneOf("basic", "multi", "token") && hasUser && !hasPassword) {
            warn(
                    HttpSecurityKeys.HTTP_AUTH_PASSWORD,
                    "is empty, so the user name alone grants write access; set a password");
        }
        boolean allowsAllUsers = config.get(HttpSecurityKeys.POWER_AUTH_USERS).contains("*");
        boolean hasGroups = !config.get(HttpSecurityKeys.POWER_AUTH_GROUPS).isEmpty();
        if (!isAuthenticationMethodOneOf("proxy") && (!allowsAllUsers || hasGroups)) {
            warn(
                    hasGroups ? HttpSecurityKeys.POWER_AUTH_GROUPS : HttpSecurityKeys.POWER_AUTH_USERS,
                    "restricts nothing unless AuthenticationMethod is \"proxy\"");
        } else if (allowsAllUsers && hasGroups) {
            warn(
                    HttpSecurityKeys.POWER_AUTH_GROUPS,
                    "restricts nothing while PowerAuthUsers contains \"*\"; set PowerAuthUsers to []");
        }
    }

    private void checkHttps() {
        if (!config.get(HttpSecurityKeys.USE_SSL)) {
            if (config.get(HttpSecurityKeys.USE_MUTUAL_TLS)) {
                warn(
                        HttpSecurityKeys.USE_MUTUAL_TLS,
                        "has no effect: the node serves plain HTTP and checks no certificate; set UseSSL");
            } else {
                warnIfSet(
                        "is set, but the node serves plain HTTP; set UseSSL",
                        HttpSecurityKeys.SSL_CERT_FILE,
                        HttpSecurityKeys.SSL_PRIVATE_KEY_FILE);
            }
            return;
        }
        if (config.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                && config.get(HttpSecurityKeys.SSL_CA_FILE).isEmpty()) {
            warn(
                    HttpSecurityKeys.SSL_CA_FILE,
                    "is not set, so UseMutualTLS accepts every CA that Java trusts; set it to your own CA file");
        }
        if (!config.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                && !config.get(HttpSecurityKeys.SSL_VALID_OUS).isEmpty()) {
            warn(
                    HttpSecurityKeys.SSL_VALID_OUS,
                    "has no effect: the node checks no client certificate; set UseMutualTLS");
        }
        if (config.get(HttpSecurityKeys.SSL_SKIP_VERIFY)) {
            warn(
                    HttpSecurityKeys.SSL_SKIP_VERIFY,
                    "lets this node forward credentials to an unverified leader; use SSLCAFile instead");
        }
    }

    private void checkHttpPort() {
        String address = config.get(ProcessKeys.LISTEN_ADDRESS);
        if (!config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()
                || isLoopback(address)
                || (config.get(HttpSecurityKeys.USE_SSL) && config.get(HttpSecurityKeys.USE_MUTUAL_TLS))) {
            return;
        }
        String exposureMessage = "\"" + address + "\" is reachable from other hosts, and any client can ";
        String remedy = ", or bind to 127.0.0.1 (docs/security.md)";
        if (isAuthenticationMethodOneOf("", "none", "oauth", "token", "multi")) {
            boolean allowsWrites = isAuthenticationMethodOneOf("", "none") && !config.get(HttpSecurityKeys.READ_ONLY);
            warn(
                    ProcessKeys.LISTEN_ADDRESS,
                    exposureMessage + (allowsWrites ? "change" : "read")
                            + " topologies and key-value data without authentication; set AuthenticationMethod to \"basic\""
                            + remedy);
        } else if (isAuthenticationMethodOneOf("proxy")) {
            warn(
                    ProcessKeys.LISTEN_ADDRESS,
                    exposureMessage + "claim any user name in the header "
                            + config.get(HttpSecurityKeys.AUTH_USER_HEADER) + "; set UseMutualTLS" + remedy);
        }
        if (isAuthenticationMethodOneOf("basic", "multi", "token", "users") && !config.get(HttpSecurityKeys.USE_SSL)) {
            warn(HttpSecurityKeys.USE_SSL, "is off, so credentials cross the network unencrypted; turn it on" + remedy);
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

    private void checkRaftTls() {
        if (!config.get(RaftKeys.RAFT_ENABLED) || config.get(RaftKeys.RAFT_TLS_ENABLED)) {
            return;
        }
        warnIfSet(
                "has no effect; set RaftTLSEnabled",
                RaftKeys.RAFT_TLS_CERT_FILE,
                RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE,
                RaftKeys.RAFT_TLS_CA_FILE);
        if (!isLoopback(config.get(RaftKeys.RAFT_BIND))) {
            warn(
                    RaftKeys.RAFT_BIND,
                    "\"" + config.get(RaftKeys.RAFT_BIND) + "\" is reachable from other hosts, and any client can send"
                            + " Raft messages without authentication; set RaftTLSEnabled (docs/security.md)");
        }
    }

    private void checkOutgoingTls() {
        if (!config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS)
                && !config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS)) {
            warnIfSet(
                    "has no effect; set MySQLTopologyUseMutualTLS",
                    TopologyKeys.MYSQL_TOPOLOGY_SSL_CA_FILE,
                    TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE);
        }
        if (!config.get(PublishingKeys.CONSUL_SCHEME).equals("https")
                && !config.get(PublishingKeys.CONSUL_ADDRESS).startsWith("https://")) {
            warnIfSet("has no effect; set ConsulScheme to \"https\"", PublishingKeys.CONSUL_CA_FILE);
        }
        if (!config.get(PublishingKeys.ETCD_ADDRESS).contains("https://")) {
            warnIfSet(
                    "has no effect; write EtcdAddress with https://",
                    PublishingKeys.ETCD_CA_FILE,
                    PublishingKeys.ETCD_CERT_FILE);
        }
    }

    private static boolean isLoopback(String address) {
        return NodeAddress.parse(address, 0).filter(NodeAddress::isLoopback).isPresent();
    }

    private void warnIfSet(String problem, Key<?>... keys) {
        Stream.of(keys)
                .filter(key -> !config.get(key).equals(key.defaultValue()))
                .findFirst()
                .ifPresent(key -> warn(key, problem));
    }

    private void warn(Key<?> key, String problem) {
        findings.warning(config.location(key), key.name(), key + " " + problem);
    }
}
