package io.quorate.config;

import io.quorate.settings.BackendKeys;
import io.quorate.settings.HttpSecurityKeys;
import io.quorate.settings.Key;
import io.quorate.settings.RaftKeys;
import io.quorate.settings.RecoveryKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks the settings for running several nodes. */
final class NodeChecks {

    private NodeChecks() {}

    static void check(Configuration c, Checks checks) {
        modes(c, checks);
        if (!c.get(RaftKeys.RAFT_ENABLED)) {
            return;
        }
        required(RaftKeys.RAFT_DATA_DIR, "a directory, such as \"/var/lib/quorate\"", c, checks);
        required(RaftKeys.RAFT_BIND, "an address to listen on, such as \"10.0.0.1:10008\"", c, checks);
        tls(c, checks);
        times(c, checks);
        Optional<NodeAddress> own = address(c.get(RaftKeys.RAFT_ADVERTISE), c);
        List<NodeAddress> nodes = c.get(RaftKeys.RAFT_NODES).stream()
                .flatMap(node -> NodeAddress.ofEntry(node, c.get(RaftKeys.DEFAULT_RAFT_PORT)).stream())
                .toList();
        own.ifPresent(advertised -> {
            advertised(advertised, nodes, c, checks);
            ports(advertised, nodes, checks);
            name(advertised, c, checks);
        });
        list(nodes, checks);
    }

    private static void advertised(NodeAddress own, List<NodeAddress> nodes, Configuration c, Checks checks) {
        if (own.isWildcard()) {
            boolean isBind =
                    address(c.get(RaftKeys.RAFT_BIND), c).filter(own::equals).isPresent();
            Key<String> key = isBind ? RaftKeys.RAFT_BIND : RaftKeys.RAFT_ADVERTISE;
            checks.error(
                    RaftKeys.RAFT_ADVERTISE,
                    key + " is \"" + c.get(key) + "\", a wildcard address; RaftAdvertise must name"
                            + " the address that other nodes connect to",
                    RaftKeys.RAFT_BIND);
        } else if (!nodes.isEmpty() && !nodes.contains(own)) {
            checks.warn(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes does not list this node, " + own + " (RaftAdvertise); list every node exactly as it"
                    + " advertises itself. If the list has this node under another name, set RaftAdvertise to that name",
                    RaftKeys.RAFT_ADVERTISE,
                    RaftKeys.RAFT_BIND);
        } else if (own.isLoopback() && nodes.stream().anyMatch(node -> !node.isLoopback())) {
            checks.warn(
                    RaftKeys.RAFT_ADVERTISE,
                    "RaftAdvertise is " + own + ", which nodes on other machines cannot reach",
                    RaftKeys.RAFT_BIND,
                    RaftKeys.RAFT_NODES);
        }
    }

    /** Checks that this node's entry in {@code RaftNodes} has the node's ID. */
    private static void name(NodeAddress own, Configuration c, Checks checks) {
        String id = c.get(RaftKeys.NODE_ID);
        String expected = id.equals(own.toString()) ? own.toString() : id + "@" + own;
        List<String> entries = c.get(RaftKeys.RAFT_NODES).stream()
                .filter(entry -> NodeAddress.ofEntry(entry, c.get(RaftKeys.DEFAULT_RAFT_PORT))
                        .filter(own::equals)
                        .isPresent())
                .toList();
        boolean agrees = entries.stream()
                .allMatch(entry -> entry.indexOf('@') < 0
                        ? id.equals(own.toString())
                        : entry.substring(0, entry.indexOf('@')).equals(id));
        if (!agrees) {
            checks.error(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes has \"" + entries.get(0) + "\" for this node, whose NodeId is \"" + id
                            + "\"; expected \"" + expected + "\", on all nodes",
                    RaftKeys.NODE_ID,
                    RaftKeys.RAFT_ADVERTISE);
        }
    }

    private static void ports(NodeAddress own, List<NodeAddress> nodes, Checks checks) {
        if (own.port() == 0 || nodes.stream().anyMatch(node -> node.port() == 0)) {
            checks.error(
                    RaftKeys.DEFAULT_RAFT_PORT,
                    "DefaultRaftPort is 0, so "
                            + (own.port() == 0 ? own + " (RaftAdvertise)" : RaftKeys.RAFT_NODES)
                            + " must include a port; expected host:port",
                    RaftKeys.RAFT_ADVERTISE,
                    RaftKeys.RAFT_NODES);
        }
    }

