package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks the settings for running several nodes. */
final class NodeChecks {

    private NodeChecks() {}

    static void check(Configuration config, Checks checks) {
        checkModes(config, checks);
        if (!config.get(RaftKeys.RAFT_ENABLED)) {
            return;
        }
        requireSet(RaftKeys.RAFT_DATA_DIR, "a directory, such as \"/var/lib/quorate\"", config, checks);
        requireSet(RaftKeys.RAFT_BIND, "an address to listen on, such as \"10.0.0.1:10008\"", config, checks);
        checkTlsFiles(config, checks);
        checkHeartbeat(config, checks);
        Optional<NodeAddress> ownAddress = address(config.get(RaftKeys.RAFT_ADVERTISE), config);
        List<NodeAddress> nodes = config.get(RaftKeys.RAFT_NODES).stream()
                .flatMap(node ->
                        NodeAddress.parseWithOptionalNodeId(node, config.get(RaftKeys.DEFAULT_RAFT_PORT)).stream())
                .toList();
        ownAddress.ifPresent(advertisedAddress -> {
            checkAdvertisedAddress(advertisedAddress, nodes, config, checks);
            checkPorts(advertisedAddress, nodes, checks);
            checkNodeId(advertisedAddress, config, checks);
        });
        checkNodeList(nodes, checks);
    }

    private static void checkAdvertisedAddress(
            NodeAddress ownAddress, List<NodeAddress> nodes, Configuration config, Checks checks) {
        if (ownAddress.isWildcard()) {
            boolean equalsBindAddress = address(config.get(RaftKeys.RAFT_BIND), config)
                    .filter(ownAddress::equals)
                    .isPresent();
            Key<String> key = equalsBindAddress ? RaftKeys.RAFT_BIND : RaftKeys.RAFT_ADVERTISE;
            checks.error(
                    RaftKeys.RAFT_ADVERTISE,
                    key + " is \"" + config.get(key) + "\", a wildcard address; RaftAdvertise must name"
                            + " the address that other nodes connect to",
                    RaftKeys.RAFT_BIND);
        } else if (!nodes.isEmpty()
                && !nodes.contains(ownAddress)
                && config.get(RaftKeys.RAFT_JOIN).isEmpty()) {
            checks.warn(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes does not list this node, " + ownAddress
                            + " (RaftAdvertise); list every node exactly as it"
                            + " advertises itself. If the list has this node under another name, set RaftAdvertise to that name",
                    RaftKeys.RAFT_ADVERTISE,
                    RaftKeys.RAFT_BIND);
        } else if (ownAddress.isLoopback() && nodes.stream().anyMatch(node -> !node.isLoopback())) {
            checks.warn(
                    RaftKeys.RAFT_ADVERTISE,
                    "RaftAdvertise is " + ownAddress + ", which nodes on other machines cannot reach",
                    RaftKeys.RAFT_BIND,
                    RaftKeys.RAFT_NODES);
        }
    }

    /** Checks that this node's entry in {@code RaftNodes} has the node's ID. */
    private static void checkNodeId(NodeAddress ownAddress, Configuration config, Checks checks) {
        String id = config.get(RaftKeys.NODE_ID);
        String expected = id.equals(ownAddress.toString()) ? ownAddress.toString() : id + "@" + ownAddress;
        List<String> entries = config.get(RaftKeys.RAFT_NODES).stream()
                .filter(entry -> NodeAddress.parseWithOptionalNodeId(entry, config.get(RaftKeys.DEFAULT_RAFT_PORT))
                        .filter(ownAddress::equals)
                        .isPresent())
                .toList();
        boolean idMatches = entries.stream()
                .allMatch(entry -> entry.indexOf('@') < 0
                        ? id.equals(ownAddress.toString())
                        : entry.substring(0, entry.indexOf('@')).equals(id));
        if (!idMatches) {
            checks.error(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes has \"" + entries.get(0) + "\" for this node, whose NodeId is \"" + id
                            + "\"; expected \"" + expected + "\" in the list on every node",
                    RaftKeys.NODE_ID,
                    RaftKeys.RAFT_ADVERTISE);
        }
    }

    private static void checkPorts(NodeAddress ownAddress, List<NodeAddress> nodes, Checks checks) {
        if (ownAddress.port() == 0 || nodes.stream().anyMatch(node -> node.port() == 0)) {
            checks.error(
                    RaftKeys.DEFAULT_RAFT_PORT,
                    "DefaultRaftPort is 0, so "
                            + (ownAddress.port() == 0 ? ownAddress + " (RaftAdvertise)" : RaftKeys.RAFT_NODES)
                            + " must include a port; expected host:port",
                    RaftKeys.RAFT_ADVERTISE,
                    RaftKeys.RAFT_NODES);
        }
    }

