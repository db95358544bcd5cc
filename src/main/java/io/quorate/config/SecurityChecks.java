package io.quorate.config;

import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RaftKeys;
import java.util.List;

/** Warns about unprotected ports and weak protections. */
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
        return checks.findings.sorted();
    }

    private boolean isAuthenticationMethodOneOf(String... methods) {
        return List.of(methods).contains(config.get(HttpSecurityKeys.AUTHENTICATION_METHOD));
    }

    private void checkAuthentication() {
        boolean hasUser = !config.get(HttpSecurityKeys.HTTP_AUTH_USER).isEmpty();
        boolean hasPassword =
                !config.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).reveal().isEmpty();
        if (isAuthenticationMethodOneOf("basic", "multi", "token") && hasUser && !hasPassword) {
            warn(
                    HttpSecurityKeys.HTTP_AUTH_PASSWORD,
                    "is empty, so the user name alone grants write access; set a password");
        }
    }

    private void checkHttps() {
        if (!config.get(HttpSecurityKeys.USE_SSL)) {
            return;
        }
        if (config.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                && config.get(HttpSecurityKeys.SSL_CA_FILE).isEmpty()) {
            warn(
                    HttpSecurityKeys.SSL_CA_FILE,
                    "is not set, so UseMutualTLS accepts every CA that Java trusts; set it to your own CA file");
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
        if (!isLoopback(config.get(RaftKeys.RAFT_BIND))) {
            warn(
                    RaftKeys.RAFT_BIND,
                    "\"" + config.get(RaftKeys.RAFT_BIND) + "\" is reachable from other hosts, and any client can send"
                            + " Raft messages without authentication; set RaftTLSEnabled (docs/security.md)");
        }
    }

    private static boolean isLoopback(String address) {
        return NodeAddress.parse(address, 0).filter(NodeAddress::isLoopback).isPresent();
    }

    private void warn(Key<?> key, String problem) {
        findings.warning(config.location(key), key.name(), key + " " + problem);
    }
}