    private static void list(List<NodeAddress> nodes, Checks checks) {
        if (nodes.stream().distinct().count() < nodes.size()) {
            checks.error(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes lists a node twice: "
                            + nodes.stream().map(NodeAddress::toString).collect(Collectors.joining(", ")));
        } else if (nodes.size() > 1 && nodes.size() % 2 == 0) {
            checks.warn(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes lists " + nodes.size()
                            + " nodes; use an odd number, because one node fewer tolerates just as many failures");
        }
    }

    private static void times(Configuration c, Checks checks) {
        int election = c.get(RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS);
        int heartbeat = c.get(RaftKeys.RAFT_HEARTBEAT_MILLIS);
        if (heartbeat * 4L > election) {
            checks.error(
                    RaftKeys.RAFT_HEARTBEAT_MILLIS,
                    "RaftHeartbeatMillis is " + heartbeat + " while RaftElectionTimeoutMillis is " + election
                            + "; expected at most a quarter of the election timeout, or 0 to use a tenth of it",
                    RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS);
        }
    }

    private static void modes(Configuration c, Checks checks) {
        String mode = c.get(RaftKeys.LOG_MODE);
        if (mode.equals("raft") != c.get(RaftKeys.RAFT_ENABLED)) {
            checks.error(
                    RaftKeys.LOG_MODE,
                    "LogMode is \"" + mode + "\" while RaftEnabled is " + c.get(RaftKeys.RAFT_ENABLED)
                            + "; expected \"auto\", or values that agree",
                    RaftKeys.RAFT_ENABLED);
        }
        if (mode.equals("shared")) {
            shared(c, checks);
        } else if (!c.get(BackendKeys.BACKEND_LEASE_MILLIS).equals(BackendKeys.BACKEND_LEASE_MILLIS.defaultValue())) {
            checks.error(
                    BackendKeys.BACKEND_LEASE_MILLIS,
                    "BackendLeaseMillis is set while LogMode is \"" + mode
                            + "\", which has no lease; remove it, or set LogMode to \"shared\"",
                    RaftKeys.LOG_MODE);
        }
        if (c.get(RaftKeys.PROBE_ASSIGNMENT).equals("shared")
                && c.get(RecoveryKeys.FAILURE_AGREEMENT).equals("leader")) {
            checks.warn(
                    RaftKeys.PROBE_ASSIGNMENT,
                    "ProbeAssignment is \"shared\" while FailureAgreement is \"leader\", so the leader alone decides"
                    + " on a failure, using replica probes from other nodes; \"quorum\" is safer",
                    RecoveryKeys.FAILURE_AGREEMENT);
        }
    }

    private static void shared(Configuration c, Checks checks) {
        if (c.get(BackendKeys.BACKEND_DB).equals("sqlite")) {
            checks.error(
                    RaftKeys.LOG_MODE,
                    "LogMode is \"shared\" while BackendDB is \"sqlite\"; a file cannot be shared by several nodes."
                            + " Set BackendDB to \"mysql\", or use Raft",
                    BackendKeys.BACKEND_DB);
        }
    }

    private static void tls(Configuration c, Checks checks) {
        if (!c.get(RaftKeys.RAFT_TLS_ENABLED)) {
            return;
        }
        requireEither(RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE, c, checks);
        requireEither(RaftKeys.RAFT_TLS_CERT_FILE, HttpSecurityKeys.SSL_CERT_FILE, c, checks);
        requireEither(RaftKeys.RAFT_TLS_CA_FILE, HttpSecurityKeys.SSL_CA_FILE, c, checks);
    }

    private static void requireEither(Key<String> key, Key<String> other, Configuration c, Checks checks) {
        if (c.get(key).isEmpty() && c.get(other).isEmpty()) {
            checks.error(
                    key,
                    key + " is not set, nor is " + other + "; RaftTLSEnabled needs one of them",
                    RaftKeys.RAFT_TLS_ENABLED);
        }
    }

    private static void required(Key<String> key, String example, Configuration c, Checks checks) {
        if (c.get(key).isEmpty()) {
            checks.error(key, key + " is not set; RaftEnabled needs " + example, RaftKeys.RAFT_ENABLED);
        }
    }

    private static Optional<NodeAddress> address(String text, Configuration c) {
        return NodeAddress.parse(text, c.get(RaftKeys.DEFAULT_RAFT_PORT));
    }
}
