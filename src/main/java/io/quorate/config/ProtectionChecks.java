package io.quorate.config;

import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import java.util.stream.Stream;

/**
 * Finds access protections that the configuration asks for, but that are not in force. Each is an error, unless the
 * configuration also states that the protection is off. Then the unused key gets a warning.
 */
final class ProtectionChecks {

    private final Configuration config;
    private final Checks checks;

    private ProtectionChecks(Configuration config, Checks checks) {
        this.config = config;
        this.checks = checks;
    }

    static void check(Configuration config, Checks checks) {
        ProtectionChecks protections = new ProtectionChecks(config, checks);
        protections.checkAuthentication();
        protections.checkHttps();
        protections.checkRaftTls();
        protections.checkOutgoingTls();
    }

    private void checkAuthentication() {
        String method = config.get(HttpSecurityKeys.AUTHENTICATION_METHOD);
        // A stated "" shows no choice here, because orchestrator's samples have it.
        if (method.isEmpty()) {
            reportIfSet(
                    false,
                    "has no effect, and the node asks for no password; set AuthenticationMethod to \"basic\"",
                    HttpSecurityKeys.AUTHENTICATION_METHOD,
                    HttpSecurityKeys.HTTP_AUTH_USER,
                    HttpSecurityKeys.HTTP_AUTH_PASSWORD);
        }
        boolean allowsAllUsers = config.get(HttpSecurityKeys.POWER_AUTH_USERS).contains("*");
        boolean hasGroups = !config.get(HttpSecurityKeys.POWER_AUTH_GROUPS).isEmpty();
        if (!method.equals("proxy") && (!allowsAllUsers || hasGroups)) {
            boolean namesNobody =
                    !hasGroups && config.get(HttpSecurityKeys.POWER_AUTH_USERS).isEmpty();
            report(
                    namesNobody,
                    hasGroups ? HttpSecurityKeys.POWER_AUTH_GROUPS : HttpSecurityKeys.POWER_AUTH_USERS,
                    "restricts nothing; set AuthenticationMethod to \"proxy\"",
                    HttpSecurityKeys.AUTHENTICATION_METHOD);
        } else if (allowsAllUsers && hasGroups) {
            report(
                    false,
                    HttpSecurityKeys.POWER_AUTH_GROUPS,
                    "restricts nothing while PowerAuthUsers contains \"*\"; set PowerAuthUsers to []",
                    HttpSecurityKeys.POWER_AUTH_USERS);
        }
    }

    private void checkHttps() {
        boolean usesTls = config.get(HttpSecurityKeys.USE_SSL);
        if (config.get(HttpSecurityKeys.USE_MUTUAL_TLS)) {
            boolean usesSocket = !config.get(ProcessKeys.LISTEN_SOCKET).isEmpty();
            if (!usesTls || usesSocket) {
                report(
                        false,
                        HttpSecurityKeys.USE_MUTUAL_TLS,
                        "has no effect: the node serves plain HTTP and checks no certificate; "
                                + (usesSocket ? "set ListenAddress instead of ListenSocket" : "set UseSSL"),
                        HttpSecurityKeys.USE_SSL);
            }
            return;
        }
        reportIfSet(
                config.isExplicitlySet(HttpSecurityKeys.USE_MUTUAL_TLS),
                "has no effect: the node checks no client certificate; set UseMutualTLS",
                HttpSecurityKeys.USE_MUTUAL_TLS,
                HttpSecurityKeys.SSL_VALID_OUS);
        if (!usesTls) {
            // Raft uses these files if it has none of its own.
            reportIfSet(
                    config.isExplicitlySet(HttpSecurityKeys.USE_SSL) || config.get(RaftKeys.RAFT_TLS_ENABLED),
                    "is set, but the node serves plain HTTP; set UseSSL",
                    HttpSecurityKeys.USE_SSL,
                    HttpSecurityKeys.SSL_CERT_FILE,
                    HttpSecurityKeys.SSL_PRIVATE_KEY_FILE);
        }
    }

    private void checkRaftTls() {
        if (config.get(RaftKeys.RAFT_ENABLED) && !config.get(RaftKeys.RAFT_TLS_ENABLED)) {
            reportIfSet(
                    config.isExplicitlySet(RaftKeys.RAFT_TLS_ENABLED),
                    "has no effect; set RaftTLSEnabled",
                    RaftKeys.RAFT_TLS_ENABLED,
                    RaftKeys.RAFT_TLS_CERT_FILE,
                    RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE,
                    RaftKeys.RAFT_TLS_CA_FILE);
        }
    }

    private void checkOutgoingTls() {
        if (!config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS)
                && !config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS)) {
            reportIfSet(
                    config.isExplicitlySet(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS),
                    "has no effect; set MySQLTopologyUseMutualTLS",
                    TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS,
                    TopologyKeys.MYSQL_TOPOLOGY_SSL_CA_FILE,
                    TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE);
        }
        String consul = config.get(PublishingKeys.CONSUL_ADDRESS);
        if (config.get(PublishingKeys.CONSUL_SCHEME).equals("https") && consul.startsWith("http://")) {
            report(
                    false,
                    PublishingKeys.CONSUL_SCHEME,
                    "has no effect; write ConsulAddress without http://",
                    PublishingKeys.CONSUL_ADDRESS);
        }
        if (!config.get(PublishingKeys.CONSUL_SCHEME).equals("https") && !consul.startsWith("https://")) {
            reportIfSet(
                    isUnusedOrPlaintext(consul) || config.isExplicitlySet(PublishingKeys.CONSUL_SCHEME),
                    "has no effect; set ConsulScheme to \"https\"",
                    PublishingKeys.CONSUL_SCHEME,
                    PublishingKeys.CONSUL_CA_FILE);
        }
        String etcd = config.get(PublishingKeys.ETCD_ADDRESS);
        if (!etcd.contains("https://")) {
            reportIfSet(
                    isUnusedOrPlaintext(etcd),
                    "has no effect; write EtcdAddress with https://",
                    PublishingKeys.ETCD_ADDRESS,
                    PublishingKeys.ETCD_CA_FILE,
                    PublishingKeys.ETCD_CERT_FILE);
        }
    }

    private static boolean isUnusedOrPlaintext(String address) {
        return address.isEmpty() || address.startsWith("http://");
    }

    private void reportIfSet(boolean isStatedOff, String problem, Key<?> switchKey, Key<?>... keys) {
        Stream.of(keys)
                .filter(key -> !config.get(key).equals(key.defaultValue()))
                .findFirst()
                .ifPresent(key -> report(isStatedOff, key, problem, switchKey));
    }

    private void report(boolean isStatedOff, Key<?> key, String problem, Key<?> switchKey) {
        if (isStatedOff) {
            checks.warn(key, key + " " + problem, switchKey);
        } else {
            checks.error(key, key + " " + problem + ", or remove " + key, switchKey);
        }
    }
}
