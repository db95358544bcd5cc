package io.quorate.config;

import java.util.List;
import java.util.stream.Stream;

/** Warns about open ports, and about protections that are configured but have no effect. */
public final class SecurityChecks {

    private final Configuration c;
    private final Findings findings = new Findings(List.of());

    private SecurityChecks(Configuration configuration) {
        this.c = configuration;
    }

    /** For {@code check-config} and commands that start a node; commands that only read the file skip these. */
    public static List<Finding> of(Configuration configuration) {
        SecurityChecks checks = new SecurityChecks(configuration);
        checks.authentication();
        checks.https();
        checks.httpPort();
        checks.origins();
        checks.raft();
        checks.outgoing();
        return checks.findings.sorted();
    }

    private boolean methodIs(String... methods) {
        return List.of(methods).contains(c.text("AuthenticationMethod"));
    }

    private void authentication() {
        boolean hasUser = !c.text("HTTPAuthUser").isEmpty();
        boolean hasPassword = !c.secret("HTTPAuthPassword").reveal().isEmpty();
        if (methodIs("", "none") && (hasUser || hasPassword)) {
            warn(
                    hasUser ? "HTTPAuthUser" : "HTTPAuthPassword",
                    "has no effect, and the node asks for no password; set AuthenticationMethod to \"basic\"");
        }
        if (methodIs("basic", "multi", "token") && hasUser && !hasPassword) {
            warn("HTTPAuthPassword", "is empty, so the user name alone grants write access; set a password");
        }
        boolean allUsers = c.texts("PowerAuthUsers").contains("*");
        boolean hasGroups = !c.texts("PowerAuthGroups").isEmpty();
        if (!methodIs("proxy") && (!allUsers || hasGroups)) {
            warn(
                    hasGroups ? "PowerAuthGroups" : "PowerAuthUsers",
                    "restricts nothing unless AuthenticationMethod is \"proxy\"");
        } else if (allUsers && hasGroups) {
            warn("PowerAuthGroups", "restricts nothing while PowerAuthUsers contains \"*\"; set PowerAuthUsers to []");
        }
    }

    private void https() {
        if (!c.flag("UseSSL")) {
            if (c.flag("UseMutualTLS")) {
                warn("UseMutualTLS", "has no effect: the node serves plain HTTP and checks no certificate; set UseSSL");
            } else {
                warnIfSet("is set, but the node serves plain HTTP; set UseSSL", "SSLCertFile", "SSLPrivateKeyFile");
            }
            return;
        }
        if (c.flag("UseMutualTLS") && c.text("SSLCAFile").isEmpty()) {
            warn("SSLCAFile", "is not set, so UseMutualTLS accepts every authority that Java trusts; name your own");
        }
        if (!c.flag("UseMutualTLS") && !c.texts("SSLValidOUs").isEmpty()) {
            warn("SSLValidOUs", "has no effect: the node checks no client certificate; set UseMutualTLS");
        }
        if (c.flag("SSLSkipVerify")) {
            warn("SSLSkipVerify", "lets this node forward credentials to an unverified leader; use SSLCAFile instead");
        }
    }

    private void httpPort() {
        String address = c.text("ListenAddress");
        if (!c.text("ListenSocket").isEmpty() || isLoopback(address) || (c.flag("UseSSL") && c.flag("UseMutualTLS"))) {
            return;
        }
        String exposed = "\"" + address + "\" is reachable from other hosts, and any client can ";
        String remedy = ", or bind to 127.0.0.1 (docs/security.md)";
        if (methodIs("", "none", "oauth", "token", "multi")) {
            boolean writes = methodIs("", "none") && !c.flag("ReadOnly");
            warn(
                    "ListenAddress",
                    exposed + (writes ? "change" : "read")
                            + " topologies and keys without authentication; set AuthenticationMethod to \"basic\""
                            + remedy);
        } else if (methodIs("proxy")) {
            warn(
                    "ListenAddress",
                    exposed + "name itself in " + c.text("AuthUserHeader") + "; set UseMutualTLS" + remedy);
        }
        if (methodIs("basic", "multi", "token") && !c.flag("UseSSL")) {
            warn("UseSSL", "is off, so credentials cross the network unencrypted; turn it on" + remedy);
        }
    }

    private void origins() {
        for (String origin : c.texts("HTTPAllowedOrigins")) {
            if (origin.equals("*")) {
                warn("HTTPAllowedOrigins", "contains \"*\", so any web page can request changes; list trusted origins");
            } else if (!origin.matches("(?i)https?://[^/?#*@\\s]+/?")) {
                warn("HTTPAllowedOrigins", "contains \"" + origin + "\"; expected scheme://host[:port]");
            }
        }
    }

    private void raft() {
        if (!c.flag("RaftEnabled") || c.flag("RaftTLSEnabled")) {
            return;
        }
        warnIfSet("has no effect; set RaftTLSEnabled", "RaftTLSCertFile", "RaftTLSPrivateKeyFile", "RaftTLSCAFile");
        if (!isLoopback(c.text("RaftBind"))) {
            warn(
                    "RaftBind",
                    "\"" + c.text("RaftBind") + "\" is reachable from other hosts, and any client can send"
                            + " Raft messages without authentication; set RaftTLSEnabled (docs/security.md)");
        }
    }

    private void outgoing() {
        if (!c.flag("MySQLTopologyUseMutualTLS") && !c.flag("MySQLTopologyUseMixedTLS")) {
            warnIfSet(
                    "has no effect; set MySQLTopologyUseMutualTLS",
                    "MySQLTopologySSLCAFile",
                    "MySQLTopologySSLCertFile");
        }
        if (!c.text("ConsulScheme").equals("https") && !c.text("ConsulAddress").startsWith("https://")) {
            warnIfSet("has no effect; set ConsulScheme to \"https\"", "ConsulCAFile");
        }
        if (!c.text("EtcdAddress").contains("https://")) {
            warnIfSet("has no effect; write EtcdAddress with https://", "EtcdCAFile", "EtcdCertFile");
        }
    }

    private static boolean isLoopback(String address) {
        return NodeAddress.parse(address, 0).filter(NodeAddress::isLoopback).isPresent();
    }

    private void warnIfSet(String problem, String... keys) {
        Stream.of(keys).filter(key -> !c.text(key).isEmpty()).findFirst().ifPresent(key -> warn(key, problem));
    }

    private void warn(String key, String problem) {
        findings.warning(c.place(key), key, key + " " + problem);
    }
}