    private static void checkNodeList(List<NodeAddress> nodes, Checks checks) {
        if (nodes.stream().distinct().count() < nodes.size()) {
            checks.error(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes lists a node twice: "
                            + nodes.stream().map(NodeAddress::toString).collect(Collectors.joining(", ")));
        } else if (nodes.size() > 1 && nodes.size() % 2 == 0) {
            checks.warn(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes lists " + nodes.size()
                            + " nodes; use an odd number: a cluster with one less node tolerates as many failures");
        }
    }

    private static void checkHeartbeat(Configuration config, Checks checks) {
        int electionTimeoutMillis = config.get(RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS);
        int heartbeatMillis = config.get(RaftKeys.RAFT_HEARTBEAT_MILLIS);
        if (heartbeatMillis * 4L > electionTimeoutMillis) {
            checks.error(
                    RaftKeys.RAFT_HEARTBEAT_MILLIS,
                    "RaftHeartbeatMillis is " + heartbeatMillis + " while RaftElectionTimeoutMillis is "
                            + electionTimeoutMillis
                            + "; expected at most a quarter of the election timeout, or 0 to use a tenth of it",
                    RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS);
        }
    }

    private static void checkModes(Configuration config, Checks checks) {
        String mode = config.get(RaftKeys.LOG_MODE);
        if (mode.equals("raft") != config.get(RaftKeys.RAFT_ENABLED)) {
            checks.error(
                    RaftKeys.LOG_MODE,
                    "LogMode is \"" + mode + "\" while RaftEnabled is " + config.get(RaftKeys.RAFT_ENABLED)
                            + "; set LogMode to \"auto\", or make the two keys consistent",
                    RaftKeys.RAFT_ENABLED);
        }
        if (mode.equals("shared")) {
            checkSharedBackend(config, checks);
        } else if (!config.get(BackendKeys.BACKEND_LEASE_MILLIS)
                .equals(BackendKeys.BACKEND_LEASE_MILLIS.defaultValue())) {
            checks.error(
                    BackendKeys.BACKEND_LEASE_MILLIS,
                    "BackendLeaseMillis is set while LogMode is \"" + mode
                            + "\", which has no lease; remove it, or set LogMode to \"shared\"",
                    RaftKeys.LOG_MODE);
        }
        if (config.get(RaftKeys.PROBE_ASSIGNMENT).equals("shared")
                && config.get(RecoveryKeys.FAILURE_AGREEMENT).equals("leader")) {
            checks.warn(
                    RaftKeys.PROBE_ASSIGNMENT,
                    "ProbeAssignment is \"shared\" while FailureAgreement is \"leader\", so the leader alone decides"
                            + " on a failure, using replica probes from other nodes; \"quorum\" is safer",
                    RecoveryKeys.FAILURE_AGREEMENT);
        }
    }

    private static void checkSharedBackend(Configuration config, Checks checks) {
        if (config.get(BackendKeys.BACKEND_DB).equals("sqlite")) {
            checks.error(
                    RaftKeys.LOG_MODE,
                    "LogMode is \"shared\" while BackendDB is \"sqlite\"; a file cannot be shared by several nodes."
                            + " Set BackendDB to \"mysql\", or use Raft",
                    BackendKeys.BACKEND_DB);
        }
    }

    private static void checkTlsFiles(Configuration config, Checks checks) {
        if (!config.get(RaftKeys.RAFT_TLS_ENABLED)) {
            return;
        }
        requireEither(RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE, config, checks);
        requireEither(RaftKeys.RAFT_TLS_CERT_FILE, HttpSecurityKeys.SSL_CERT_FILE, config, checks);
        requireEither(RaftKeys.RAFT_TLS_CA_FILE, HttpSecurityKeys.SSL_CA_FILE, config, checks);
    }

    private static void requireEither(Key<String> key, Key<String> fallbackKey, Configuration config, Checks checks) {
        if (config.get(key).isEmpty() && config.get(fallbackKey).isEmpty()) {
            checks.error(
                    key,
                    key + " is not set, nor is " + fallbackKey + "; RaftTLSEnabled needs one of them",
                    RaftKeys.RAFT_TLS_ENABLED);
        }
    }

    private static void requireSet(Key<String> key, String requirement, Configuration config, Checks checks) {
        if (config.get(key).isEmpty()) {
            checks.error(key, key + " is not set; RaftEnabled needs " + requirement, RaftKeys.RAFT_ENABLED);
        }
    }

    private static Optional<NodeAddress> address(String text, Configuration config) {
        return NodeAddress.parse(text, config.get(RaftKeys.DEFAULT_RAFT_PORT));
    }
}
